//go:build linux && amd64

package tracer

import (
	"bytes"
	"errors"
	"maps"
	"os"
	"runtime"
	"slices"
	"testing"
	"time"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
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
	thread.poke(thread.saved.Rip, []byte(code))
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
	thread := start(t, codeSyscall+codeSyscall+"\x0f\x0b") // each result is the next call's number; then ud2
	thread.Return(1000)
	assert.EqualValues(t, 1000, nextCall(t, thread))
	assert.EqualValues(t, thread.pid, thread.Inject(unix.SYS_GETPID))
	thread.Restart()
	assert.EqualValues(t, 1000, nextCall(t, thread))
	thread.Return(1001)
	assert.EqualValues(t, 1001, nextCall(t, thread))
	stop, err := thread.Run()
	require.NoError(t, err)
	assert.EqualValues(t, unix.SIGILL, stop.Fault.Signal)
}

func TestMemoryAccessObeysProtection(t *testing.T) {
	thread, b := start(t, codeSyscall), make([]byte, 2)
	assert.True(t, thread.Read(thread.saved.Rip, b))
	assert.Equal(t, codeSyscall, string(b))
	assert.True(t, thread.Write(thread.saved.Rsp, b))
	assert.Equal(t, thread.tracer.procMemory, thread.Write(thread.saved.Rip, b))
	assert.False(t, thread.Read(regionEnd-1, b))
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
	assert.True(t, thread.Write(thread.saved.Rsp, []byte("ok")))
	assert.True(t, thread.Read(thread.saved.Rsp, b))
	assert.Equal(t, "ok", string(b))
	assert.False(t, thread.Read(regionEnd-1, b))
}

// Not every CPU can trap these instructions, so the test sends the fault itself.
func TestTrappedInstructionsAreEmulated(t *testing.T) {
	run := func(code string) unix.PtraceRegs {
		thread := start(t, code+"\x48\x89\xcf\x48\x89\xc6\x31\xc0"+codeSyscall) // mov rdi, rcx; mov rsi, rax; xor eax, eax
		thread.tracer.Shared.Now = 5<<32 + 7
		const siKernel = 0x80
		mask, info := ^uint64(0), thread.tracer.scratch(Bytes(&Siginfo{Code: siKernel}))
		thread.ptrace(unix.PTRACE_SETSIGMASK, 8, unsafe.Pointer(&mask))
		require.Zero(t, thread.Inject(unix.SYS_RT_SIGQUEUEINFO, uint64(thread.pid), uint64(unix.SIGSEGV), info))
		thread.ptrace(unix.PTRACE_SETSIGMASK, 8, unsafe.Pointer(new(uint64)))
		thread.Return(1)
		nextCall(t, thread)
		return *thread.saved
	}
	for _, code := range []string{"\x0f\x31", "\x0f\x01\xf9"} {
		r := run(code)
		assert.Equal(t, []uint64{5, 7 + uint64(inproc.ClockCost)}, []uint64{r.Rdx, r.Rsi})
	}
	r := run("\x0f\xa2")
	model, _, _, _ := cpuid(1, 0)
	assert.EqualValues(t, model, r.Rsi)
	assert.Zero(t, r.Rdi&(1<<30), "rdrand")
	assert.Zero(t, r.Rbx>>24, "APIC ID")
}

// A Go release that changes this code would silently cost speed or determinism.
func TestCurrentGoRuntimeIsRecognized(t *testing.T) {
	program, err := os.ReadFile("/proc/self/exe")
	require.NoError(t, err)
	sites := findSites(bytes.NewReader(program))
	assert.NotZero(t, sites.cputicks)
	assert.Contains(t, slices.Collect(maps.Values(sites.calls)), callSite{leadOfSyscall6, len(leadOfSyscall6)})
	for _, call := range []uint64{unix.SYS_FUTEX, unix.SYS_NANOSLEEP, unix.SYS_RT_SIGACTION} {
		assert.True(t, bytes.Contains(program, []byte(numberSite(call).lead+codeSyscall)), "call %d", call)
	}
}
