//go:build linux

package tracer

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// resultAtNextCall returns the result of the previous call, which is in the register of the next one's number.
func resultAtNextCall(number uint64, _ *Thread) uint64 { return number }

// Not every CPU can trap these instructions, so the test sends the fault itself.
func TestTrappedInstructionsAreEmulated(t *testing.T) {
	run := func(code string) inproc.Registers {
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
		assert.Equal(t, []uint64{5, 7 + uint64(inproc.ClockCost)}, []uint64{r.DX, r.SI})
	}
	r := run("\x0f\xa2")
	model, _, _, _ := cpuid(1, 0)
	assert.EqualValues(t, model, r.SI)
	assert.Zero(t, r.DI&(1<<30), "rdrand")
	assert.Zero(t, r.BX>>24, "APIC ID")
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
