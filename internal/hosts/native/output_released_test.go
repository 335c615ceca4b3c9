package native

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestReleasedErrorNamesTheFatalOrLastLine(t *testing.T) {
	for output, want := range map[string]string{
		"panic: nil map\ngoroutine 1:":                    "panic: nil map",
		"SyntaxError: no JSON\nNode.js v20.1.0":           "Node.js v20.1.0",
		"java.io.IOException\n at a.B.c(B.java)\nExiting": "Exiting",
		"SIGSEGV: segmentation violation\ngs 0x0":         "gs 0x0",
	} {
		tail := &Tail{}
		for line := range strings.SplitSeq(output, "\n") {
			tail.Add(line)
		}
		exit := &ExitError{"store", kernel.Exit{Code: 1}, tail}
		require.Equal(t, "store exited with code 1: "+want, exit.ReleasedError())
	}
}
