package lab

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestOrdinaryStallsGetAFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const deposed = "!ok || rf.currentTerm != args.Term {"
	locksTwice := writeCoded(t, deposed, deposed+"\nif ok { rf.GetState() }")
	require.Regexp(t, `(?s)in the start-up check: n\d is blocked.* --failure no-panic/call-blocked`,
		raftsim(t, 1, locksTwice, "run cases/election --seed 1"))

	retries := writeCoded(t, "reply.ConflictIndex))", "reply.ConflictIndex+1))\nrf.replicate(p)")
	require.Regexp(t, `(?s)the repeated message is AppendEntries.*progress/message-storm`,
		raftsim(t, 1, retries, "run rules/previous-entry --seed 1"))
}
