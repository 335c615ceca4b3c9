//go:build linux && (amd64 || arm64)

package tracer

import (
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// unobserved calls affect only the caller's own memory or registers, and cannot block.
var unobserved = []uint32{unix.SYS_MUNMAP, unix.SYS_MADVISE}

// absent calls fail with ENOSYS, which makes runtimes fall back to older ones. They do not stop, so that a run is the
// same inside a container whose own filter refuses them first.
var absent = []uint32{
	unix.SYS_CLONE3, unix.SYS_RSEQ, unix.SYS_IO_URING_SETUP, unix.SYS_IO_URING_ENTER, unix.SYS_IO_URING_REGISTER,
	unix.SYS_MEMBARRIER, unix.SYS_PKEY_ALLOC, unix.SYS_PIDFD_OPEN, unix.SYS_OPENAT2, unix.SYS_FCHMODAT2,
	unix.SYS_GET_MEMPOLICY, unix.SYS_SET_MEMPOLICY, unix.SYS_MBIND, unix.SYS_USERFAULTFD, unix.SYS_PERF_EVENT_OPEN,
	unix.SYS_PIDFD_SEND_SIGNAL,
}

// direct marks the calls that package inproc sends back to a system call instruction, because the filter decides them
// or because they act on the real thread.
var direct = func() (table [inproc.Calls]bool) {
	others := []uint32{
		unix.SYS_MMAP, unix.SYS_MPROTECT, unix.SYS_MREMAP, unix.SYS_RT_SIGRETURN, unix.SYS_SIGALTSTACK,
		unix.SYS_BRK,
	}
	for _, call := range slices.Concat(unobserved, absent, others, archCalls) {
		table[call] = true
	}
	return table
}()

// mapKind selects the flags of mmap that must equal MAP_ANONYMOUS for the call to be unobserved.
const mapKind = unix.MAP_ANONYMOUS | unix.MAP_SHARED | unix.MAP_FIXED

// seccompFilter returns a BPF program that stops all other calls. It also stops an unobserved mmap whose size suits the
// pool, and every mmap if capped is set.
func seccompFilter(capped bool) []byte {
	const number, arch, ipLow, ipHigh, arg1, arg2, arg3 = 0, 4, 8, 12, 24, 32, 40 // offsets in struct seccomp_data
	const allow, stop = unix.SECCOMP_RET_ALLOW, unix.SECCOMP_RET_TRACE
	const refuse = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)
	op := func(code uint16, k uint32) []byte { return Bytes(&unix.SockFilter{Code: code, K: k}) }
	load := func(offset uint32) []byte { return op(unix.BPF_LD|unix.BPF_W|unix.BPF_ABS, offset) }
	and := func(mask uint32) []byte { return op(unix.BPF_ALU|unix.BPF_AND, mask) }
	ret := func(action uint32) []byte { return op(unix.BPF_RET, action) }
	branch := func(test uint16, k uint32, then ...[]byte) []byte {
		body := slices.Concat(then...)
		jump := unix.SockFilter{Code: unix.BPF_JMP | test, K: k, Jf: uint8(len(body) / 8)}
		return append(Bytes(&jump), body...)
	}
	ifEqual := func(k uint32, then ...[]byte) []byte { return branch(unix.BPF_JEQ, k, then...) }
	allowBefore := func(ip uint64) []byte {
		return slices.Concat(load(ipLow), ifEqual(uint32(ip), load(ipHigh), ifEqual(uint32(ip>>32), ret(allow))))
	}
	allocate := slices.Concat(
		load(arg1), branch(unix.BPF_JGT, maxPooled, ret(allow)),
		branch(unix.BPF_JGE, minPooled, load(arg3), ifEqual(pooledFlags, ret(stop))), ret(allow))
	if capped {
		allocate = ret(stop)
	}
	rules := [][]byte{
		allowBefore(regionAddress + injectOffset + inproc.CallSize),
		allowBefore(inproc.RealCallReturn),
		load(number),
		ifEqual(unix.SYS_MMAP, load(arg3), and(mapKind), ifEqual(unix.MAP_ANONYMOUS, allocate), ret(stop)),
		ifEqual(unix.SYS_MPROTECT, load(arg2), and(unix.PROT_WRITE), ifEqual(0, ret(allow)), ret(stop)),
	}
	for _, call := range unobserved {
		rules = append(rules, ifEqual(call, ret(allow)))
	}
	for _, call := range absent {
		rules = append(rules, ifEqual(call, ret(refuse)))
	}
	rules = append(rules, ret(stop))
	return slices.Concat(load(arch), ifEqual(auditArch, rules...), ret(refuse))
}
