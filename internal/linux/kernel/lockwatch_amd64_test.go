//go:build linux

package kernel_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/tier"
)

func TestStallBetweenCriticalSections(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, c := range map[string]struct {
		build, file string
		args        []string
	}{
		"c":           {build: "gcc -O2 -pthread", file: "race.c"},
		"static c":    {build: "gcc -O2 -pthread -static", file: "race.c"},
		"rust":        {build: "rustc -O", file: "race.rs"},
		"stripped go": {build: "go build -ldflags=-s", file: "race.go"},
		"go rwmutex":  {build: "go build", file: "race.go", args: []string{"rw"}},
	} {
		t.Run(name, func(t *testing.T) {
			program := t.TempDir() + "/race"
			command := append(strings.Fields(c.build), "-o", program, "testdata/"+c.file)
			build(t, command[0], command[1:]...)
			run := func(decide func(source.Lock) time.Duration) (string, uint64) {
				n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{})
				n.observed = true
				n.WatchLocks(decide)
				return n.run(append([]string{program}, c.args...)...), n.Digest()
			}
			_, unwatched := run(nil)
			for nth, want := range []string{"checked 1, used 1\n", "checked 2, used 2\n", "checked 1, used 2\n"} {
				locks := 0
				output, digest := run(func(lock source.Lock) time.Duration {
					if !strings.HasSuffix(lock.Function, "propose") {
						return 0
					}
					locks++
					if locks != nth {
						return 0
					}
					return 2 * time.Second
				})
				require.Equal(t, want, output)
				if nth == 0 {
					require.Equal(t, 2, locks)
					require.Equal(t, unwatched, digest, "watching changes nothing")
				}
			}
		})
	}
}
