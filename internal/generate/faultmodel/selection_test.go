package faultmodel

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject"
)

func FuzzCutSuffix(f *testing.F) {
	for _, name := range []string{"fuzz", "fuzz:only=pause, crash,pause", "fuzz:only=loss:skip=crash", ":skip="} {
		f.Add(name)
	}
	f.Fuzz(func(t *testing.T, name string) {
		base, selection, err := CutSuffix(name)
		if err != nil {
			return
		}
		sameBase, same, err := CutSuffix(base + selection.Suffix())
		require.NoError(t, err)
		require.Equal(t, base, sameBase)
		require.Equal(t, selection, same)
	})
}

func TestInvalidSelections(t *testing.T) {
	under := &subject.Subject{Name: "x", Lacks: []string{subject.Membership}}
	for suffix, want := range map[string]string{
		":only=partiton":         "did you mean partition?",
		":only=rot":              "did you mean corruption?",
		":skip=run":              "did you mean action?",
		":skip=crash,":           `unknown fault ""`,
		":only=crash:skip=crash": "both selected and skipped",
		":only=wipe":             "x lacks the feature membership",
		":only=lying-sync":       "no effect without crash",
	} {
		_, selection, err := CutSuffix(suffix)
		if err == nil {
			err = selection.Check(under)
		}
		require.ErrorContains(t, err, want)
	}
}
