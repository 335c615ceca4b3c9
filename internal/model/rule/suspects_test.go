package rule

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyEvidenceRulesOutASuspect(t *testing.T) {
	e := Evidence{EndedInTrial: true, Required: []Requirement{
		{What: "futile", Futile: true}, {What: "moot", Moot: true}, {What: "later", Skipped: true},
		{What: "no trial"}, {What: "tried", Tried: true, Skipped: true},
		{What: "arose", Arose: true, Skipped: true}, {What: "counted", Skipped: true},
	}}
	e.Saw("counted", 1)
	require.Equal(t, []string{"no trial", "tried", "arose", "counted"}, e.Suspects())
	e.EndedInTrial = false
	require.Contains(t, e.Suspects(), "later")
}
