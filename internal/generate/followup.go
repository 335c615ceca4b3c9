package generate

import (
	"slices"
	"strconv"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Clue locates a warning in the run of a scenario from [Expiries] or [Walk].
type Clue struct {
	Code string
	Node raftdef.NodeID
	At   time.Duration
	// entries is the length of the timeline up to the last entry that had taken effect by then.
	entries int
}

// Include takes account of an entry that has started in the run. endedEarly is when an await ended it, or 0.
func (c *Clue) Include(s *script.Scenario, entry int, started, endedEarly time.Duration) {
	if started <= c.At {
		c.entries = max(c.entries, entry+1)
	}
	if endedEarly > 0 && endedEarly <= c.At {
		c.entries = max(c.entries, 1+slices.IndexFunc(s.Timeline, func(e script.Entry) bool {
			await, _ := e.Action.(script.Await)
			return await.Name == s.Timeline[entry].Trigger.Until
		}))
	}
}

// harmfulIn lists, by the code of a warning, the activities whose outcome depends on that timer.
var harmfulIn = map[string][]activity{
	"election-early":                  {leaseExpiry, lateVote, heartbeats},
	"election-late":                   {failover, staleLog, deposedLeader},
	"timer-restarted-by-refused-vote": {staleLog},
	"timer-restarted-without-leader":  {staleLog, deposedLeader},
	"timeouts-repeat":                 {failover, restart, lostElection},
	"heartbeat-late":                  {heartbeats, appendRetry},
	"first-heartbeat-late":            {failover, lateVote},
	"leader-without-quorum":           {leaseExpiry, quorumCheck},
	"step-down-early":                 {quorumCheck, failover},
	"vote-despite-leader":             {leaseExpiry, silence},
	"lease-overrun":                   {leaseExpiry, transfer},
	"transfer-not-aborted":            {transfer},
	"transfer-aborted-early":          {transfer},
	"retry-late":                      {appendRetry, snapshotRetry},
	"timer-restarted-needlessly":      {staleLog, lostElection},
	"timer-not-restarted":             {deposedLeader, restart},
	"reconnect-late":                  {restart, silence},
	"step-down-late":                  {leaseExpiry, quorumCheck},
	"transfer-lingers":                {transfer},
}

// FollowUp returns a scenario that, with the same seed, repeats a run up to a warning. It then makes the cluster depend
// on the suspect timer, to turn the warning into an outage or a stale read. Each attempt does so in another way.
// FollowUp does not modify s.
func FollowUp(
	s *script.Scenario, seed uint64, clue Clue, attempt int, under *subject.Subject, faults Selection,
) *script.Scenario {
	w := &world{seed: seed, kind: "follow-up " + strconv.Itoa(attempt), s: clone(s)}
	w.s.About = "Continues a run after the warning " + clue.Code + "."
	t := tourOf(w, &Setup{Fixed: []string{"cluster", "clients"}, Subject: under, Faults: faults})
	t.dropDeadlines()
	t.rewind(clue)
	suspect := all
	if clue.Node != raftdef.None {
		suspect = named(int(clue.Node))
	}
	t.pick(suspect)
	t.perform(activity{name: "follow-up", run: (*tour).strain})
	from, known := harmfulIn[clue.Code]
	if !known {
		from = timedActivities
	}
	for range t.d.below(4) {
		t.recover()
		t.aim = one(t.d, aimRepeated, aimBeyond, 0)
		t.perform(t.oneOf(from))
	}
	t.limitTimes()
	return finish(t.s)
}

// rewind drops the actions that follow a warning, and continues the chain there. Entries draw their nodes by their
// indexes, so the earlier ones stay in place. Faults that were to end later linger.
func (t *tour) rewind(clue Clue) {
	entries := t.s.Timeline
	first := slices.IndexFunc(entries, isAwait)
	kept := max(clue.entries, first+1)
	for kept < len(entries) && (isAwait(entries[kept]) || entries[kept].Trigger.After == "") {
		kept++
	}
	for _, dropped := range entries[kept:] {
		await, _ := dropped.Action.(script.Await)
		for i := range kept {
			if until := &entries[i].Trigger.Until; *until != "" && *until == await.Name {
				*until, t.lingering = "", append(t.lingering, i)
			}
		}
	}
	t.s.Timeline, t.awaits, t.activities = entries[:kept:kept], len(entries), len(script.Activities(entries[:kept]))
	t.anchor, t.length = entries[first].Action.(script.Await).Name, entries[first].Trigger.From
	t.wait(max(clue.At-t.length, 0) + time.Microsecond)
	for _, e := range entries[kept:] { // clients draw from all the nodes that a scenario names
		if join, ok := e.Action.(script.Join); ok {
			t.do(script.Join{Nodes: join.Nodes, Learner: join.Learner})
		}
	}
	for _, e := range t.s.Timeline {
		t.length = max(t.length, e.Trigger.From, e.Trigger.To)
	}
}

// strain prolongs the situation of a warning at the target, with clients waiting.
func (t *tour) strain() {
	switch suspect := t.target(); t.d.below(4) {
	case 0: // the others move on, and the suspect may still serve reads
		t.release()
		t.isolate(suspect)
	case 1: // the next election needs the suspect
		t.release()
		t.keep(script.Crash{Nodes: leader})
	case 2: // the progress check starts from this state, unless an activity follows
		return
	}
	length := t.election + t.upTo(6*t.election)
	t.requests(12, min(length, 2*t.election))
	t.wait(length)
}

func isAwait(e script.Entry) bool {
	_, ok := e.Action.(script.Await)
	return ok
}
