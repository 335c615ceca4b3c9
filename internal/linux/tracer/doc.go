// Package tracer runs Linux programs under ptrace, one thread at a time, on amd64 and arm64. It is empty on other
// platforms. arch.go lists what differs between the two.
//
// A seccomp filter stops a thread at every system call, except a few that only manage its own memory. The caller
// decides the result of each call. Frequent calls are redirected to package inproc, which answers most of them without
// a stop. The tracer also replaces the inputs that bypass system calls: the vDSO, the auxiliary vector, address
// randomization, and the CPU's counter, identity and random numbers. It preempts a thread that spins on memory.
//
// All changes to a program's code are in one table (patches.go). For an observer, they include traps at the starts of
// source lines (lines.go).
//
// A failed ptrace request is recorded in the [Process] and returned by the next [Thread.Run].
package tracer
