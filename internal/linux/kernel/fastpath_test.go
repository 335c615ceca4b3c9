//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/tier"
)

func TestCallsAnsweredInProcessMatchTheRealKernel(t *testing.T) {
	program := compile(t, "hot")
	large, err := os.Executable()
	require.NoError(t, err)
	want, err := exec.Command(program, t.TempDir(), large).CombinedOutput()
	require.NoError(t, err, string(want))
	for seed := range uint64(3) {
		var trace strings.Builder
		n := newWorld(t, seed, kernel.Options{Trace: &trace}).add(kernel.Config{})
		assert.Equal(t, string(want), n.run(program, kernel.DataDir, large))
		// The trace has only the calls that the model has completed.
		made := map[string]int{"gettid": 1600, "rt_sigprocmask": 3200, "pwrite64": 200, "newfstatat": 200, "read": 300}
		for call, count := range made {
			assert.Less(t, strings.Count(trace.String(), " "+call+" = "), count/3, call)
		}
	}
}

// The model decides every unusual case of a call that a process answers itself, so the two must agree.
func TestProgramsAgreeWithAndWithoutInProcessCalls(t *testing.T) {
	large, err := os.Executable()
	require.NoError(t, err)
	events := compile(t, "events")
	for _, args := range [][]string{
		{compile(t, "hot"), kernel.DataDir, large}, {compile(t, "work"), "loopback"},
		{events, "random", "1"}, {events, "wakeups", "1"}, {events, "timers", "1"}, {events, "sockets", "1"},
		{events, "settings", "1"},
	} {
		t.Run(filepath.Base(args[0])+" "+filepath.Base(args[1]), func(t *testing.T) {
			t.Parallel()
			run := func(stop bool) (output string, answered bool) {
				var trace strings.Builder
				options := kernel.Options{Trace: &trace, TraceDetails: true, StopEveryCall: stop}
				output = newWorld(t, 1, options).add(kernel.Config{}).run(args...)
				return output, strings.Contains(trace.String(), " answered ")
			}
			fast, answered := run(false)
			assert.True(t, answered)
			slow, answered := run(true)
			assert.False(t, answered)
			assert.Equal(t, slow, fast)
		})
	}
}

func TestTraceShowsArguments(t *testing.T) {
	var trace strings.Builder
	n := newWorld(t, 1, kernel.Options{Trace: &trace, TraceDetails: true}).add(kernel.Config{})
	n.run("/bin/cat", "/dev/null")
	assert.Regexp(t, `n1 thread 101 openat\(-100, "/dev/null", 0, .*\) = 3\n`, trace.String())
}

func TestEventsAndMemoryMatchTheRealKernel(t *testing.T) {
	tier.Require(t, tier.CI)
	program := compile(t, "events")
	// spared holds, for some calls of a group, a bound on the number that the kernel model completes.
	for group, spared := range map[string]map[string]int{
		"random":   {"epoll_wait": 200, "epoll_pwait": 200, "read": 200, "write": 200},
		"wakeups":  {"write": 900},
		"unusual":  nil,
		"timers":   {"timerfd_settime": 15},
		"sockets":  {"getsockname": 15, "shutdown": 25, "fcntl": 45},
		"settings": {"rt_sigaction": 50, "epoll_ctl": 15, "sched_getaffinity": 15},
		"memory":   nil,
	} {
		t.Run(group, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(4) {
				native := exec.Command(program, group, fmt.Sprint(seed), "real")
				native.Dir = t.TempDir()
				want, err := native.CombinedOutput()
				require.NoError(t, err, "%s", want)
				require.NotEmpty(t, want)
				var trace strings.Builder
				n := newWorld(t, seed, kernel.Options{Trace: &trace}).add(kernel.Config{})
				require.Equal(t, string(want), n.run(program, group, fmt.Sprint(seed)), "seed %d", seed)
				for call, bound := range spared {
					assert.Less(t, strings.Count(trace.String(), " "+call+" = "), bound, "seed %d: %s", seed, call)
				}
			}
		})
	}
}

func TestShutdownSignalsAnEdgeAndCloseEndsEvents(t *testing.T) {
	w, python := newWorld(t, 1, kernel.Options{}), tool(t, "python3")
	server, client := w.add(kernel.Config{}), w.add(kernel.Config{})
	const listen = "import socket, time\ns = socket.create_server(('', 80))\nprint('ready', flush=True)\ntime.sleep(99)"
	server.start(kernel.Command{Args: []string{python, "-Sc", listen}})
	server.awaitOutput("ready")
	const script = `import select, socket, sys
e = select.epoll()
for i in range(12):
    s = socket.create_connection((sys.argv[1], 80))
    e.register(s, select.EPOLLOUT | select.EPOLLET * (i % 2))
    print(len(e.poll(0)), s.shutdown(socket.SHUT_WR), len(e.poll(0)), s.close(), len(e.poll(0)))`
	output := client.run(python, "-Sc", script, server.config.Addr.String())
	assert.Equal(t, strings.Repeat("1 None 1 None 0\n", 12), output)
}

func TestLaterBootsAnswerPredictedStatsInProcess(t *testing.T) {
	var trace strings.Builder
	w, python := newWorld(t, 1, kernel.Options{Trace: &trace}), tool(t, "python3")
	stops := func() int {
		trace.Reset()
		w.add(kernel.Config{}).run(python, "-Sc", "import http.server")
		return strings.Count(trace.String(), "stat = 0") + strings.Count(trace.String(), "statat = 0")
	}
	first := stops()
	assert.Less(t, stops(), first*2/3)
}

func TestPredictedStatSeesARemovedFile(t *testing.T) {
	const script = `import os, sys
os.symlink(sys.executable, "/tmp/link")
for i in range(2):
    os.close(os.open(sys.executable, os.O_RDONLY))
    if i: os.remove("/tmp/link")
    print(os.path.exists("/tmp/link"))`
	assert.Equal(t, "True\nFalse\n", newNode(t).run(tool(t, "python3"), "-Sc", script))
}

func TestRealFileThatShrinksIsAnError(t *testing.T) {
	name := filepath.Join(t.TempDir(), "large")
	require.NoError(t, os.WriteFile(name, make([]byte, 1<<20), 0o644))
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{})
	const script = "import os, sys, time\nfd = os.open(sys.argv[1], os.O_RDONLY)\n" +
		"for i in range(20): os.pread(fd, 9, i)\nprint('ready', flush=True)\ntime.sleep(1)\nos.pread(fd, 9, 500000)"
	n.start(kernel.Command{Args: []string{tool(t, "python3"), "-Sc", script, name}})
	n.awaitOutput("ready")
	require.NoError(t, os.Truncate(name, 0))
	n.world.sleep(2 * time.Second)
	assert.ErrorContains(t, n.Err(), "may have changed during the run")
}

func TestThreadsScheduledInProcessAreDeterministic(t *testing.T) {
	program := compile(t, "hot")
	large, err := os.Executable()
	require.NoError(t, err)
	checkDeterminism(t, func(w *world) { w.add(kernel.Config{}).run(program, kernel.DataDir, large) })
}
