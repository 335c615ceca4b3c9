package explain

import (
	"slices"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
)

// killedOnly repeats the run with crashes that keep unsynced changes, and says whether it still fails.
func (p *Replay) killedOnly() string {
	if p.killed != "" {
		return p.killed
	}
	sc := *p.scenario
	sc.Timeline = slices.Clone(sc.Timeline)
	for i := range sc.Timeline {
		if d, ok := sc.Timeline[i].Action.(script.SetDisk); ok && d.Unsynced != script.FateDrawn {
			d.Unsynced = script.FateKept
			sc.Timeline[i].Action = d
		}
	}
	// The entry goes last, because the position of an entry names its random draws.
	sc.Timeline = append(sc.Timeline, script.Entry{
		Trigger: script.Trigger{Kind: script.At}, On: script.Selector{Kind: script.SelAll},
		Action: script.SetDisk{Unsynced: script.FateKept},
	})
	again := verdict.Scenario(p.result.File, &sc, p.result.Seed, p.o, nil)
	p.killed = "if the processes are only killed, so that no write is lost, this seed " +
		compareOutcome(p.result, again.Finding)
	return p.killed
}

// compareOutcome describes the finding of a run without lost changes, or nil, in relation to the original failure.
func compareOutcome(original *verdict.Result, f *observe.Finding) string {
	was, _ := original.Violation()
	switch {
	case f == nil:
		return "does not fail: the lost changes are the cause, or have changed the timing"
	case f.Kind != observe.Violated:
		return "reaches no verdict: " + f.Detail
	case f.Property != was:
		return "fails " + f.Property + " instead"
	case original.Finding != nil && f.Code != original.Finding.Code:
		return "fails " + was + " in another way: " + f.Code
	}
	return "still fails " + was + ": the lost changes are not the cause"
}

const staleReadAdvice = "only reads are wrong. If this server may answer reads from its local state, set " +
	"`reads: leader` (fresh only at the leader) or `reads: stale` under `client` in the server file"

// onlyReadsFail reports whether the history is linearizable without its reads.
func (p *Replay) onlyReadsFail() bool {
	var writes checker.History
	for _, o := range p.result.History.Operations() {
		if o.Op == kv.Get {
			continue
		}
		handle := writes.Call(o.Client, &kv.Request{Op: o.Op, Key: o.Key, Value: o.Value, Expect: o.Expect}, o.Call)
		switch {
		case o.Unknown:
			writes.Lost(handle)
		case o.Untold:
			writes.Refused(handle, o.Return)
		default:
			writes.Return(handle, o.Result, o.Return)
		}
	}
	return checker.Linearizable(&writes, p.o.HistoryBudget).Verdict == checker.VerdictLinearizable
}
