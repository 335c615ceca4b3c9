//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/tier"
)

func TestThreadsThatSpinOnEachOtherProgress(t *testing.T) {
	tier.Require(t, tier.CI)
	out := t.TempDir()
	config := kernel.Config{Mounts: map[string]string{"/src": "testdata", "/out": out}}
	for name, c := range map[string]struct{ build, run []string }{
		"c":  {nil, []string{compile(t, "work"), "spin"}},
		"go": {[]string{"go", "build", "-o", out + "/go", "testdata/spin.go"}, []string{"/out/go"}},
		"java": {
			[]string{"javac", "-d", out, "testdata/Spin.java"},
			[]string{"java", "-Xint", "-cp", "/out", "Spin"}, // with a compiler, the JVM counts a loop's turns
		},
		"erlang": {nil, []string{"escript", "/src/spin.escript"}},
	} {
		t.Run(name, func(t *testing.T) {
			if testing.Short() && name != "c" {
				t.Skip("starts a runtime several times")
			}
			if c.build != nil {
				build(t, c.build[0], c.build[1:]...)
			}
			if !path.IsAbs(c.run[0]) {
				c.run[0] = tool(t, c.run[0])
			}
			checkDeterminism(t, func(w *world) { require.Equal(t, "turns: 4\n", w.add(config).run(c.run...)) })
		})
	}
}

func TestEndlessLoopsAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		options kernel.Options
		want    string
	}{
		"forever":  {kernel.Options{CallLimit: 2000}, "work: a thread has been in a spin loop "},
		"counting": {kernel.Options{SpinLimit: 200 * time.Millisecond}, "200ms of CPU time without a system call"},
		"vectors":  {kernel.Options{SpinLimit: 200 * time.Millisecond, CallLimit: 2000}, "200ms of CPU time without"},
		"waitfile": {kernel.Options{CallLimit: 32_000}, accessCall + `("ready") = ENOENT over`},
		"redial":   {kernel.Options{CallLimit: 32_000}, "stuck in a loop: it repeated connect() = ECONNREFUSED"},
		"retry":    {kernel.Options{CallLimit: 2000, CallRate: 1000}, "mostly write, clock_nanosleep"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newWorld(t, 1, c.options).add(kernel.Config{})
			n.start(kernel.Command{Args: []string{compile(t, "work"), name}})
			n.world.sleep(10 * time.Second)
			require.ErrorContains(t, n.Err(), c.want)
			assert.NotContains(t, n.Err().Error(), "Java")
		})
	}
}

func TestEndlessLoopInGoGetsItsLine(t *testing.T) {
	out := t.TempDir()
	build(t, "go", "build", "-o", out+"/go", "testdata/spin.go")
	text, err := os.ReadFile("testdata/spin.go")
	require.NoError(t, err)
	for _, c := range []struct {
		loop, function, code string
		options              kernel.Options
	}{
		{"drain", "main.drain", "select {", kernel.Options{SpinLimit: 200 * time.Millisecond}},
		{"empty", "main.idle", "for { // the empty loop", kernel.Options{CallLimit: 2000}},
	} {
		n := newWorld(t, 1, c.options).add(kernel.Config{Mounts: map[string]string{"/out": out}})
		n.start(kernel.Command{Args: []string{"/out/go", c.loop}})
		n.world.sleep(10 * time.Second)
		require.ErrorIs(t, n.Err(), kernel.ErrSpins)
		before, _, _ := strings.Cut(string(text), c.code)
		line := 1 + strings.Count(before, "\n")
		assert.Regexp(t, fmt.Sprintf(`in %s \(\S*spin\.go:%d\)`, c.function, line), n.Err().Error())
		assert.NotContains(t, n.Err().Error(), "Java")
	}
}

func TestWorkWithinTheCallRateIsUnlimited(t *testing.T) {
	newWorld(t, 1, kernel.Options{CallLimit: 500, CallRate: 1000}).add(kernel.Config{}).run(compile(t, "work"), "polling")
}

func TestBusyWaitingInProcessIsSlowedDown(t *testing.T) {
	newWorld(t, 1, kernel.Options{CallLimit: 10_000}).add(kernel.Config{}).run(compile(t, "work"), "accepting")
}

func TestHugePagesOfAnUntouchedHeapAreBounded(t *testing.T) {
	newWorld(t, 1, kernel.Options{MemoryLimit: 128 << 20}).add(kernel.Config{}).run(compile(t, "work"), "sparse")
}

func TestCallsAnsweredInProcessRestartTheSpinLimit(t *testing.T) {
	n := newWorld(t, 1, kernel.Options{SpinLimit: 60 * time.Millisecond}).add(kernel.Config{})
	n.run(compile(t, "work"), "computing")
}

func TestLoopbackWriteArrivesBeforeTheNextCall(t *testing.T) {
	assert.Equal(t, "recv 0, epoll_wait 0, select 0\n", newNode(t).run(compile(t, "work"), "loopback"))
}

func TestMemoryCapOfTheMachineIsNamed(t *testing.T) {
	program := compile(t, "work")
	var old unix.Rlimit
	require.NoError(t, unix.Getrlimit(unix.RLIMIT_AS, &old))
	if old.Cur != unix.RLIM_INFINITY {
		t.Skip("the address space is capped already")
	}
	require.NoError(t, unix.Setrlimit(unix.RLIMIT_AS, &unix.Rlimit{Cur: 512 << 30, Max: old.Max}))
	defer func() { require.NoError(t, unix.Setrlimit(unix.RLIMIT_AS, &old)) }()
	n := newNode(t)
	n.run(program, "polling")
	n.start(kernel.Command{Args: []string{program, "allocate"}})
	n.world.sleep(time.Second)
	assert.ErrorContains(t, n.Err(), "memory cap of 524288 MiB (ulimit -v 536870912)")
}

func TestCounterAndIdentityOfTheCPUAreVirtual(t *testing.T) {
	assert.Equal(t, virtualInstructions, newNode(t).run(compile(t, "work"), "instructions"))
}

func TestNameServerAnswersAtOnce(t *testing.T) {
	w := newWorld(t, 1, kernel.Options{})
	n := w.add(kernel.Config{Hosts: map[string]netip.Addr{"peer": netip.MustParseAddr("127.0.1.9")}})
	assert.Equal(t, "1.9\n1\n1\n1\n", n.run(compile(t, "work"), "names"))
	assert.Less(t, w.now, 10*time.Millisecond)
	assert.Equal(t, []string{"missing"}, n.Unresolved())
}

func TestKilledChildIsReported(t *testing.T) {
	var signals []int
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{
		ChildKilled: func(_ string, signal int) { signals = append(signals, signal) },
	})
	n.run("/bin/sh", "-c", "sh -c 'kill -SEGV $$'; sleep 100 &")
	n.Kill()
	assert.Equal(t, []int{int(unix.SIGSEGV)}, signals)
}

func TestSharedMemorySocketStatesAndPrioritiesMatchTheRealKernel(t *testing.T) {
	program := compile(t, "ipc")
	want, err := exec.Command(program).CombinedOutput()
	require.NoError(t, err)
	assert.Equal(t, string(want), newNode(t).run(program))
}
