package outage

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// Timing holds the settings that predict an election among some nodes.
type Timing struct {
	// Timeouts covers the ranges of all the nodes, and has their longest heartbeat interval.
	raftdef.Timeouts
	// Spread is the width of the narrowest range. Uneven is set if the nodes have different ranges.
	Spread time.Duration
	Uneven bool
	// Tick is the resolution of the timers, if it is known. Lease is 0 without lease reads.
	Tick, Lease time.Duration
	// Delay bounds a sync and one message.
	Delay time.Duration
	// Program is set if the nodes have timers, threads and connections of their own.
	Program bool
}

// Exchange bounds the time from a timeout to the winner's first append: a pre-vote, a vote and the append, and for a
// program the handshakes of TCP, TLS and an RPC protocol.
func (t *Timing) Exchange() time.Duration {
	if t.Program {
		return 12 * t.Delay
	}
	return 6 * t.Delay
}

// Round bounds one timeout and one election. Most Rafts take only the lower end of a range, and double it.
func (t *Timing) Round() time.Duration {
	return max(t.ElectionMax, 2*t.ElectionMin, t.ElectionMin+t.Lease) + t.Exchange()
}

// promptWin bounds the time from a campaign to its first append, for which a leader may await its heartbeat timer.
func (t *Timing) promptWin() time.Duration { return max(t.ElectionMin/2, t.Heartbeat*3/2) + 4*t.Delay }

// Test names a question that each [Trial] answers. Results files store the names.
type Test string

const (
	// Split asks whether an election was lost to simultaneous timeouts.
	Split Test = "split"
	// Slow and VerySlow ask whether a failover took more than [Test.Rounds].
	Slow     Test = "slow"
	VerySlow Test = "very-slow"
	// Late asks whether the winner of an election took far longer to lead than its messages did.
	Late Test = "late"
	// Needless asks whether a leader was deposed without any fault.
	Needless Test = "needless"
)

// Tests lists all tests.
func Tests() []Test { return []Test{Split, Slow, VerySlow, Late, Needless} }

// Rounds returns the length of a failover that fails the test, in units of [Timing.Round]. A follower that sleeps for
// a timeout and then checks for heartbeats needs up to two without any lost election.
func (t Test) Rounds() int {
	if t == VerySlow {
		return 4
	}
	return 2
}

// Kind returns the warning for a campaign that has failed the test too often.
func (t Test) Kind() *failure.Kind {
	switch t {
	case Split:
		return splitsFrequent
	case Late:
		return winnersLate
	case Needless:
		return leadersDeposed
	}
	return failoversSlow
}

var (
	splitsFrequent = failure.Define(failure.Kind{
		Check: script.Progress, Code: "split-votes-frequent", About: failure.Votes, Rule: failure.RuleRandomTimeouts,
		Detail: "{count} of {limit} elections{text} failed because nodes timed out together{other_text}",
	})
	failoversSlow = failure.Define(failure.Kind{
		Check: script.Progress, Code: "failovers-slow", About: failure.Votes,
		Detail: "{count} of {limit} failovers{text} took more than {name} times the longest election timeout{other_text}",
		Rule:   "in Raft, a connected majority usually replaces its leader within one election timeout (§5.2)",
	})
	winnersLate = failure.Define(failure.Kind{
		Check: script.Progress, Code: "winners-lead-late", About: failure.Votes,
		Detail: "{count} of {limit} winners{text} began to lead more than half an election timeout after they campaigned",
		Rule: "in Raft, a candidate asks for votes in parallel, and sends heartbeats as soon as a majority has granted " +
			"them (§5.2)",
	})
	leadersDeposed = failure.Define(failure.Kind{
		Check: script.Progress, Code: "healthy-leaders-deposed", About: failure.Votes,
		Detail: "{count} of {limit} leaders{text} lost their role while their quorum was free of faults",
		Rule:   "in Raft, a leader that reaches a majority keeps its role, because its heartbeats prevent elections (§5.2)",
	})
)

// Chances are in parts per million.
const (
	// Certain is the chance 1.
	Certain = 1_000_000
	// pollingSplit allows for programs that start together and poll their deadlines, so that a range has only three
	// effective values.
	pollingSplit = 400_000
	// leastLoss and leastProgramLoss allow for elections that leases, priorities or backoff delay.
	leastLoss, leastProgramLoss = 100_000, 250_000
	// lateChance allows for a request that is repeated because a voter still honored its leader's lease.
	lateChance = 250_000
	// needlessChance allows for the aftermath of a fault that outlasts its estimate. Raft itself needs none.
	needlessChance = 1000
)

// Trial is one election, failover or leadership.
type Trial struct {
	Test Test
	// Chance is an upper bound for the chance that a correct Raft fails the trial.
	Chance int64
	Failed bool
	// Outage is nil for a leadership that has not failed.
	Outage *Outage
}

// Trials returns the trials of a run. It leaves out those that a correct Raft would often fail, which would only hide
// the others.
func (r *Report) Trials() (all []Trial) {
	add := func(t Trial) {
		if t.Chance <= Certain*2/3 {
			all = append(all, t)
		}
	}
	kept := r.Leaders
	for i := range r.Outages {
		switch o := &r.Outages[i]; {
		case !o.Settled:
		case o.Cause == Deposed:
			add(Trial{Needless, needlessChance, true, o})
			kept--
		case o.Successor.Term > o.Former.Term || o.Length >= o.Timing.ElectionMin: // or else no timer was due
			for _, e := range o.decided() {
				add(Trial{Split, o.splitChance(), o.tied(e), o})
			}
			if took, won := o.timeToWin(); won {
				add(Trial{Late, lateChance, took > o.Timing.promptWin(), o})
			}
			loss := o.lossChance()
			add(Trial{Slow, loss, o.exceeds(Slow), o})
			add(Trial{VerySlow, loss * loss / Certain, o.exceeds(VerySlow), o})
		}
	}
	for range kept {
		add(Trial{Test: Needless, Chance: needlessChance})
	}
	return all
}

func (o *Outage) exceeds(t Test) bool { return o.Length > time.Duration(t.Rounds())*o.Timing.Round() }

// tieChance bounds the chance that the first two of n uniform timeouts are within a time of each other, which is
// 1-(1-within/spread)^n (dissertation §9.2).
func (o *Outage) tieChance(within time.Duration) int64 {
	covered, spread := int64(len(o.Nodes))*within.Microseconds(), o.Timing.Spread.Microseconds()
	if covered >= spread {
		return Certain
	}
	return covered * Certain / spread
}

// splitChance is twice the predicted chance, so that only a far worse subject gets a warning. With a spare voter, at
// most half of the ties split the vote.
func (o *Outage) splitChance() int64 {
	t := &o.Timing
	within := 2 * t.Delay
	if o.Spare {
		within = t.Delay
	}
	chance := o.tieChance(max(within, t.Tick/2)) // the nodes of a run may happen to tick together
	if t.Program {
		return max(chance, pollingSplit)
	}
	return chance
}

// lossChance bounds the chance that one round elects no leader: the vote splits, or the first candidate cannot win.
func (o *Outage) lossChance() int64 {
	t := &o.Timing
	if t.Uneven && len(o.Behind) > 0 { // that node may always be the first
		return Certain
	}
	least := int64(leastLoss)
	if t.Program {
		least = leastProgramLoss
	}
	behind := int64(len(o.Behind)) * Certain / int64(len(o.Nodes))
	return min(max(o.tieChance(t.Exchange()/4)+behind, least), Certain)
}

// Severity ranks the outages of failed trials, in thousandths of a round.
func (o *Outage) Severity() int64 { return int64(o.Length * 1000 / max(o.Timing.Round(), 1)) }

// Circumstance is a phrase that selects some trials, or "" for all. Results files store it.
type Circumstance string

// Circumstances is the number of values that [Report.CircumstancesOf] uses.
const Circumstances = 7

// CircumstancesOf returns the groups in which a trial counts. A bug that needs one option or one kind of fault would
// vanish among all trials.
func (r *Report) CircumstancesOf(t Trial) []Circumstance {
	all := []Circumstance{"", "without pre_vote"}
	if r.PreVote {
		all[1] = "with pre_vote"
	}
	if r.CheckQuorum {
		all = append(all, "with check_quorum")
	}
	if t.Test == Needless {
		return all
	}
	if !t.Outage.Spare {
		all = append(all, "in a bare majority")
	}
	if t.Outage.Cause == Crashed {
		return append(all, "after a crash")
	}
	return append(all, "with an unreachable leader")
}
