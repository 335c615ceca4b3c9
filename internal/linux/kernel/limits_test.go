//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel"
)

func TestLimitsStopTheHost(t *testing.T) {
	for name, c := range map[string]struct {
		options kernel.Options
		want    string
	}{
		"spin": {kernel.Options{SpinLimit: 100 * time.Millisecond}, "100ms of CPU time without a system call"},
		"hog":  {kernel.Options{MemoryLimit: 8 << 20}, "process exceeded the memory limit of 8 MiB"},
		"fill": {kernel.Options{MemoryLimit: 8 << 20}, "files and their write history exceeded the memory limit"},
	} {
		t.Run(name, func(t *testing.T) {
			n := newWorld(t, 1, c.options).add(kernel.Config{})
			n.start(kernel.Command{Args: guest(t, name), Exited: func(kernel.Exit) { t.Error("reported as an exit") }})
			n.world.sleep(time.Second)
			assert.ErrorContains(t, n.Err(), c.want)
			assert.NoError(t, n.Close())
			assert.Empty(t, children(t))
		})
	}
}

func TestEndlessComputationWithCallsStopsTheHost(t *testing.T) {
	const loop = `while :; do i=0; while [ $i -lt 300 ]; do i=$((i+1)); done; umask; done`
	n := newWorld(t, 1, kernel.Options{SpinLimit: 100 * time.Millisecond, CallRate: 1000}).add(kernel.Config{})
	n.start(kernel.Command{Args: []string{"/bin/sh", "-c", loop}})
	n.world.sleep(time.Second)
	assert.ErrorContains(t, n.Err(), "600ms of CPU time while virtual time hardly advanced")
}

func TestKillFromOutsideIsNotAnExit(t *testing.T) {
	n := newNode(t)
	n.start(kernel.Command{Args: guest(t, "race"), Exited: func(kernel.Exit) { t.Error("reported as an exit") }})
	require.NoError(t, unix.Kill(children(t)[0], unix.SIGKILL))
	n.world.sleep(time.Second)
	assert.ErrorContains(t, n.Err(), "killed from outside")
}

func TestBusyWaitTakesFewCalls(t *testing.T) {
	var trace strings.Builder
	newWorld(t, 1, kernel.Options{Trace: &trace}).add(kernel.Config{}).run(guest(t, "watch")...)
	assert.Less(t, strings.Count(trace.String(), "\n"), 3000)
}

func TestUnknownCallsAreListed(t *testing.T) {
	n := newNode(t)
	assert.Equal(t, strings.Repeat("Function not implemented\n", 3), n.run(guest(t, "unknown")...))
	assert.Equal(t, []string{"mq_open", "system call 999"}, n.Unsupported())
}

func TestStart(t *testing.T) {
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{Files: map[string][]byte{
		"/app/text":   []byte("hello"),
		"/app/orphan": []byte("#!/app/missing\n"),
		"/app/loop":   []byte("#!/app/loop\n"),
		"/app/crlf":   []byte("#!/bin/sh\r\nread line; echo $line $HOME $PWD $(cat)."),
	}})
	for name, want := range map[string]string{
		"/app/missing": "cannot start /app/missing: no such file",
		"/app":         "permission denied",
		"/app/text":    "exec format error",
		"/app/orphan":  `interpreter "/app/missing": no such file`,
		"/app/loop":    "too many levels",
	} {
		_, err := n.Start(kernel.Command{Path: name})
		assert.ErrorContains(t, err, want)
	}
	n.start(kernel.Command{
		Args: []string{"./crlf"}, Dir: "/app", Env: []string{"HOME=/x"}, Input: strings.NewReader("one\ntwo"),
	})
	n.awaitOutput("one /x /app two.")
}

func TestGuestCannotChangeTheRealMachine(t *testing.T) {
	dir := t.TempDir()
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{Mounts: map[string]string{"/app": dir}})
	args := guest(t, "stray", "/app")
	n.run("/bin/true") // skips without ptrace
	t.Chdir(dir)       // keeps the socket's path short
	require.NoError(t, os.WriteFile("file", []byte("intact"), 0o644))
	port, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	socket, err := net.Listen("unix", "s")
	require.NoError(t, err)
	bystander := exec.Command("/bin/cat")
	input, err := bystander.StdinPipe()
	require.NoError(t, err)
	require.NoError(t, bystander.Start())

	number := netip.MustParseAddrPort(port.Addr().String()).Port()
	output := n.run(append(args, fmt.Sprint(number), fmt.Sprint(bystander.Process.Pid))...)
	assert.Equal(t, "ok\n"+strings.Repeat("Read-only file system\n", 8)+
		"Invalid cross-device link\nPermission denied\nConnection refused\nNo such file or directory\nNo such process\n",
		output)

	text, err := os.ReadFile("file")
	assert.Equal(t, "intact", string(text))
	assert.NoError(t, errors.Join(err, port.Close(), socket.Close(), input.Close(), bystander.Wait()))
}

func TestGuestsDieWithTheSimulator(t *testing.T) {
	const variable = "RAFTSIM_TEST_GUEST"
	if program := os.Getenv(variable); program != "" {
		n := newNode(t)
		n.start(kernel.Command{Args: []string{program, "linger"}})
		n.awaitOutput("forked")
		fmt.Println(children(t))
		require.NoError(t, unix.Kill(os.Getpid(), unix.SIGKILL))
	}
	newNode(t).run("/bin/true") // skips without ptrace
	require.Empty(t, children(t))
	simulator := exec.Command(os.Args[0], "-test.run", t.Name())
	simulator.Env = append(os.Environ(), variable+"="+guest(t)[0])
	output, err := simulator.Output()
	require.ErrorContains(t, err, "killed")
	pids := strings.Fields(strings.Trim(string(output), "[]\n"))
	require.Len(t, pids, 2)
	for _, pid := range pids {
		assert.Eventually(t, func() bool {
			state, err := os.ReadFile("/proc/" + pid + "/stat")
			return err != nil || bytes.Contains(state, []byte(") Z "))
		}, time.Minute, time.Millisecond)
	}
}

// forbid makes a system call fail on the test's thread and in its children, as a container's filter does. The thread
// ends with the test, because it stays locked.
func forbid(t *testing.T, call uint32) {
	runtime.LockOSThread()
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: call, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	skipUnavailable(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	_, _, e := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program)))
	if e != 0 {
		skipUnavailable(t, e)
	}
}

func TestRunsWithASLR(t *testing.T) {
	forbid(t, unix.SYS_PERSONALITY)
	n := newNode(t)
	assert.True(t, n.world.machine.ASLR())
	assert.Equal(t, "2030\n", n.run("/bin/date", "+%Y"))
}

func TestWithoutPtraceOrSeccomp(t *testing.T) {
	for name, call := range map[string]uint32{"ptrace": unix.SYS_PTRACE, "seccomp": unix.SYS_SECCOMP} {
		t.Run(name, func(t *testing.T) {
			forbid(t, call)
			_, err := newNode(t).Start(kernel.Command{Path: "/bin/true"})
			assert.ErrorIs(t, err, kernel.ErrUnavailable)
			assert.Empty(t, children(t))
		})
	}
}
