package narrative

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// Cause classifies an availability failure: a run in which the cluster did too little, or did it too late.
type Cause string

// Causes of availability failures. All except NoMajority and MessageStorm imply that a majority was connected.
const (
	NoMajority   Cause = "no majority is running and connected"
	LateMajority Cause = "a majority recovers too late"
	SplitVote    Cause = "a split vote"
	StaleLog     Cause = "only nodes with out-of-date logs campaign"
	NoCampaign   Cause = "no node campaigns in time"
	NoWinner     Cause = "no candidate establishes itself in time"
	SnapshotLoop Cause = "a snapshot is sent again and again"
	MessageStorm Cause = "a message storm"
	SlowDisk     Cause = "commits wait for slow disks"
	SlowApply    Cause = "committed entries are applied too slowly"
	SlowLeader   Cause = "the cluster makes too little progress despite having a leader"
	Unexplained  Cause = "a connected majority makes too little progress"
)

// diagnosis is the reason for an availability failure. The zero value means that none was found.
type diagnosis struct {
	cause Cause
	// why continues "because", and rule is the relevant rule of Raft. Either may be empty.
	why, rule string
}

// Unavailable reports whether a violation is an availability failure.
func Unavailable(property, detail string) bool {
	return Violation{Property: property, Detail: detail}.resolved().unavailable()
}

func (v *Violation) unavailable() bool {
	return v.about(failure.Stall) || v.Property == script.Progress
}

// stall returns the events between which the cluster was stuck, for a check that failed after the event end.
func (f *finder) stall(v *Violation, end int) (since, at int) {
	// A fault that ends at the deadline was in force for the whole time that the check covers.
	at = f.until(v.At, end)
	switch {
	case v.is(failure.Lag, failure.NamedLeaderMissing): // these can fail in the event that makes them false
		at = end
	case v.Property == script.TimingHolds && v.Fields.To > 0:
		at = f.until(v.Fields.To, end)
		fallthrough
	case v.is(failure.TooManyTerms):
		return f.until(max(v.Fields.From, 1), at), at
	}
	if behind := f.laggard(v, at); behind != raft.None {
		return f.advanced(behind, behind, at), at
	}
	return f.lastProgress(at), at
}

// lastProgress returns the last event up to at in which the cluster's commit index rose. If nodes do not report
// commits, it returns the last acknowledged write, or else the last election won.
func (f *finder) lastProgress(at int) int {
	var committed, elected int
	highest := raft.Index(0)
	for n := range f.Nodes {
		t := &f.Nodes[n]
		for k, s := range t.States[:f.last(t, at)+1] {
			if s.Commit > highest || s.Commit == highest && s.Event < committed {
				highest, committed = s.Commit, s.Event
			}
			if s.Role == raft.Leader && t.Before(k).Role != raft.Leader {
				elected = max(elected, s.Event)
			}
		}
	}
	if highest > 0 {
		return committed
	}
	for i := at; i >= 0; i-- {
		if e := &f.Events[i]; e.Written {
			return i
		}
	}
	return elected
}

// laggard returns the node that a violation reports as being behind, or [raft.None].
func (f *finder) laggard(v *Violation, at int) raft.NodeID {
	leader := f.leader(at)
	if leader == raft.None || v.Property == script.LeaderPresent {
		return raft.None
	}
	if v.Property == script.Progress && f.Nodes[leader-1].At(at).Shows != subject.ShowsAll && f.decoded(at) {
		return v.Fields.Node // messages do not show what a node has applied
	}
	behind, applied := raft.None, f.Nodes[leader-1].At(at).Commit
	for _, id := range v.Nodes {
		if s := f.Nodes[id-1].At(at); s.Applied < applied || v.is(failure.Lag) {
			behind, applied = id, s.Applied
		}
	}
	return behind
}

// diagnose finds why the cluster was stuck between two events, and adds the evidence to the steps.
func (f *finder) diagnose(v *Violation, since, at int) diagnosis {
	f.addConditions(at)
	if v.is(failure.MessageStorm) {
		f.cluster(at)
		return diagnosis{cause: MessageStorm, why: "its nodes are caught in a message storm"}
	}
	if f.cluster(at) || f.Voters(at) != nil && len(f.connected(at)) == 0 {
		d := diagnosis{cause: NoMajority, why: unreached}
		if s := f.spell(recording.NoMajority, raft.None, at); s != nil && v.Property == script.TimingHolds {
			d.why += " after " + f.timeOf(s.From)
		}
		return d
	}
	if d := f.snapshotLoop(since, at); d.cause != "" {
		return d
	}
	lost, recovered := f.withoutMajority(since, at)
	// Liveness is timed from the recovery, so the outage before it is no excuse.
	if lost == 0 || v.Property == script.Progress {
		return f.withMajority(v, recovered, at)
	}
	why := fmt.Sprintf("%s for a total of %s before %s", unreached, words.Duration(lost), f.timeOf(recovered))
	if 2*lost > f.Events[at+1].At-f.Events[since].At {
		return diagnosis{cause: LateMajority, why: why}
	}
	d := f.withMajority(v, recovered, at)
	if d.why != "" && v.Property == script.TimingHolds {
		d.why = why + ", and then " + d.why
	}
	return d
}

// withoutMajority returns how long no majority was connected between two events, and the event since which one is.
func (f *finder) withoutMajority(since, at int) (total time.Duration, recovered int) {
	recovered = since
	for _, s := range f.Spells {
		if s.Kind != recording.NoMajority || s.To <= since || s.To > at {
			continue
		}
		if length := f.Events[s.To].At - f.Events[max(s.From, since)].At; length > 0 {
			total, recovered = total+length, s.To
			f.add(s.From, cause)
		}
	}
	return total, recovered
}

// withMajority diagnoses a stall throughout which a majority was connected.
func (f *finder) withMajority(v *Violation, since, at int) diagnosis {
	if f.hidden(at) {
		return diagnosis{cause: Unexplained}
	}
	leader := f.leader(at)
	led := leader != raft.None && f.followed(leader, at)
	if !led {
		if d := f.unled(v, at); d.cause != "" {
			return d
		}
	}
	if d := f.unstableLeaders(v, since, at); d.cause != "" {
		return d
	}
	if led {
		return f.underLeader(v, leader, since, at)
	}
	return f.withoutLeader(v, since, at)
}

// withoutLeader diagnoses a connected majority that elects no leader. Each diagnosis needs its own evidence, and the
// more specific ones come first.
func (f *finder) withoutLeader(v *Violation, since, at int) diagnosis {
	for _, diagnose := range []func(since, at int) diagnosis{
		func(since, at int) diagnosis { return f.blockedCandidates(v, since, at) },
		f.unusedMajority,
		f.missingVoter,
		f.staleCandidates,
		func(since, at int) diagnosis { return f.rareCampaigns(v, since, at) },
		f.refusedVotes,
		f.dominantSplits,
	} {
		if d := diagnose(since, at); d.cause != "" {
			return d
		}
	}
	return f.noWinner(since, at)
}

func (f *finder) rareCampaigns(v *Violation, since, at int) diagnosis {
	if why := f.rareElections(v.Patience, since, at); why != "" {
		return diagnosis{NoCampaign, why, words.Retries}
	}
	return diagnosis{}
}

// underLeader diagnoses a stall at whose end a leader can reach a majority.
func (f *finder) underLeader(v *Violation, leader raft.NodeID, since, at int) diagnosis {
	behind := f.laggard(v, at)
	if behind != raft.None && !slices.Contains(f.reachable(leader, at), behind) {
		return diagnosis{cause: SlowLeader, why: fmt.Sprintf("the leader %v cannot reach %v", leader, behind)}
	}
	if d := f.unreplicated(v, leader, behind, since, at); d.cause != "" {
		return d
	}
	if why, rule := f.standstill(at, behind); why != "" {
		return diagnosis{SlowLeader, why, rule}
	}
	t := &f.Nodes[leader-1]
	k := f.last(t, at)
	for t.Before(k).Role == raft.Leader && t.Before(k).Term == t.States[k].Term {
		k--
	}
	// The election explains the stall only if it took most of it.
	elected := t.States[k].Event
	late := f.Events[at].At-f.Events[elected].At < f.Events[elected].At-f.Events[since].At
	if behind == raft.None && (late || v.is(failure.TooManyTerms)) {
		if d := f.dominantSplits(since, elected); d.cause != "" {
			return d
		}
		why := fmt.Sprintf("the latest leader, %v, was elected only at %s", leader, f.timeOf(elected))
		return diagnosis{cause: NoWinner, why: why}
	}
	if s := f.Nodes[cmp.Or(behind, leader)-1].At(at); s.Applied < s.Commit && s.Shows == subject.ShowsAll {
		return diagnosis{cause: SlowApply, why: fmt.Sprintf("%v is slow to apply committed entries", s.ID)}
	}
	if why := f.unsynced(leader, at); why != "" {
		return diagnosis{cause: SlowDisk, why: why}
	}
	if (v.Property == script.CountsHold || v.Property == script.TimingHolds) && behind == raft.None {
		return diagnosis{cause: SlowLeader, why: f.stranded(at)}
	}
	return diagnosis{cause: SlowLeader}
}

// unsynced describes the faulty disks that keep a leader from committing its log, or returns "".
func (f *finder) unsynced(leader raft.NodeID, at int) string {
	var slow, healthy []raft.NodeID
	for _, id := range f.reachable(leader, at) {
		if s := f.Nodes[id-1].At(at); s.DurableIndex < s.LastIndex && f.spell(recording.BadDisk, id, at) != nil {
			slow = append(slow, id)
		} else {
			healthy = append(healthy, id)
		}
	}
	if f.majority(healthy, at) {
		return ""
	}
	return "commits were waiting for disk syncs on " + words.List(slow)
}

// hidden reports whether no running node reports its role at an event.
func (f *finder) hidden(at int) bool {
	return !slices.ContainsFunc(f.Nodes, func(t recording.Track) bool {
		s := t.At(at)
		return s.Up && (s.Shows != subject.ShowsNothing || s.Decoded)
	})
}

// spell returns the condition of a kind that affects a node at an event, or nil.
func (f *finder) spell(kind recording.SpellKind, id raft.NodeID, at int) *recording.Spell {
	for i := range f.Spells {
		if s := &f.Spells[i]; s.Kind == kind && s.Node == id && s.Holds(at) {
			return s
		}
	}
	return nil
}

// reachable returns the running nodes that are connected to a node in both directions, including itself.
func (f *finder) reachable(id raft.NodeID, at int) []raft.NodeID {
	var ids []raft.NodeID
	cut, held := f.spell(recording.CutOff, id, at), f.held(id, at)
	for n := range f.Nodes {
		if s := f.Nodes[n].At(at); s.Runs() && (cut == nil || !cut.Separates(s.ID)) && !slices.Contains(held, s.ID) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}

// majority reports whether nodes include a majority of each voter set in force at an event.
func (f *finder) majority(ids []raft.NodeID, at int) bool {
	for _, voters := range f.Voters(at) {
		absent := slices.DeleteFunc(slices.Clone(voters), func(v raft.NodeID) bool { return slices.Contains(ids, v) })
		if 2*len(absent) >= len(voters) {
			return false
		}
	}
	return true
}

func (f *finder) reachesMajority(id raft.NodeID, at int) bool {
	return f.majority(f.reachable(id, at), at)
}

// followed reports whether a leader can reach a majority that has not moved to a later term.
func (f *finder) followed(leader raft.NodeID, at int) bool {
	term := f.Nodes[leader-1].At(at).Term
	ahead := func(id raft.NodeID) bool { return f.Nodes[id-1].At(at).Term > term }
	return f.majority(slices.DeleteFunc(f.reachable(leader, at), ahead), at)
}

// connected returns the running voters that can reach a majority at an event.
func (f *finder) connected(at int) []raft.NodeID {
	var ids []raft.NodeID
	voters := slices.Concat(f.Voters(at)...)
	for n := range f.Nodes {
		if s := f.Nodes[n].At(at); s.Runs() && slices.Contains(voters, s.ID) && f.reachesMajority(s.ID, at) {
			ids = append(ids, s.ID)
		}
	}
	return ids
}
