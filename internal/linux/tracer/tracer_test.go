//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"os"
	"runtime"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// start runs machine code in place of a program's entry point.
func start(t *testing.T, code string) *Thread {
	tr, err := New(Limits{Spin: time.Second, Memory: 1 << 30})
	require.NoError(t, err)
	file, err := os.Open("/proc/self/exe")
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, errors.Join(file.Close(), tr.Close())) })
	thread, err := tr.Start(Program{File: file, Args: []string{"guest"}})
	if errors.Is(err, ErrRefused) && os.Getenv("RAFTSIM_REQUIRE_NATIVE") == "" {
		t.Skip(err)
	}
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, thread.Kill()) })
	thread.poke(thread.saved.IP, []byte(code))
	return thread
}

func nextCall(t *testing.T, thread *Thread) uint64 {
	thread.tracer.Shared.Budget = 1000
	stop, err := thread.Run()
	require.NoError(t, err)
	require.Zero(t, stop)
	number, _ := thread.Call()
	return number
}

func TestCallerDecidesResults(t *testing.T) {
	thread := start(t, codeSyscall+codeSyscall)
	thread.saved.PrepareCall(1000, [6]uint64{7})
	assert.EqualValues(t, 1000, nextCall(t, thread))
	assert.EqualValues(t, thread.pid, thread.Inject(unix.SYS_GETPID))
	thread.Restart()
	assert.EqualValues(t, 1000, nextCall(t, thread))
	assert.EqualValues(t, 7, thread.saved.Arg(0))
	thread.Return(1001)
	assert.EqualValues(t, 1001, resultAtNextCall(nextCall(t, thread), thread))
	thread.Return(0)
	thread.saved.IP = 0
	stop, err := thread.Run()
	require.NoError(t, err)
	assert.EqualValues(t, unix.SIGSEGV, stop.Fault.Signal)
}

func TestMemoryAccessObeysProtection(t *testing.T) {
	thread, b := start(t, codeSyscall), make([]byte, len(codeSyscall))
	assert.True(t, thread.Read(thread.saved.IP, b))
	assert.Equal(t, codeSyscall, string(b))
	assert.True(t, thread.Write(thread.saved.SP, b))
	assert.Equal(t, thread.tracer.procMemory, thread.Write(thread.saved.IP, b))
	assert.False(t, thread.Read(regionAddress-1, b))
}

func TestMemoryAccessWithoutProcessVM(t *testing.T) {
	runtime.LockOSThread() // never unlocked, so the thread and its filter end with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_PROCESS_VM_READV, Jt: 1},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_PROCESS_VM_WRITEV, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	thread, b := start(t, codeSyscall), make([]byte, 2)
	require.NoError(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	_, _, e := unix.RawSyscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program)))
	require.Zero(t, e)
	assert.True(t, thread.Write(thread.saved.SP, []byte("ok")))
	assert.True(t, thread.Read(thread.saved.SP, b))
	assert.Equal(t, "ok", string(b))
	assert.False(t, thread.Read(regionAddress-1, b))
}
