package rules

import (
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests that a candidate follows the winner of its own term, which no higher term forces it to do.

var candidateIgnoresWinner = failure.Define(failure.Kind{
	Check: script.Progress, Code: "candidate-ignores-winner", About: failure.Votes, Rule: failure.RuleResetTimer,
	Detail: "{node} lost the election of term {term}, and started another while the heartbeats of {peer}, the winner, " +
		"were arriving; candidates did so {count} times",
	Summary: "{node} does not become a follower of {peer}, which has won its term {term} (paper §5.2)",
})

// defeatCandidate lets one of two candidates win, and watches the other without any fault. Without PreVote, a campaign
// of the loser deposes the winner, so each repetition takes another contest.
func defeatCandidate(d *situation.Tester) {
	for ignored := 0; ignored < trace.Repetitions; {
		won, loser := winContest(d)
		if won == nil {
			return
		}
		d.EndFaults()
		campaigns := needlessRounds(d, won, loser)
		if campaigns == 0 {
			return
		}
		ignored += campaigns
		if ignored >= trace.Repetitions {
			d.Fail(candidateIgnoresWinner, failure.Fields{
				Node: loser, Peer: won.From, Term: raftdef.Term(won.Term), Count: uint64(ignored),
			})
		}
	}
}

// needlessRounds returns how often a loser campaigns while it hears from the winner. If it stays quiet instead, that
// counts as the situation.
func needlessRounds(d *situation.Tester, won *trace.Event, loser raftdef.NodeID) (rounds int) {
	from := d.Trace().Mark()
	for ; rounds < trace.Repetitions; rounds++ {
		// A pre-vote may belong to the previous round, or have waited for a connection.
		fresh := d.World().Now() + d.Cluster().ElectionTimeout.Min/2
		campaign := d.Await(d.Trace().Mark(), d.Timeouts(2), func(e *trace.Event) bool {
			return e.SentBy(loser, wire.Vote) && e.Term > won.Term || e.SentBy(loser, wire.PreVote) && e.At > fresh
		})
		heard := d.Trace().Since(from, func(e *trace.Event) bool {
			return e.Deposes(loser, won.Term-1) && e.Term == won.Term && d.Trace().Handled(e)
		})
		// A later term would have made a follower of the loser anyway.
		hears := hearsLeader(heard, d.World().Now(), d.Heartbeats(1)) && heard[len(heard)-1].Node.Term == won.Term
		if campaign == nil && rounds == 0 {
			d.SawTested(defeatedCandidate, hears)
		}
		if campaign == nil || !hears {
			break
		}
		if campaign.Kind == wire.Vote {
			return rounds + 1
		}
	}
	return rounds
}

// winContest has two nodes campaign in one term. It returns the winner's first message, or nil, and the loser.
func winContest(d *situation.Tester) (won *trace.Event, loser raftdef.NodeID) {
	old := d.Settle()
	v := contest{}.open(d, old)
	if v == nil {
		return nil, raftdef.None
	}
	v.Depose(d, old)
	return v.Win(d, v.Candidates[0], nodeset.Without(d.Voters(), v.Candidates...)), v.Candidates[1]
}

// hearsLeader reports whether a leader's messages have arrived repeatedly, the last within an interval before a time.
func hearsLeader(heard []*trace.Event, at, interval time.Duration) bool {
	return len(heard) > 1 && at-heard[len(heard)-1].At <= interval
}
