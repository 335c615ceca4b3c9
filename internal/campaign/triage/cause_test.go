package triage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestNumberedCommandsHaveDifferentCauses(t *testing.T) {
	symptom := func(command string) Symptom {
		return Symptom{
			Verdict: scenarios.Violation, Check: "workload", Code: "command-failed", Fields: failure.Fields{Reason: command},
		}
	}
	first, second := symptom("serial_driver_1.sh"), symptom("serial_driver_2.sh")
	require.NotEqual(t, first.Cause(), second.Cause())
	known := parse(t, first.Cause().Entry())
	require.NotNil(t, known.Match(first))
	require.Nil(t, known.Match(second))
}

func TestKnownChecksMatchInAnyOrder(t *testing.T) {
	known := parse(t, `- {check: unchecked, code: cannot-check, reason: "counts, members", verdict: inconclusive}`)
	symptom := func(checks string) Symptom {
		fields := failure.Fields{Reason: checks}
		return Symptom{Verdict: scenarios.Inconclusive, Check: "unchecked", Code: "cannot-check", Fields: fields}
	}
	require.NotNil(t, known.Match(symptom("members, counts")))
	require.Nil(t, known.Match(symptom("members, counts, timing")))
}
