package retest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
)

func TestPromiseNeedsItsOwnPart(t *testing.T) {
	const timer, preVote = "promises/election-late", "promises/campaign-without-pre-votes"
	for _, c := range []struct {
		id             string
		shown          capability.Capability
		lacks          string
		waived, counts bool
	}{
		{timer, capability.Indexes, capability.PromisePreVote, true, true},
		{preVote, capability.Indexes, capability.PromisePreVote, false, false},
		{timer, capability.Indexes, capability.PromiseTimers, true, false},
		{timer, capability.Wire, "promises", false, true},
		{timer, capability.Wire, "promises", true, false},
		{timer, capability.Wire, capability.PromiseTimers, true, false},
		{preVote, capability.Wire, "promises", false, false},
		{timer, 0, "other", false, false},
		{"malformed-observation", capability.Indexes, "other", false, true},
		{"malformed-observation", capability.Wire, "other", false, false},
	} {
		r := passed()
		r.Shown, r.Obligations = c.shown, gaps(obligation.Part, c.lacks)
		r.Obligations[0].Waived = c.waived
		require.Equal(t, c.counts, savedFailure(t, c.id, failover).unchecked(&r, false) == "", "%+v", c)
	}
}
