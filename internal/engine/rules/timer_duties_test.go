package rules

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/situation"
	"raftsim/internal/wire"
)

func TestEveryMessageHasATimerDuty(t *testing.T) {
	for kind := wire.Kind(1); kind < wire.Kinds; kind++ {
		covers := func(row timerRow) bool { return slices.Contains(row.kinds, kind) }
		require.True(t, slices.ContainsFunc(timerDuties(), covers), kind)
	}
}

func TestTimerDutiesAreTestedAndDocumented(t *testing.T) {
	manual, err := os.ReadFile("../../../docs/reference/rules.md")
	require.NoError(t, err)
	for _, row := range timerDuties() {
		test, breach := "none", "none"
		for _, r := range situation.Definitions() {
			if slices.Contains(r.Situations, row.situation) {
				test, breach = r.Name, "a warning"
			}
		}
		if row.broken != nil {
			breach = "`" + row.broken.Code + "`"
		}
		require.Equal(t, row.duty == mayPostpone, test == "none", row.message)
		require.Contains(t, string(manual), fmt.Sprintf("| %s | %s | %s | %s |", row.message, row.duty, test, breach))
	}
}
