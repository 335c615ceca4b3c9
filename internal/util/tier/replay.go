package tier

import "os"

// The replay of a failure compiles a program for its source lines. raftsim's own tests start many replays, also through
// other processes, so they turn that off unless the variable is set.
func init() {
	const variable = "RAFTSIM_SOURCE_LINES"
	if os.Getenv(variable) == "" {
		if err := os.Setenv(variable, "off"); err != nil {
			panic(err)
		}
	}
}
