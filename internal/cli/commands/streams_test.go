package commands

import (
	"bytes"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

// What comes from elsewhere has no colour, not even one that this program uses, and nothing else that a terminal obeys.
func TestOnlyOwnColoursReachATerminal(t *testing.T) {
	const evil = "a\x1b[31m\u009b2Jb"
	const text = `a\x1b[31m\u009b2Jb`
	var out, err bytes.Buffer
	s := colored(&out, &err)
	s.Printf("%s %s %s\n", evil, s.Paint(console.Magenta, evil), evil)
	require.Equal(t, text+" \x1b[35m"+text+"\x1b[0m "+text+"\n", out.String())
	out.Reset()
	require.NoError(t, s.PrintJSON(evil))
	require.Equal(t, `"a\u001b[31m\u009b2Jb"`+"\n", out.String())

	inFolder(t, map[string]string{evil + ".jsonl": `{"scenario":"` + evil + `","verdict":"` + evil + `"}`, evil + ".yaml": "name: " + evil})
	for _, args := range [][]string{{"merge", evil + ".jsonl"}, {"run", evil + ".yaml"}, {"replay", evil}, {"check", evil + ".jsonl"}, {evil}, {"run", "--" + evil}} {
		out.Reset()
		err.Reset()
		Execute(t.Context(), args, s)
		said := out.String() + err.String()
		require.Contains(t, said, `\x1b[31m`, args)
		for _, own := range []string{console.Red, console.Green, console.Yellow, console.Magenta, "\x1b[0m"} {
			said = strings.ReplaceAll(strings.ReplaceAll(said, "a"+own, "a!\x1b"), own, "")
		}
		require.NotContains(t, said, "\x1b", args)
		require.NotContains(t, said, "\u009b", args)
	}
}

// A verdict is coloured where colour is wanted, as is the property that broke, and nothing else is.
func TestColour(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	for seed, wants := range map[string][]string{
		"1": {"\x1b[32mpass\x1b[0m\n", "\x1b[32mPASS"},
		"3": {"\x1b[31mviolation\x1b[0m\n", "\x1b[31mFAIL\x1b[0m: ", "\x1b[31mimpatient.yaml:7: expected"},
	} {
		var out, err bytes.Buffer
		Execute(t.Context(), []string{"replay", "--details", "impatient.yaml", "--seed", seed}, colored(&out, &err))
		for _, want := range wants {
			require.Contains(t, out.String(), want)
		}
		require.Equal(t, 2*len(wants), strings.Count(out.String(), "\x1b"))
	}
}

func colored(out, err io.Writer) console.Streams {
	return console.Streams{Out: out, Err: err}.OnBehalfOf(console.Caller{Color: true, ColorErr: true}, nil)
}
