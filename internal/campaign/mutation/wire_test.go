package mutation

import (
	"flag"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/wiretrial"
	"raftsim/internal/util/tier"
)

var wireRuns = flag.Int("wire-runs", 0, "generated scenarios per safety mutant under the wire checks alone")

var wireClients = flag.Bool("wire-clients", false, "with -wire-runs, add the rules, the audit and the client history")

// wireSeeds is the number of seeds of each built-in scenario.
const wireSeeds = 3

// TestWireChecksAlone measures which safety mutants the wire checks catch. Without -wire-runs, it requires them to
// catch one wrong quorum.
func TestWireChecksAlone(t *testing.T) {
	if *wireRuns == 0 {
		tier.Require(t, tier.CI)
	}
	c, err := Open(".")
	require.NoError(t, err)
	c.program = "./internal/selftest/wiretrial/cmd"
	all, err := c.Shipped()
	require.NoError(t, err)
	if *wireRuns == 0 {
		all = []*Mutant{shipped(t, "quorum-third")}
	}
	builtIn, err := wiretrial.BuiltIn()
	require.NoError(t, err)
	caught, total := 0, 0
	for _, m := range all {
		if m.Property != script.Linearizability && !slices.Contains(checker.Properties(), m.Property) {
			continue
		}
		t.Run(m.Name, func(t *testing.T) {
			program, err := c.Build(t.Context(), m)
			require.NoError(t, err)
			run := func(runs int, flags ...string) ([]byte, error) {
				flags = append(flags, "-complete", "-runs", strconv.Itoa(runs),
					"-clients="+strconv.FormatBool(*wireClients))
				return exec.CommandContext(t.Context(), program, flags...).Output()
			}
			var out []byte
			if *wireClients {
				out, err = run(wireSeeds*len(wiretrial.Rules()), "-rules")
			}
			if err == nil {
				out, err = run(wireSeeds*len(builtIn), "-built-in")
			}
			if err == nil {
				out, err = run(*wireRuns)
			}
			total++
			if strings.HasPrefix(string(out), "seed ") {
				caught++
			} else {
				require.NoError(t, err)
			}
			t.Logf("meant for %s: %s", m.Property, out)
		})
	}
	t.Logf("caught %d of %d", caught, total)
	require.NotZero(t, caught)
}
