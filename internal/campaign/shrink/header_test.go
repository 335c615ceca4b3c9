package shrink

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

func TestHeaderClaimsNoPassOfACheckThatNeedsPrograms(t *testing.T) {
	for _, property := range []string{script.Assertion, script.Workload} {
		m := Minimum{Scenario: &script.Scenario{Subject: "db"}, Result: scenarios.Result{Property: property}, Sound: true}
		require.NotContains(t, m.head(), "passes it")
	}
}
