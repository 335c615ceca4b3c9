package verdict

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// stall is a part of the rule's outcome that is missing. The zero value means that there is none.
type stall struct {
	// kind says why the cluster is stuck, and symptom is a template for what is missing.
	kind    *failure.Kind
	symptom string
	fields  failure.Fields
}

const (
	noLeader       = "there is no leader"
	noneLeading    = "no node acts as leader"
	notServed      = "a new client was not served: "
	notFollowing   = "{node} does not follow {peer}, which leads term {term}"
	notAnswering   = "{node} has stopped answering {peer}, which leads term {term}"
	notContacted   = "{node} no longer hears from {peer}, which leads term {term}, in any message that decodes"
	rejectsAppends = "{node} rejects the appends of {peer}, which leads term {term}"
	notCaughtUp    = "{node} is not seen to reach entry {other_last} of leader {peer}"
	rejectedOnce   = notCaughtUp + ", and has rejected an earlier append"
	lacksEntries   = "{node} has {last} entries, with commit index {commit} and applied index {applied}, and leader " +
		"{peer} has {other_last}"
	uncommitted = "{peer} leads term {term} and has committed {other_index} of {other_last} entries"
)

const (
	releasedNotServed   = "a new client got no answer: "
	releasedNotCaughtUp = "{node} has acknowledged {last} of the {other_last} entries of leader {peer}"
)

// releasedSymptoms holds the wordings of earlier releases, which known-failure entries may quote.
var releasedSymptoms = map[string]string{
	notAnswering: notFollowing, notContacted: notFollowing, snapshotRefused: snapshotUnanswered,
	noneLeading: noLeader, notCaughtUp: releasedNotCaughtUp,
	rejectedOnce: releasedNotCaughtUp + ", and has rejected an earlier append",
	lacksEntries: "{node} has {last} of the {other_last} entries of leader {peer}, with commit index {commit} and " +
		"applied index {applied}",
}

// releasedSymptom returns the wording of a symptom in earlier releases, or "" if it is the same.
func releasedSymptom(symptom string) string {
	if step, ok := strings.CutPrefix(symptom, notServed); ok {
		return releasedNotServed + step
	}
	return releasedSymptoms[symptom]
}

func (s stall) lacksLeader() bool { return s.symptom == noLeader || s.symptom == noneLeading }

// stuck defines a violation of the rule. why, which may be "", adds its cause to the symptom in {text}. was holds
// further templates of earlier releases.
func stuck(code, why, rule string, was ...string) *failure.Kind {
	const released = "{other_text}{text}"
	if why != "" {
		why = "; " + why
	}
	return failure.Define(failure.Kind{
		Check: script.Progress, Code: code, About: failure.Stall, Rule: rule,
		Detail: released + why, Was: append([]string{released}, was...),
		Summary: "The cluster makes no progress: " + released + why,
		Summarize: func(f *failure.Fields) string {
			switch {
			case len(f.Voters) == 0:
				return ""
			case f.Text == noLeader:
				return "{voters} elect no leader within {bound}" + why
			}
			return "The cluster makes no progress: {bound} after {voters} were healed, {text}" + why
		},
	})
}

// lateReplicas maps the kinds of a follower's stall to those for a replica that has applied too little for that reason.
var lateReplicas = map[*failure.Kind]*failure.Kind{}

// stuckFollower defines the stall of a follower whose log does not catch up. released holds earlier wordings of why.
func stuckFollower(code, why string, released ...string) *failure.Kind {
	kind := stuck(code, why, "in Raft, a leader backs up until a follower accepts its entries, or sends it a snapshot")
	late := *failure.ReplicaBehind
	late.Code, late.Was, late.Detail = code, []string{late.Detail}, late.Detail+"; "+why
	for _, was := range released {
		kind.Was, late.Was = append(kind.Was, kind.Was[0]+"; "+was), append(late.Was, late.Was[0]+"; "+was)
	}
	// determinism: the map changes only while the package is initialized
	lateReplicas[kind] = failure.Define(late)
	return kind
}

var (
	stuckDown = stuck("node-down", "", "")

	stuckNoCampaign = stuck("no-campaign", "", "")
	stuckNoWinner   = stuck("no-winner", "", "")
	stuckUnstable   = stuck("leaders-step-down", "leaders are elected but do not last", "")
	stuckRemoved    = stuck("best-log-removed", "{node} has the most recent log, and considers itself removed",
		failure.RuleLeavingCampaigns)
	stuckLearner = stuck("best-log-learner", "{node} has the most recent log, and considers itself a learner", "")
	stuckUnknown = stuck("candidate-unknown", "{peer} has the most recent log, and is no voter in {node}'s configuration",
		"in Raft, a node votes for a candidate with a more recent log even if it does not know it as a voter")
	stuckStaleLeader = stuck("stale-leader", "{node} campaigns but still believes that {peer} leads",
		"in Raft, a node rejects candidates only while it hears from a leader")

	stuckDeposed = stuck("higher-term-ignored", "{peer} keeps leading after replies with term {other_term}",
		failure.RuleAdoptTerm)

	stuckUncommitted = stuck("not-committed", "", "")
	stuckJoint       = stuck("joint-configuration", "", "")

	stuckNotFollowing = stuck("not-following", "", "")
	stuckRejecting    = stuck("follower-rejects", "", "", "{other_text}"+rejectsAppends)
	stuckNotApplied   = stuck("follower-not-applying", "", "")
	stuckBehind       = stuckFollower("follower-behind", "{node} is not seen to accept an append beyond entry {last}",
		"the log of {node} stays at entry {last}")
	stuckConflict     = stuckFollower("follower-conflicts", "{node} keeps entries that conflict with those of {peer}")
	stuckNoSnapshot   = stuckFollower("follower-needs-snapshot", "{node} needs entries that {peer} has compacted")
	stuckAtSnapshot   = stuckFollower("follower-stuck-at-snapshot", "{node} takes no entry after its snapshot")
	stuckPastSnapshot = stuckFollower("follower-stuck-past-snapshot",
		"{node} has a snapshot and later entries, and takes no others")
)

// clientStalls has, for each step of the new client, its symptom and the kinds for silence and for rejections.
var clientStalls = map[string]struct {
	symptom              string
	unanswered, rejected *failure.Kind
}{
	"session": {"no session was opened", stuck("session-unanswered", "", ""), stuck("session-rejected", "", "")},
	"write":   {"its write did not complete", stuck("write-unanswered", "", ""), stuck("write-rejected", "", "")},
	"cas":     {"its compare-and-set did not succeed", stuck("cas-unanswered", "", ""), stuck("cas-rejected", "", "")},
	"read":    {"its read did not complete", stuck("read-unanswered", "", ""), stuck("read-rejected", "", "")},
}

// fail reports a stall as a violation.
func (p *progress) fail(s stall) {
	s = p.blame(s)
	r, f := p.r, s.fields
	f.Stall, f.Leader = p.classify(s)
	if f.Stall == failure.StallUnserved && f.Leader != raftdef.None {
		f.ApplyIdle = r.applyIdle(f.Leader)
	}
	if f.OtherLast > 0 && p.onWire() { // the log may have grown beyond the target of the wait
		f.OtherLast = max(f.OtherLast, p.wire(f.Peer).Last)
	}
	f.From, f.Bound, f.Text = p.begun, p.within, f.Expand(s.symptom)
	f.ReasonWas = f.Expand(releasedSymptom(s.symptom))
	switch {
	case p.livelock != "":
		f.OtherText = p.livelock
	case p.symptom != "" && f.Name != "":
		f.Text, f.ReasonWas = clientStalls[f.Name].symptom, ""
		f.OtherText = p.symptom + f.Expand(", and a new client was not served within {bound}: ")
		if p.healed || r.watch.Hidden() && len(p.outsiders) == 0 {
			f.OtherText = p.symptom + f.Expand(", and a new client was not served within {bound} of healing all faults: ")
		}
	case p.healed:
		f.Voters = p.nodes
		f.OtherText = f.Expand("the quorum {voters:and} was healed but did not recover within {bound}: ")
	case len(p.outsiders) > 0:
		f.OtherText = "the quorum " + failure.List(p.nodes) + f.Expand(" was healthy and connected for {bound}, but ")
	default:
		f.Duration = r.Now() - max(r.scenario.Duration, p.faultsEnded)
		f.OtherText = f.Expand("{duration} after the last fault ended, ")
	}
	if missing := p.neverWorked(); missing != "" {
		s.kind, f.OtherText, f.CodesWas = neverWorked, missing, nil
		if s.symptom == rejectedOnce { // it has two released wordings, and without a snapshot the later one is true
			f.Text, f.ReasonWas = f.ReasonWas, f.Expand(rejectsAppends)
		}
	}
	r.watch.Fail(s.kind, f, f.Voters...)
}

var neverWorked = failure.Define(failure.Kind{
	Check: script.Progress, Code: "never-worked", About: failure.Stall,
	Detail:  "the cluster never worked in this run: {other_text}; at the end, {text}",
	Summary: "The cluster never worked in this run: {other_text}",
})

// neverWorked returns what a cluster of programs has not achieved once in the run, or "". Such a run shows a problem
// with starting up or with the scenario's network, and says nothing about recovery. The other subjects are known to
// start, so the reason for their stall is the better description.
func (p *progress) neverWorked() string {
	r := p.r
	if !r.opts.Subject.Capabilities().Has(capability.MayNotStart) || r.play.Answered() > 0 || r.watch.Commit > 0 {
		return ""
	}
	if _, led := r.watch.LastLed(); !led && !r.watch.Hidden() {
		return "no leader was ever elected"
	}
	if r.play.Workload().Counts().Started > 0 {
		return "no request was ever served"
	}
	return ""
}

// stall returns the first part of the rule's outcome that is missing, by the best evidence that the nodes offer.
func (p *progress) stall() stall {
	shows := false
	for _, id := range p.nodes {
		n := p.r.watch.Node(id)
		if !n.Up {
			return stall{stuckDown, "{node} is down", failure.Fields{Node: id}}
		}
		shows = shows || n.Shows() != subject.ShowsNothing
	}
	var s stall
	if p.onWire() {
		s = p.wireStall()
	} else if shows {
		s = p.stateStall()
	}
	if s.kind != nil || p.probe == nil || p.probe.Done() {
		return s
	}
	step, rejected := p.probe.Waiting()
	client := clientStalls[step]
	s = stall{client.unanswered, notServed + client.symptom, failure.Fields{Name: step}}
	if rejected {
		s.kind = client.rejected
	}
	return s
}

// possibleLeaders returns the nodes, and the damaged nodes that still run among them. Nothing is required of a damaged
// node, but while it leads, the others have no reason to elect another.
func (p *progress) possibleLeaders() []raftdef.NodeID {
	ids, w := slices.Clip(p.nodes), p.r.play.World
	for _, n := range p.r.watch.Running() {
		reaches := func(id raftdef.NodeID) bool { return !w.Impeded(n.ID, id) && !w.Impeded(id, n.ID) }
		if !p.healed && w.Damaged(n.ID) && slices.ContainsFunc(p.nodes, reaches) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// leader returns the node that leads the highest term among the possible leaders, or nil.
func (p *progress) leader() *observe.Node {
	var best *observe.Node
	for _, id := range p.possibleLeaders() {
		n := p.r.watch.Node(id)
		if n.Up && n.Seen.Role == raftdef.Leader && (best == nil || n.Seen.Term > best.Seen.Term) {
			best = n
		}
	}
	return best
}

// left reports whether a node is no member for its leader, which then sends it nothing.
func left(id raftdef.NodeID, leader *observe.Node) bool {
	c := leader.Configuration()
	return c != nil && !c.Member(id)
}

// followers returns the nodes that have to catch up with a leader. A leader no longer counts a node whose disk was
// rolled back.
func (p *progress) followers(leader *observe.Node) []*observe.Node {
	var list []*observe.Node
	for _, id := range p.nodes {
		if n := p.r.watch.Node(id); !left(id, leader) && !n.PutBack && !p.r.play.InDoubt(id) {
			list = append(list, n)
		}
	}
	return list
}

// stateStall checks the state that the nodes report.
func (p *progress) stateStall() stall {
	leader := p.leader()
	if leader == nil {
		s := p.whyNoLeader()
		s.symptom = noLeader
		return s
	}
	s := p.stallUnder(leader)
	if s.kind == nil || !p.r.lacksOwnEntry(leader) {
		return s
	}
	if idle := p.laggard(leader, idleLag); idle.kind != nil {
		return idle.under(leader).formerly(s.kind)
	}
	if p.write.impossible {
		return stall{}
	}
	return s
}

// stallUnder checks that a leader has committed its log, and that its followers have applied exactly that log.
func (p *progress) stallUnder(leader *observe.Node) stall {
	led := &leader.Seen
	s := p.laggard(leader, fullLag)
	switch c := leader.Configuration(); {
	case led.Commit < led.LastIndex:
		if s.kind == nil || s.kind == stuckNotApplied {
			s = stall{kind: stuckUncommitted}
		}
		s.symptom = uncommitted
	case c != nil && c.Joint() && leader.Shows() == subject.ShowsAll:
		s = stall{kind: stuckJoint, symptom: "{peer} leads term {term} and its configuration is still joint"}
	}
	return s.under(leader)
}

// under returns the stall with the fields that describe the leader.
func (s stall) under(leader *observe.Node) stall {
	f, led := &s.fields, &leader.Seen
	f.Peer, f.Term, f.OtherIndex, f.OtherLast = leader.ID, led.Term, led.Commit, led.LastIndex
	return s
}

// laggard returns the stall of a follower that lacks something that its leader has. One that lacks entries comes
// first, because it may keep the others from committing.
func (p *progress) laggard(leader *observe.Node, lag func(n, leader *observe.Node) *failure.Kind) (first stall) {
	to := &leader.Seen
	for _, n := range p.followers(leader) {
		if n.Shows() == subject.ShowsNothing {
			continue
		}
		s := &n.Seen
		found := stall{fields: failure.Fields{Node: n.ID, Last: s.LastIndex, Commit: s.Commit, Applied: s.Applied}}
		switch _, named := n.View.Leader(); {
		case p.r.whyLockedOut(n, leader) == replicaMixed:
			found.kind, found.symptom, found.fields.OtherTerm = stuckMixed, notFollowing, s.Term
			found = found.formerly(stuckNotFollowing)
		case s.Term != to.Term || named && s.Leader != leader.ID:
			found.kind, found.symptom = stuckNotFollowing, notFollowing
		default:
			found.kind, found.symptom = lag(n, leader), lacksEntries
		}
		if first.kind == nil || first.kind == stuckNotApplied && found.kind != nil && found.kind != stuckNotApplied {
			first = found
		}
	}
	return first
}

// fullLag returns the reason why a node has not applied exactly the leader's log, or nil if it has.
func fullLag(n, leader *observe.Node) *failure.Kind {
	if s, last := &n.Seen, leader.Seen.LastIndex; s.LastIndex == last && s.Commit == last && s.Applied == last {
		return nil
	}
	return whyBehind(n, leader)
}

// whyBehind compares the log of a node that does not catch up with that of a node ahead of it.
func whyBehind(n, ahead *observe.Node) *failure.Kind {
	s, to := &n.Seen, &ahead.Seen
	if compareLogs(n, ahead) == 0 || ahead.View == nil {
		return stuckNotApplied
	}
	switch same := ahead.View.Entries(s.LastIndex, s.LastIndex); {
	case s.LastIndex < to.Base:
		return stuckNoSnapshot
	case s.Base > 0 && s.LastIndex == s.Base:
		return stuckAtSnapshot
	case s.Base > 0:
		return stuckPastSnapshot
	case s.LastIndex > to.LastIndex || len(same) == 1 && same[0].Term != s.LastTerm:
		return stuckConflict
	}
	return stuckBehind
}

// whyNoLeader finds the reason why the nodes have no leader.
func (p *progress) whyNoLeader() stall {
	w, ids := p.r.watch, p.healthy()
	best := p.mostUpToDate(ids)
	var s stall
	if w.Elections > p.elections {
		// CheckQuorum deposes a leader whose follower takes no entries.
		for _, n := range p.followers(best) {
			if compareLogs(n, best) < 0 {
				return stall{kind: whyBehind(n, best), fields: failure.Fields{Node: n.ID, Peer: best.ID, Last: n.Seen.LastIndex}}
			}
		}
		return stall{kind: stuckUnstable}
	}
	// The configurations are to blame if they keep every node with the most recent log from winning.
	for _, id := range ids {
		if n := w.Node(id); compareLogs(n, best) == 0 {
			if s = p.whyUnelectable(n); s.kind == nil {
				break
			}
		}
	}
	campaigns := p.highestTerm() > p.term
	for _, id := range ids {
		seen := &w.Node(id).Seen
		campaigns = campaigns || seen.Role != raftdef.Follower
		if s.kind == nil && seen.Role != raftdef.Follower && seen.Leader != raftdef.None && seen.Leader != id {
			s = stall{kind: stuckStaleLeader, fields: failure.Fields{Node: id, Peer: seen.Leader}}
		}
	}
	if s.kind == nil && campaigns {
		s.kind = stuckNoWinner
	}
	s.kind = cmp.Or(s.kind, stuckNoCampaign)
	return s
}

// whyUnelectable returns the configuration that stands in the way of a node's election, if any.
func (p *progress) whyUnelectable(n *observe.Node) stall {
	excludes := func(id raftdef.NodeID) bool {
		c := p.r.watch.Node(id).Configuration()
		return c != nil && !c.Voter(n.ID)
	}
	switch k := slices.IndexFunc(p.nodes, excludes); {
	case excludes(n.ID) && n.Configuration().Member(n.ID):
		return stall{kind: stuckLearner, fields: failure.Fields{Node: n.ID}}
	case excludes(n.ID):
		return stall{kind: stuckRemoved, fields: failure.Fields{Node: n.ID}}
	case k >= 0:
		return stall{kind: stuckUnknown, fields: failure.Fields{Node: p.nodes[k], Peer: n.ID}}
	}
	return stall{}
}
