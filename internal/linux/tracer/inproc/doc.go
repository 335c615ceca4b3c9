// Package inproc is the code that runs inside a guest process. It answers frequent system calls and switches between
// the process's threads, which saves the ptrace stops that dominate the cost of a run. It is empty except on Linux
// with amd64 or arm64.
//
// All threads of a process share one real thread. Each has a [Context] that holds its registers. The tracer redirects
// system call instructions to the entry routine, which saves the context and calls [Schedule].
//
// The kernel model remains the authority. Before a process runs, the model describes its threads and descriptors in
// [Shared]. Nothing else runs until the process stops, so that description stays true. Afterwards the model applies
// what happened. A call for which the description is not enough stops the process.
//
// [Schedule] and its callees run in the guest without a Go runtime. They must not allocate, store pointers, use package
// variables or call other packages. go generate compiles them for each architecture, checks that, and stores their
// machine code in code_amd64.go and code_arm64.go.
package inproc

//go:generate go run -pgo=off ./extract
