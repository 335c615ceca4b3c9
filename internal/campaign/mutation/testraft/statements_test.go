package main_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/statements"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// `make statements` runs every bug with every shape.
func TestStatementsAboutBugs(t *testing.T) {
	t.Parallel()
	var names []string
	tests := map[string]string{}
	for _, e := range explanations {
		for _, shape := range statements.Shapes() {
			names, tests[e.bug+shape] = append(names, e.bug+shape), e.path()+shape
		}
	}
	if !*matrix {
		tier.Require(t, tier.CI)
		names = append(tier.Sample(t, names, 3), "no-backtracking:shape=target,replies-late")
	}
	file := unequalServer(t)
	subjects := map[string]scenarios.Options{}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			bug, _, _ := strings.Cut(name, ":")
			if subjects[bug].Subject == nil {
				subjects[bug] = withFlags(t, file, "-bug="+bug)
			}
			o := subjects[bug]
			f, err := scenarios.LoadFor(o.Subject, tests[name])
			if err != nil && name != bug {
				t.Log("the test does not take this shape:", err)
				return
			}
			require.NoError(t, err)
			report := statements.Verify(f, 1, o)
			t.Log(report.Account)
			for _, problem := range report.Problems {
				t.Error(problem)
			}
		})
	}
}
