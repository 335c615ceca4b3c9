package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(40, outdatedCandidates, rule.Rule{
	Name: rule.UpToDate, Title: "up-to-date logs win", Area: rule.Elections, Section: "§5.4.1", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Compaction,
	About: "Nodes with a shorter log, or a longer one of an earlier term, ask voters, also after a restart or a " +
		"compaction.",
	Check: "leader-completeness", Code: "elected-without-entry", Statements: []string{failure.RuleUpToDate},
	Symptoms: []string{"leader-completeness/elected-with-short-log", "progress/no-winner"},
}, requires(onWire("leader-completeness", (*forgery).elect),
	shorterLog, longerLog, shorterAfterRestart, shorterAfterCompaction))

const (
	shorterLog             = "candidate(s) with a shorter log asked for a vote"
	longerLog              = "candidate(s) with a longer but older log asked for a vote"
	shorterAfterRestart    = "candidate(s) with a shorter log asked a restarted voter"
	shorterAfterCompaction = "candidate(s) with a shorter log asked a voter after its compaction"
)

// outdatedCandidates lets nodes campaign that must not win.
func outdatedCandidates(d *tester) {
	const unanswered = "no node that was free to vote answered that request"
	askOutgrown(d)
	d.try(askWithShorterLog, unanswered, shorterLog)
	if d.mayRestart(shorterAfterRestart) {
		d.try(askRestarted, unanswered, shorterAfterRestart)
	}
	d.try(askCompacted, unanswered, shorterAfterCompaction)
	d.try(askWithLongerLog, "no isolated leader's log outgrew that of its successor", longerLog)
}

// askOutgrown lets the log grow while a candidate's requests are held. They are real requests even with PreVote.
func askOutgrown(d *tester) {
	defer d.beginTrial(shorterLog)()
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, leader, d.others(leader), 1)
	if v == nil || !outgrow(d, leader, v.candidates[0]) {
		return
	}
	followers := without(d.voters(), leader, v.candidates[0])
	d.isolateAll()
	d.crawl(leader)
	if d.preVotes() || d.Cluster().CheckQuorum {
		d.runFor(lapseTime(d), followers...)
	}
	v.background = kinds(wire.PreVote)
	v.deliver(d, requestsOf(v.candidates[0], followers...), followers...)
	d.tally(from, outdatedRequest(shorterLog, shorter))
}

// leaveBehind isolates a follower, and commits a write without it. It returns the leader and that node, or raft.None.
func leaveBehind(d *tester) (leader, short raft.NodeID) {
	leader = d.settle()
	if leader == raft.None {
		return raft.None, raft.None
	}
	short = d.others(leader)[0]
	d.crawl(short)
	if !outgrow(d, leader, short) {
		return raft.None, raft.None
	}
	return leader, short
}

func askWithShorterLog(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	short := d.others(leader)[0]
	d.split(without(d.voters(), short))
	voters := without(d.voters(), leader)
	if d.finish(d.heartbeats(1), d.put(leader), d.put(leader)) > 0 {
		d.wait(d.heartbeats(2)) // for the leader to announce the commit
	} else {
		// The leader may call its followers in turn, and be waiting for the isolated one. A candidate would then wait
		// for an isolated leader too.
		voters = d.voters()
		d.hold("appends", just(leader), voters, fromLeader)
	}
	askInVain(d, short, voters, outdatedRequest(shorterLog, shorter))
}

// askRestarted asks a voter that knows the end of its log only from its disk.
func askRestarted(d *tester) {
	leader, short := leaveBehind(d)
	if leader == raft.None {
		return
	}
	voters := without(d.voters(), leader, short)
	d.isolateAll()
	d.crash(voters...)
	d.restart(voters...)
	if d.Trace().paired { // a lost entry then shows as such, and not as a wrong vote
		d.hold("votes", d.voters(), voters, kinds(wire.VoteReply))
		d.listenAfterBoot(voters)
	} else {
		d.pace(slowClock, voters...)
		d.wait(d.bootTime())
	}
	askInVain(d, short, with(voters, short), outdatedRequest(shorterAfterRestart, func(t *trace, e *event) bool {
		return shorter(t, e) && !e.node.contacted
	}))
}

// askCompacted asks voters that have appended nothing since their compaction. Such a voter may know the end of its log
// only from the snapshot.
func askCompacted(d *tester) {
	if !d.Subject.Has(subject.Snapshots) && !d.Watch().Capabilities().HasAny(capability.Costly|capability.OwnFeatures) {
		d.moot("the Raft is declared to have no snapshots", shorterAfterCompaction)
		return
	}
	leader, short := leaveBehind(d)
	if leader == raft.None {
		return
	}
	group := d.voters()
	if !d.Trace().paired || d.preVotes() { // the leader would not answer
		group = without(group, leader)
	}
	compacted := writeUntilCompacted(d, leader, without(group, short))
	if len(compacted) == 0 {
		return
	}
	end := d.Trace().Node(leader).led
	d.hold("appends", just(leader), d.voters(), fromLeader)
	askInVain(d, short, group, outdatedRequest(shorterAfterCompaction, func(t *trace, e *event) bool {
		return shorter(t, e) && slices.Contains(compacted, e.To) && e.node.end() == end
	}))
}

// writeUntilCompacted makes one write at a time, and returns the first of some nodes to compact after one.
func writeUntilCompacted(d *tester, leader raft.NodeID, ids []raft.NodeID) (compacted []raft.NodeID) {
	var watches []*compactionWatch
	for _, id := range ids {
		watches = append(watches, watchCompaction(d.driver, id))
	}
	poll := func(from mark) {
		sent := d.Trace().first(from, func(e *event) bool {
			return e.sentBy(leader, wire.Snapshot) && e.Index >= d.Trace().Node(leader).led.index
		})
		for _, w := range watches {
			if w.poll() || w.Node() == leader && sent != nil {
				compacted = append(compacted, w.Node())
			}
		}
	}
	workLimit := work(d.driver) + activityWork
	for i := 0; i < d.snapshotWrites() && len(compacted) == 0 && work(d.driver) < workLimit; i++ {
		from := d.Trace().mark()
		if d.finish(d.timeouts(2), d.put(leader)) == 0 {
			return nil
		}
		d.wait(d.heartbeats(2)) // for the followers to learn of the commit
		poll(from)
	}
	if len(compacted) == 0 {
		d.isolateAll() // a new leader would append an entry
		d.awaitSnapshotTimer()
		poll(0)
	}
	switch {
	case len(compacted) > 0:
	case d.Load.Writes > 0:
		d.cannot("neither the files nor the messages of a voter showed a compaction", shorterAfterCompaction)
	default:
		d.lacksSnapshot(shorterAfterCompaction)
	}
	return compacted
}

// askWithLongerLog lets a deposed leader campaign. It must then vote for a node with a shorter log.
func askWithLongerLog(d *tester) {
	v := diverge(d, d.settle(), 1, lengthen)
	if v == nil {
		return
	}
	group := without(d.voters(), v.leader)
	if d.preVotes() { // it campaigns only once it has stepped down, and a voter would be elected first
		d.pace(evenClock, v.old)
		d.await(d.Trace().mark(), d.timeouts(4), func(e *event) bool { return e.campaigns(v.old) })
	}
	askInVain(d, v.old, group, outdatedRequest(longerLog, longer))
	if d.allows(subject.FaultCrash) && !d.Over() && d.Group() == nil { // progress refers to the primary group
		down := with(without(group, v.old)[d.majority()-1:], v.leader)
		d.crash(down...)
		d.endFaults()
		d.CheckProgress()
		d.restart(down...)
	}
}

// askInVain connects a candidate with a group, and counts its requests.
func askInVain(d *tester, candidate raft.NodeID, group []raft.NodeID, classify classifier) {
	from := d.Trace().mark()
	d.favor(candidate)
	d.split(group)
	if d.preVotes() && d.Trace().paired { // a voter may ignore candidates until its own timer fires, and must not win then
		defer d.release(d.hold("pre-votes", d.voters(), without(group, candidate), kinds(wire.PreVoteReply)))
	}
	// Followers may ignore candidates until their leader has been silent for a timeout, by their slowed clocks.
	d.wait(d.timeouts(5))
	d.tally(from, classify)
	d.favor(raft.None)
}

// shorter reports whether a candidate's log is a proper prefix of the receiver's.
func shorter(t *trace, e *event) bool {
	return !upToDate(t, e) && (!e.Has.All(wire.HasLogTerm) || e.LogTerm == 0 || e.LogTerm == e.node.end().term)
}

// longer reports whether a candidate's log is longer than the receiver's, but ends in an earlier term.
func longer(_ *trace, e *event) bool {
	return e.Has.All(wire.HasIndex|wire.HasLogTerm) && e.Index > e.node.acked.index && e.LogTerm < e.node.acked.term
}

// outdatedRequest counts the requests that their receiver can refuse only because of the candidate's log.
func outdatedRequest(what string, outdated func(*trace, *event) bool) classifier {
	return func(t *trace, e *event) string {
		if e.Kind != wire.Vote && e.Kind != wire.PreVote || !t.handled(e) || !outdated(t, e) {
			return ""
		}
		// Some pre-votes carry the candidate's current term instead of the next one.
		free := e.Term > e.node.term || e.Term == e.node.term && (e.Kind == wire.PreVote || e.node.vote == raft.None)
		if free && (adopted(t, e) || t.lapsed(e)) {
			return what
		}
		return ""
	}
}
