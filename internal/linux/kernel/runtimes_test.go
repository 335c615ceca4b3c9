//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

// copyPrebuilt reports whether it has taken a compiler's output from the directory that .ci/arm64 fills, which spares
// compiling under emulation.
func copyPrebuilt(t *testing.T, args []string) bool {
	dir, output := os.Getenv("RAFTSIM_TEST_PREBUILT"), slices.Index(args, "-o")+1
	if dir == "" || output == 0 {
		return false
	}
	program, err := os.ReadFile(path.Join(dir, path.Base(args[len(args)-1])))
	if err != nil {
		return false
	}
	require.NoError(t, os.WriteFile(args[output], program, 0o755))
	return true
}

func build(t *testing.T, compiler string, args ...string) {
	t.Helper()
	if copyPrebuilt(t, args) {
		return
	}
	require.NoError(t, testcache.DependOnModule())
	if compiler != "go" { // go test puts its own toolchain first on PATH
		compiler = tool(t, compiler)
	}
	output, err := exec.Command(compiler, args...).CombinedOutput()
	require.NoError(t, err, "%s", output)
}

// Each program sends 200 lines of random values, times and addresses to the next host, which prints them.
func TestRuntimesAreDeterministic(t *testing.T) {
	tier.Require(t, tier.CI)
	out := t.TempDir()
	config := kernel.Config{Mounts: map[string]string{"/src": "testdata", "/out": out}, Hosts: map[string]netip.Addr{}}
	for i := range byte(3) {
		config.Hosts[fmt.Sprint("n", i+1)] = netip.AddrFrom4([4]byte{127, 0, 1, i + 1})
	}
	for name, c := range map[string]struct{ build, run []string }{
		"go":     {[]string{"go", "build", "-o", out + "/go", "testdata/ring.go"}, []string{"/out/go"}},
		"rust":   {[]string{"rustc", "-o", out + "/rust", "testdata/ring.rs"}, []string{"/out/rust"}},
		"java":   {[]string{"javac", "-d", out, "testdata/Ring.java"}, []string{"java", "-cp", "/out", "Ring"}},
		"node":   {nil, []string{"node", "/src/ring.js"}},
		"python": {nil, []string{"python3", "/src/ring.py"}},
		"ruby":   {nil, []string{"ruby", "/src/ring.rb"}},
	} {
		t.Run(name, func(t *testing.T) {
			if c.build != nil {
				build(t, c.build[0], c.build[1:]...)
			}
			if !path.IsAbs(c.run[0]) {
				c.run[0] = tool(t, c.run[0])
			}
			checkDeterminism(t, func(w *world) {
				var exits []kernel.Exit
				for i := range 3 {
					w.add(config).start(kernel.Command{
						Args:   slices.Concat(c.run, []string{strconv.Itoa(i + 1)}),
						Exited: func(e kernel.Exit) { exits = append(exits, e) },
					})
				}
				w.runUntil(time.Minute, func() bool { return len(exits) == 3 })
				for _, n := range w.nodes {
					require.NoError(t, n.Err())
					require.Equal(t, 200, strings.Count(n.output.String(), "\n"), "%.2000s%v", &n.output, n.Unsupported())
				}
				require.Equal(t, make([]kernel.Exit, 3), exits)
			})
		})
	}
}
