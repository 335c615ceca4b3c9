package narrative

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Onset says where a stall began.
type Onset struct {
	// Node is the stuck node: the follower that lags, or else the leader. It is [raftdef.None] if no leader is known.
	Node raftdef.NodeID
	// Leader is the leader at the end of the stall, or [raftdef.None].
	Leader raftdef.NodeID
	// Event is the ID of the last progress, and At its time.
	Event uint64
	At    time.Duration
	// Settled is the ID of an event by which the stall is established, and SettledAt its time. A repetition that
	// inspects or changes the stuck cluster need not run further.
	Settled   uint64
	SettledAt time.Duration
	// CureAt is the time for experiments. It precedes SettledAt if commits go on while a client waits in vain.
	CureAt time.Duration
	// End is the last time at which the recording shows the stall.
	End time.Duration
	// Goal is the missing progress.
	Goal verdict.Goal
	// Nodes lists the stuck node and the running nodes that can reach a majority. Impeded reports whether a fault
	// affects them or the links between them, so that a correct Raft might be stuck too.
	Nodes   []raftdef.NodeID
	Impeded bool
	// Absent lists the other voters that are down or paused.
	Absent []raftdef.NodeID

	// since is the place of Event, and at the last place of the stall.
	since, at int
}

// OnsetOf returns the onset of the stall that a diagnosis is about, or nil for any other failure.
func OnsetOf(d *Diagnosis) *Onset { return d.onset }

// settlingTimeouts is the number of election timeouts without progress or faults after which a stall is established.
const settlingTimeouts = 3

// ruleGoals lists the failures of rules that are stalls, with the progress that they lack. The node that is to catch up
// is their peer. The other failures of rules are wrong acts, such as a needless election.
var ruleGoals = map[string]verdict.GoalKind{
	"member-ignored": verdict.CatchUp, "new-address-ignored": verdict.CatchUp,
	"majority-ignored": verdict.Commit, "membership-change-slow": verdict.Reconfigure,
	"transfer-blocks-writes": verdict.Serve, "waits-for-minority": verdict.Serve,
	"stuck-after-disk-error": verdict.Serve, "write-never-visible": verdict.ShowWrite,
	"no-failover": verdict.Elect, "voter-never-campaigns": verdict.Elect, "leaving-node-abstains": verdict.Elect,
	"new-voter-abstains": verdict.Elect, "minority-keeps-leader": verdict.Commit,
}

// IsStall reports whether failures of a kind, which may be nil, can have an onset.
func IsStall(k *failure.Kind) bool {
	if k == nil || k == failure.DigestsNeverAgree {
		return false
	}
	_, ofRule := ruleGoals[k.Code]
	return k.About&failure.Stall != 0 || ofRule && k.Check == script.Progress
}

func (v *Violation) storms() bool {
	return v.is(failure.MessageStorm, failure.MessageFlood, failure.TimeStands)
}

// hasDeadline reports whether the scenario has set the bound, which a correct Raft may miss.
func (v *Violation) hasDeadline() bool {
	return v.Property != script.Progress && v.Property != script.ReplicasAgree
}

func (q query) longestTimeout(v *Violation) time.Duration {
	if q.Scenario == nil {
		return v.Patience
	}
	return q.Scenario.Cluster.ElectionTimeout.Max
}

// findOnset returns nil if a failure is no stall, or only a missed deadline after a short pause.
func findOnset(q query, v *Violation) *Onset {
	if IsWait(v.Code) {
		return onsetOfWait(q, v)
	}
	if !IsStall(v.kind) || v.is(failure.NamedLeaderMissing, failure.GroupLeaderMissing) ||
		v.Fields.Stall == failure.StallNoQuorum && v.hasDeadline() ||
		v.Property == script.MembersAgree && v.Fields.OtherText != "" {
		return nil
	}
	o := &Onset{Leader: v.Fields.Leader, Goal: goalOf(q, v), Nodes: q.connected(v.at), since: v.since, at: v.at}
	if leader := q.leader(v.at); o.Goal.Kind != verdict.Elect && slices.Contains(o.Nodes, leader) {
		o.Leader = cmp.Or(o.Leader, leader)
	}
	o.Node = cmp.Or(o.Goal.Node, o.Leader)
	switch o.Goal.Kind {
	case verdict.CatchUp:
		o.since = lastAdvance(q, o.Node, v.at)
		if v.is(failure.ReplicaBehind) && q.Nodes[o.Node-1].At(v.at).Shows != subject.ShowsAll {
			o.Goal.Digest, o.since = uint64(v.Fields.Index), min(o.since, lastApplicable(q, v))
		}
	case verdict.Reconfigure:
		o.since = lastMemberRequest(q, v.at)
	default: // the period of a missed bound need not start with the last progress
		o.since = lastProgress(q, v.at)
	}
	if o.Node != raftdef.None && !slices.Contains(o.Nodes, o.Node) {
		o.Nodes = append(o.Nodes, o.Node)
	}
	o.Event, o.At, o.End = q.Events[o.since].ID, q.Events[o.since].At, q.Events[v.at+1].At-1
	if v.hasDeadline() && o.End-o.At < settlingTimeouts*q.longestTimeout(v) {
		return nil
	}
	settled := &q.Events[q.until(settlingTime(q, v, o), v.at)]
	o.Settled, o.SettledAt, o.Impeded = settled.ID, settled.At, impeded(q, o.Nodes, v.at)
	o.CureAt = o.SettledAt
	if v.Property == script.Progress && v.Fields.Stall == failure.StallUnserved && v.Fields.Name != "" {
		regardless := *o
		regardless.since = 0
		o.CureAt = min(o.CureAt, settlingTime(q, v, &regardless))
	}
	o.Absent = failure.Without(absentVoters(q, v.at), o.Nodes)
	return o
}

// absentVoters returns the voters that have run, and are down or paused at an event.
func absentVoters(q query, at int) (ids []raftdef.NodeID) {
	voters := q.latestVoters(at)
	for n := range q.Nodes {
		if s := q.Nodes[n].At(at); !s.Runs() && slices.Contains(voters, s.ID) && q.lastBoot(s.ID, -1, at) >= 0 {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

func goalOf(q query, v *Violation) verdict.Goal {
	kind, ofRule := ruleGoals[v.Code]
	behind, leader := v.laggard(), v.Fields.Leader
	switch class := v.Fields.Stall; {
	case v.Fields.RaftGroup != "": // an experiment would observe another group
		return verdict.Goal{}
	case ofRule && kind == verdict.CatchUp:
		behind = v.Fields.Peer
	case ofRule, v.is(failure.NoDigest):
		return verdict.Goal{Kind: kind}
	case class == failure.StallNodeDown, class == failure.StallUnstable && v.Fields.Node != raftdef.None:
		behind = v.Fields.Node
	case v.storms():
		lagging := furthestBehind(q, v.at)
		if kind = verdict.Calm; behind == raftdef.None || lagging == raftdef.None { // a loop may repeat accepted entries
			behind = lagging
		}
	case v.Property == script.MembersAgree && leader != raftdef.None, v.Code == "joint-configuration":
		kind = verdict.Reconfigure
	case class == failure.StallUncommitted:
		kind = verdict.Commit
	case class == failure.StallUnserved || class == failure.StallUnderLeader:
		kind = verdict.Serve
	default:
		kind = verdict.Elect
	}
	if behind != raftdef.None {
		kind = verdict.CatchUp
	}
	return verdict.Goal{Kind: kind, Node: behind}
}

// furthestBehind returns the connected node that has lacked its leader's entries for longest, or [raftdef.None]. The
// node must have stood still for many events, since any follower lags for a moment.
func furthestBehind(q query, at int) (behind raftdef.NodeID) {
	const manyEvents = 1000
	leader := q.leader(at)
	if leader == raftdef.None || q.Events[at].ID < manyEvents {
		return raftdef.None
	}
	led, oldest := q.Nodes[leader-1].At(at), q.Events[at].ID-manyEvents
	for _, id := range q.reachable(leader, at) {
		s, advanced := q.Nodes[id-1].At(at), q.Events[lastAdvance(q, id, at)].ID
		lags := s.Commit < led.Commit || s.LastIndex < led.LastIndex
		if lags && advanced < oldest && slices.Contains(q.connected(at), id) {
			behind, oldest = id, advanced
		}
	}
	return behind
}

// lastAdvance returns the last event in which a node started, or got further than ever since its start. A node that
// reports its applied index is measured by that, because its log may grow while its state machine is stuck.
func lastAdvance(q query, id raftdef.NodeID, at int) (last int) {
	t := &q.Nodes[id-1]
	var best raftdef.Index
	for k, s := range t.States[:t.Index(at)+1] {
		position := s.LastIndex
		if s.Shows == subject.ShowsAll {
			position = s.Applied
		}
		if s.Up && (!t.Before(k).Up || position > best) {
			best, last = position, s.Event
		}
	}
	return last
}

// lastApplicable returns the event in which the log of a server reached the index at which its digest stays, or its
// last start if that is later.
func lastApplicable(q query, v *Violation) int {
	return max(0, q.lastChange(v.Fields.Node, v.at, func(was, is state) bool {
		return is.Up && !was.Up || was.LastIndex < v.Fields.Applied && was.LastIndex < is.LastIndex
	}))
}

// lastMemberRequest returns the last event at which the timeline asked for other members, or the members changed.
func lastMemberRequest(q query, at int) (last int) {
	for _, a := range q.actionsUpTo(at) {
		switch a.Scripted().(type) {
		case script.Join, script.Remove:
			last = a.From
		}
	}
	for _, i := range q.MembershipChanges() {
		if i <= at {
			last = max(last, i)
		}
	}
	return last
}

// lastDisturbance returns the last event up to at in which a fault or an action started or ended, or a node started.
func lastDisturbance(q query, at int) int {
	last := max(0, q.lastEvent(-1, at, func(e *event) bool { return e.Kind == recording.Boot }))
	note := func(places ...int) {
		for _, i := range places {
			if i <= at {
				last = max(last, i)
			}
		}
	}
	for _, a := range q.Actions {
		note(a.From, a.To)
	}
	for _, s := range q.Spells {
		note(s.From, s.To)
	}
	return last
}

// settlingTime returns a time soon after the onset from which the rest of the run only waits.
func settlingTime(q query, v *Violation, o *Onset) time.Duration {
	from := max(o.since, lastDisturbance(q, o.at))
	if o.Leader != raftdef.None {
		from = max(from, q.lastChange(o.Leader, o.at, wins))
	}
	if o.Goal.Digest > 0 { // that index must exist
		from = max(from, lastProgress(q, o.at))
	}
	// A cure needs a head start, because a storm is expensive and may grow.
	if v.storms() || v.Property == script.Progress {
		if start := stormStart(q, v, from); start > 0 || v.storms() {
			return start
		}
	}
	calm, wait := q.Events[from].At, settlingTimeouts*q.longestTimeout(v)
	if !v.hasDeadline() && q.Scenario != nil { // the clients stop there
		calm = max(calm, q.Scenario.Duration)
	}
	// Unless a node visibly lags, only the check's own wait shows that the cluster is stuck.
	early := q.until(calm+wait, o.at)
	lags := o.Node != o.Leader && o.Leader != raftdef.None &&
		q.Nodes[o.Node-1].At(early).LastIndex < q.Nodes[o.Leader-1].At(q.until(calm+wait/2, early)).Commit
	if v.Property == script.Progress && !lags {
		calm = max(calm, v.Fields.From)
	}
	return calm + wait
}

// stormStart returns the end of the first series of events after one that is far too dense for heartbeats and
// requests, or 0.
func stormStart(q query, v *Violation, after int) time.Duration {
	const length, requests = 1000, 20
	for i := after; i+length <= v.at; i += length {
		kinds := map[recording.Kind]int{}
		for k := range length {
			kinds[q.Events[i+k].Kind]++
		}
		end := q.Events[i+length].At
		dense := v.storms() || end-q.Events[i].At < q.longestTimeout(v)
		if dense && kinds[recording.Request] <= requests && kinds[recording.Timer] < length/4 {
			return end
		}
	}
	return 0
}

// impeded reports whether a fault or a setting affects some nodes, or the links between them, at an event.
func impeded(q query, nodes []raftdef.NodeID, at int) bool {
	for _, s := range q.Spells {
		if s.Holds(at) && recording.Affects(&s, nodes) {
			return true
		}
	}
	for _, a := range q.actionsUpTo(at) {
		switch a.Scripted().(type) {
		case script.SetTimers, script.SetApply:
			if a.To < 0 || a.To > at {
				return true
			}
		}
	}
	return len(nodes) == 0 || slices.ContainsFunc(nodes, func(id raftdef.NodeID) bool {
		return len(failure.Without(nodes, q.reachable(id, at))) > 0
	})
}
