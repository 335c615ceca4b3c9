package mutation_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/statements"
	"raftsim/internal/campaign/mutation/switched"
	"raftsim/internal/util/tier"
)

// `make statements` runs every mutant with every shape.
func TestStatementsAboutMutants(t *testing.T) {
	requireTier(t, tier.CI)
	t.Parallel()
	command, err := switchedCommand()
	require.NoError(t, err)
	var names []string
	runs := map[string]string{}
	for _, row := range storedCatches(t) {
		for _, shape := range statements.Shapes() {
			names, runs[row[0]+shape] = append(names, row[0]+shape), row[2]+" "+row[1]+shape
		}
	}
	if !*every {
		names = append(tier.Sample(t, names, 12), explainedByDefault...)
	}
	for _, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			mutant, _, shaped := strings.Cut(name, ":")
			verify := exec.CommandContext(t.Context(), command)
			verify.Env = append(os.Environ(), switched.Variable+"="+mutant, statements.Variable+"="+runs[name])
			out, err := verify.CombinedOutput()
			require.NoError(t, err, "%s", out)
			var report statements.Report
			require.NoError(t, json.Unmarshal(out, &report), "%s", out)
			t.Log(report.Account)
			require.True(t, shaped || report.Account != "", "the stored run does not fail; run make catches")
			for _, problem := range report.Problems {
				t.Error(problem)
			}
		})
	}
}
