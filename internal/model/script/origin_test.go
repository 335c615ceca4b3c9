package script

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGenerator(t *testing.T) {
	const election = "\nabout: The nodes start without faults, and elect a leader that stays."
	for header, want := range map[string]string{
		"name: mine":                        "",
		"name: fuzz-1":                      "",
		"name: fuzz-1\nabout: My own test.": "",
		"name: case-election":               "",
		"name: mine" + election:             "",
		"name: mine\nabout: Generated from the seed in its name.": "",

		"name: mine\norigin: issue-123":        "",
		"name: mine\norigin: fuzz-night":       "",
		"name: mine\norigin: rules/mine":       "",
		"name: mine\norigin: cases/mine":       "",
		"name: mine\norigin: interrupt/join":   "interrupt/join",
		"name: mine\norigin: fuzz":             "fuzz",
		"name: fuzz-1\norigin: cases/election": "cases/election",

		"name: fuzz-1\nabout: Generated from the seed in its name.":   "fuzz",
		"name: fuzz-aimed-2\nabout: Drawn from the seed of its name.": "fuzz-aimed",
		"name: fuzz-timeouts-3\nabout: Generated from a fuzz input.":  "fuzz-timeouts",
		"name: fuzz-around-4\nabout: A variation of mine.":            "fuzz-around",
		"name: guided-5\nabout: Mutated from fuzz-1.":                 "guided",
		"name: case-election" + election:                              "cases/election",
	} {
		s, err := Read("x.yaml", []byte(header+"\nduration: 1s\n"))
		require.NoError(t, err, header)
		require.Equal(t, want, s.Generator(), header)
		again, err := Read("x.yaml", Format(s))
		require.NoError(t, err, header)
		require.Equal(t, want, again.Generator(), header)
	}
}

func TestInvalidOrigin(t *testing.T) {
	for _, origin := range []string{"true", "7", "My Tool", "a/b/c", `""`, "[fuzz]"} {
		_, err := Read("x.yaml", []byte("name: x\nduration: 1s\norigin: "+origin+"\n"))
		require.ErrorContains(t, err, "x.yaml:3:9: ", origin)
		require.ErrorContains(t, err, "generator like fuzz", origin)
	}
}
