package tier

import (
	"os"
	"testing"
)

const sourceLinesVariable = "RAFTSIM_SOURCE_LINES"

var usersSourceLines = os.Getenv(sourceLinesVariable)

// The replay of a failure compiles a program for its source lines. raftsim's own tests start many replays, also through
// other processes, so they turn that off unless the variable is set.
func init() {
	if usersSourceLines == "" {
		if err := os.Setenv(sourceLinesVariable, "off"); err != nil {
			panic(err)
		}
	}
}

// AllowSourceLines restores the user's setting during a test whose failures are the user's to debug.
func AllowSourceLines(t *testing.T) { t.Setenv(sourceLinesVariable, usersSourceLines) }
