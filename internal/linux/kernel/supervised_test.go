//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/tier"
)

func TestFailedServerEndsItsCommand(t *testing.T) {
	tier.Require(t, tier.CI)
	python := tool(t, "python3")
	for script, want := range map[string]kernel.Exit{
		"listener 3":                  {Code: 3},
		"listener 3 2>/tmp/log":       {Code: 3},
		"listener 3 2>&1 | sleep 5":   {Code: 3},
		"listener sigpipe":            {Code: 141, Signal: 13},
		"udp 3":                       {Code: 3},
		"worker 3":                    {Code: 3},
		"listener 0":                  {},
		"client 3":                    {},
		"helper 3":                    {},
		"worker terminated":           {},
		"worker terminated-with-code": {},
	} {
		t.Run(script, func(t *testing.T) {
			w := newWorld(t, 1, kernel.Options{})
			n := w.add(kernel.Config{Mounts: map[string]string{"/src": "testdata"}})
			var exit *kernel.Exit
			var lastWords string
			n.start(kernel.Command{
				Args:   []string{"/bin/sh", "-c", python + " -S /src/supervised.py " + script + "; true"},
				Exited: func(e kernel.Exit) { exit = &e },
				ChildFailed: func(child kernel.ChildFailure) bool {
					lastWords = string(child.Output)
					return child.Served
				},
			})
			w.runUntil(time.Minute, func() bool { return exit != nil })
			require.Equal(t, &want, exit, n.output.String())
			if want.Code != 0 {
				require.Equal(t, strings.Repeat("word\n", 200), lastWords)
			}
		})
	}
}
