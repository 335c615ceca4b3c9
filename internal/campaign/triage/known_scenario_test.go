package triage

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEntryAcceptsEveryPrintedName(t *testing.T) {
	const trial = "interrupt/repair/end/crash-target"
	for _, test := range []struct {
		scenario, path string
		names, others  []string
	}{
		{
			"interrupt-repair", trial + ":shape=syncs-slowly:knobs=batch=1",
			[]string{trial, "interrupt/repair", "interrupted repair", "interrupt/repair:shape=syncs-slowly", "shapes"},
			[]string{"interrupt", "interrupt/rep", "interrupt/repair/end/crash-all", trial + ":knobs=batch=2"},
		},
		{"rule-leases", "rules/leases", []string{"leases"}, []string{"rules", "shapes", "rules/leases:skip=crash"}},
		{
			"fuzz", "fuzz:skip=crash,pause", []string{"fuzz-7", "seed-7:fuzz", "fuzz:skip=crash"},
			[]string{"fuzz-8", "seed-8:fuzz"},
		},
		{
			"mine", "scenarios/d/x.yaml@cluster.nodes=3", []string{"d/x", "./scenarios/d/x.yaml"},
			[]string{"x.yaml", "mine-7", "d/x@cluster.nodes=5", "fuzz-around:d/x"},
		},
		{
			"mine", "x.yaml", []string{"mine (x.yaml)", filepath.Join(t.TempDir(), "x.yaml")},
			[]string{"mine (y.yaml)", "d/x.yaml"},
		},
	} {
		s := Symptom{Scenario: test.scenario, Path: test.path, Seed: 7}
		for _, name := range slices.Concat(test.names, test.others, []string{test.scenario, test.path}) {
			known := &Known{Entries: []*Entry{{Cause: Cause{Scenario: name}}}}
			require.Equal(t, !slices.Contains(test.others, name), known.Match(s) != nil, "%s for %s", name, test.path)
		}
	}
}
