package native

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/kernel"
)

func TestExitErrorNamesTheCause(t *testing.T) {
	for output, want := range map[string]string{
		"starting\nno such file":                                           "no such file",
		"panic: nil map\ngoroutine 1:\nmain.go":                            "panic: nil map",
		"x:1\nSyntaxError: no JSON\n    at load (x.js:3)\nNode.js v20.1.0": "SyntaxError: no JSON",
	} {
		tail := &Tail{}
		for line := range strings.SplitSeq(output, "\n") {
			tail.Add(line)
		}
		require.EqualError(t, &ExitError{"store", kernel.Exit{Code: 1}, tail}, "store exited with code 1: "+want)
	}
}
