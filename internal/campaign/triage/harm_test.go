package triage_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/outage"
	"raftsim/internal/util/cmdline"
	"raftsim/raft/raftdef"
)

func TestOutagesAreComparedWithTheirPrediction(t *testing.T) {
	const ms = time.Millisecond
	rival := func(o *outage.Outage, after time.Duration) {
		o.AddCampaign(outage.Campaign{Node: 3, At: 200*ms + after}, raftdef.Candidate, 2)
		o.AddCampaign(outage.Campaign{Node: 2, At: 400 * ms}, raftdef.Candidate, 3)
		o.Successor.Term, o.Length = 3, 410*ms
	}
	for _, c := range []struct {
		name, code string
		change     func(*outage.Outage)
	}{
		{"prompt", "", func(*outage.Outage) {}},
		{"ties", "split-votes-frequent", func(o *outage.Outage) { rival(o, ms) }},
		{"an ignored request", "", func(o *outage.Outage) { rival(o, 20*ms) }},
		{"ties in a narrow range", "", func(o *outage.Outage) { rival(o, ms); o.Timing.Spread = 40 * ms }},
		{"ties after a fault", "", func(o *outage.Outage) { rival(o, ms); o.Settled = false }},
		{"a late winner", "winners-lead-late", func(o *outage.Outage) { o.Length = 350 * ms }},
		{"a winner that awaits its heartbeat", "", func(o *outage.Outage) { o.Length = 260 * ms }},
	} {
		o := outage.Outage{
			Length: 210 * ms, Cause: outage.Crashed, Nodes: []raftdef.NodeID{2, 3}, Settled: true,
			Former: outage.Leader{Node: 1, Term: 1}, Successor: outage.Leader{Node: 2, Term: 2},
			Timing: outage.Timing{Spread: 150 * ms, Delay: 5 * ms},
		}
		o.Timing.Timeouts = raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms}
		o.AddCampaign(outage.Campaign{Node: 2, At: 200 * ms}, raftdef.Candidate, 2)
		c.change(&o)
		var h triage.Harm
		report := outage.Report{Outages: slices.Repeat([]outage.Outage{o}, 24)}
		h.AddTrials(&report, func() cmdline.Command { return cmdline.Command{} })
		codes := ""
		for _, rate := range h.Excessive() {
			codes += rate.Test.Kind().Code
		}
		require.Equal(t, c.code, codes, c.name)
	}
}

// The limit is 1 in 35,000. Of 100 fair coins, 70 or more show heads once in 25,000 tries, and 71 once in 62,000.
func TestWarningNeedsTheStatedChance(t *testing.T) {
	for failed, warnings := range map[uint64]int{0: 0, 50: 0, 70: 0, 71: 1, 100: 1} {
		rate := triage.Rate{Test: outage.Split, Trials: 100, Failed: failed, Allowed: 50 * outage.Certain}
		require.Len(t, (&triage.Harm{Rates: []triage.Rate{rate}}).Excessive(), warnings, failed)
	}
}

// All of 15 fair coins show heads once in 32,768 tries, which is more often than the limit.
func TestTooFewTrialsCannotWarn(t *testing.T) {
	for trials, enough := range map[uint64]bool{0: false, 15: false, 16: true} {
		half := int64(trials) * outage.Certain / 2
		h := triage.Harm{Rates: []triage.Rate{{Test: outage.Slow, Trials: trials, Allowed: half}}}
		require.Equal(t, enough, h.CanWarn(outage.Slow), trials)
		require.False(t, h.CanWarn(outage.Split))
	}
}
