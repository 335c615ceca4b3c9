package rule_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
)

func TestOtherKnobsDoNotExcuseTheDefaults(t *testing.T) {
	missed := rule.Requirement{What: "batch(es)", Reason: "it did not arise"}
	moot := rule.Requirement{What: missed.What, Reason: "appends have one entry", Moot: true, Varied: true}
	missing := func(runs ...rule.Requirement) int {
		var sum rule.Evidence
		for _, r := range runs {
			sum.Add(&rule.Evidence{Required: []rule.Requirement{r}})
		}
		return len(sum.Missing())
	}
	require.Equal(t, 1, missing(missed, moot))
	require.Equal(t, 1, missing(moot, missed))
	require.Zero(t, missing(moot))
	moot.Varied = false
	require.Zero(t, missing(missed, moot))
}
