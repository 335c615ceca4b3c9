//go:build linux

package kernel_test

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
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
		// function ends the name of the sites, if that is not "propose".
		function string
	}{
		"c":              {build: "gcc -O2 -pthread", file: "race.c"},
		"static c":       {build: "gcc -O2 -pthread -static", file: "race.c"},
		"rust":           {build: "rustc -O", file: "race.rs"},
		"stripped go":    {build: "go build -ldflags=-s", file: "race.go"},
		"go pie":         {build: "go build -buildmode=pie", file: "race.go"},
		"go rwmutex":     {build: "go build", file: "race.go", args: []string{"rw"}},
		"go locker":      {build: "go build", file: "locker.go", args: []string{"plain"}},
		"go read locker": {build: "go build", file: "locker.go", args: []string{"read"}},
		"go embedded":    {build: "go build", file: "locker.go", args: []string{"embedded"}, function: "node.Lock"},
		"c rwlock":       {build: "gcc -O2 -pthread -DRWLOCK", file: "race.c"},
		"c library":      {build: "gcc -O2 -pthread -shared -fPIC", file: "race.c", function: "librace.so"},
	} {
		t.Run(name, func(t *testing.T) {
			program := t.TempDir() + "/race"
			command := append(strings.Fields(c.build), "-o", program, "testdata/"+c.file)
			build(t, command[0], command[1:]...)
			if strings.Contains(c.build, "-shared") { // the library also has main
				library := filepath.Join(filepath.Dir(program), c.function)
				require.NoError(t, os.Rename(program, library))
				build(t, "gcc", "-o", program, library)
			}
			if name == "go pie" { // as an external linker leaves it before Go 1.26
				build(t, "objcopy", "--rename-section", ".gopclntab=.data.rel.ro", program)
			}
			if c.file == "locker.go" {
				code, err := os.ReadFile(program)
				require.NoError(t, err)
				require.False(t, bytes.Contains(code, []byte("\x00time.Sleep\x00")), "it must not link time.Sleep")
			}
			run := func(decide func(source.Lock) time.Duration) (string, uint64) {
				n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{LocksMissed: func(err error) { t.Error(err) }})
				n.observed = true
				n.WatchLocks(decide)
				return n.run(append([]string{program}, c.args...)...), n.Digest()
			}
			if c.file == "race.go" {
				output, _ := run(func(lock source.Lock) time.Duration {
					if lock.Window != source.AfterUnlock || !strings.HasSuffix(lock.Function, "propose") {
						return 0
					}
					return 2 * time.Second
				})
				require.Equal(t, "checked 1, used 2\n", output, "the mutex is free during a stall after its unlock")
			}
			_, unwatched := run(nil)
			for nth, want := range []string{"checked 1, used 1\n", "checked 2, used 2\n", "checked 1, used 2\n"} {
				locks := 0
				output, digest := run(func(lock source.Lock) time.Duration {
					if lock.Window != "" || !strings.HasSuffix(lock.Function, cmp.Or(c.function, "propose")) {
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
