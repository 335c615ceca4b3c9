package cmdline

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFormatAndParse(t *testing.T) {
	for line, c := range map[string]Command{
		"":                             {},
		"raftsim replay fuzz --seed 3": {Program: "raftsim", Verb: "replay", Scenario: "fuzz", Seeds: Seed(3)},
		"go run ./run run a.yaml --seed 1 --check-determinism": {
			Program: "go run ./run", Verb: "run", Scenario: "a.yaml", Seeds: Seed(1), Rest: "--check-determinism",
		},
		`'my sim' shrink --node 'a --seed 1' 'it'\''s --seed 2' --seed 3 --failure 'a b' --mutant m`: {
			Program: "'my sim'", Verb: "shrink", Subject: "--node 'a --seed 1'", Scenario: "it's --seed 2",
			Seeds: Seed(3), Failure: "a b", Rest: "--mutant m",
		},
		"not a command --seed": {Program: "not a command --seed"},
	} {
		require.Equal(t, line, c.String())
		require.Equal(t, c, Parse(line))
	}
}

func TestWith(t *testing.T) {
	c := Command{Verb: "fuzz"}.With("--first").With("--mutant", "my bug")
	require.Equal(t, "raftsim fuzz --first --mutant 'my bug'", c.String())
	require.Zero(t, Command{}.With("--first"))
}

func FuzzParse(f *testing.F) {
	f.Add("a.yaml", "x", "panic")
	f.Add("--seed", "--seed", `'\`)
	f.Add("a\xff b", "", "$(x)")
	f.Fuzz(func(t *testing.T, scenario, node, failure string) {
		Parse(scenario) // any text is accepted
		c := Command{
			Program: Quote("./" + node), Verb: "replay", Subject: "--node " + Quote(node), Scenario: scenario + "x",
			Seeds: Seed(7), Failure: failure,
		}.With("--mutant", node)
		require.Equal(t, c, Parse(c.String()))
	})
}
