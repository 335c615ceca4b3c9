package mutation_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/util/tier"
)

// explainedByDefault are the mutants that every sample includes. They cover elections, replication,
// commits, durability, sessions, membership and reads.
var explainedByDefault = []string{
	canary, "vote-without-log-check", "prev-term-unchecked", "figure-8", "ack-before-fsync", "vote-not-restored",
	"session-not-deduplicated", "change-before-term-entry", "read-unconfirmed", "lease-promise-forgotten",
}

// sampledMutants returns the mutants whose explanations are tested without -every.
func sampledMutants(t *testing.T, c *mutation.Checkout) []string {
	all, err := c.Shipped()
	require.NoError(t, err)
	return append(tier.Sample(t, namesOf(all), 2), explainedByDefault...)
}

func namesOf(mutants []*mutation.Mutant) (names []string) {
	for _, m := range mutants {
		names = append(names, m.Name)
	}
	return names
}

// requireTier skips a test that builds a mutant, unless its tier or -every is selected.
func requireTier(t *testing.T, needed tier.Tier) {
	t.Helper()
	if *every {
		needed = tier.Default
	}
	tier.Require(t, needed)
}

// The explanation of what a mutant did wrong has the event at which it went wrong: the first after which the shipped core, given the same run, is
// another, or has sent something else.
func TestExplanationsHaveWhatWentWrong(t *testing.T) {
	requireTier(t, tier.CI)
	c := open(t)
	all, err := c.Shipped()
	require.NoError(t, err)
	for _, name := range explainedByDefault {
		_, err := c.Find(name)
		require.NoError(t, err)
	}
	sample := sampledMutants(t, c)
	shipped := filepath.Join(t.TempDir(), "raftsim")
	build := exec.CommandContext(t.Context(), "go", "build", "-pgo=off", "-o", shipped, "./cmd/raftsim")
	build.Dir = c.Root
	require.NoError(t, build.Run())
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			t.Parallel()
			if !*every && !slices.Contains(sample, m.Name) {
				t.Skip("runs with -every")
			}
			broken, err := c.Build(t.Context(), m)
			require.NoError(t, err)
			catch := catchOf(t, c, m, broken)

			replay := func(raftsim string, more ...string) string {
				args := append([]string{"replay", catch.File, "--seed", strconv.FormatUint(catch.Seed, 10)}, more...)
				play := exec.CommandContext(t.Context(), raftsim, args...)
				play.Env = append(os.Environ(), mutation.SoundVariable+"="+shipped)
				out, err := play.Output()
				if failed := (*exec.ExitError)(nil); !errors.As(err, &failed) {
					require.NoError(t, err)
				}
				return print.ReplaceAllString(string(out), "") // which differs as soon as a file is longer, and shows nobody why
			}
			text := replay(broken)
			m := parts.FindStringSubmatch(text)
			require.NotNil(t, m, "the explanation does not say where the shipped core goes another way:\n%s", text)
			event, err := strconv.ParseUint(m[1], 10, 64)
			require.NoError(t, err)
			// Before it nothing can be seen to differ, and by the end something can.
			same := func(event string) bool { return replay(broken, "--event", event) == replay(shipped, "--event", event) }
			require.True(t, event == 1 || same(strconv.FormatUint(event-1, 10)), "the two cores part before event %d:\n%s", event, text)
			differs := func(explanation string) bool {
				steps := ends.FindAllStringSubmatch(explanation, -1)
				return !same(steps[len(steps)-1][1])
			}
			if !strings.Contains(m[0], "different files on disk") { // --event prints no files
				// Only the details have a step for the end of a stall.
				require.True(t, differs(text) || differs(replay(broken, "--details")), text)
			}
			t.Logf("%s: %s", catch.Detail, m[0])
		})
	}
}

var (
	parts = regexp.MustCompile(`(?m)^ +[\d.]+s  #(\d+) .* without the bug, .*$`)
	print = regexp.MustCompile(`, fingerprint [0-9a-f]+`)
	ends  = regexp.MustCompile(`(?m)^ +[\d.]+s  #(\d+) `)
)
