package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

func crashPoints(t *testing.T, file string, flags ...string) scenarios.Result {
	under, err := server.Open(file, flags...)
	require.NoError(t, err)
	f, err := scenarios.Load("rules/" + rule.CrashRecovery)
	require.NoError(t, err)
	return f.Run(1, scenarios.Options{Subject: under})
}

func TestCrashPointsPassACorrectJournal(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	r := crashPoints(t, buildServer(t), "-storage=term-pointer")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, rule.Held, r.Rules[0].Outcome(), r.Rules[0].String())
}

func TestCrashPointsNameTheWindowOfABug(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	for bug, want := range map[string]string{
		"term-in-place":                 `between truncating \S+/term.json to 0 B and writing \S+/term.json`,
		"torn-record-fatal":             `no-panic: .* writing \S+/journal, which tore that write`,
		"torn-record-kept":              `without that entry; .* writing \S+/journal, which tore that write`,
		"term-pointer,pointer-one-sync": `no-panic: .*writing \S+/term.json .*although later writes arrived`,
		"correct -bug=no-file-sync":     `kept a rename over \S+ but .*auto_da_alloc`,
		"journal-first":                 `between renaming \S+/journal.tmp to \S+/journal and creating \S+/snapshot.json.tmp`,
	} {
		t.Run(bug, func(t *testing.T) {
			r := crashPoints(t, file, strings.Fields("-storage="+bug)...)
			require.Equal(t, scenarios.Violation, r.Verdict)
			require.Regexp(t, want, r.Line())
		})
	}
}
