package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestTwoHandlersThatPanicInOneAccessorAreTwoBugs(t *testing.T) {
	through := func(callers ...string) Symptom {
		stack := "goroutine 7 [running]:\n"
		for _, function := range append([]string{"raft.entryAt", "raft.termAt"}, callers...) {
			stack += function + "(0x1)\n\traft.go:1 +0x1\n"
		}
		return SymptomOf(&scenarios.Result{
			Verdict: scenarios.Violation, Property: failure.Panic.Check, Code: failure.Panic.Code, Stack: stack,
		})
	}
	appends, installs := through("raft.Append", "reflect.Value.call"), through("raft.Install", "reflect.Value.call")
	require.NotEqual(t, appends.Cause(), installs.Cause())
	require.Equal(t, appends.ExactCause(), installs.ExactCause(), "saved failures have no handler")
	require.Equal(t, through("raft.send", "raft.Start").Cause(), through("raft.send", "raft.ticker").Cause())
}
