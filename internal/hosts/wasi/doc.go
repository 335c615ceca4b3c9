// Package wasi runs WASI preview 1 programs in an environment that the caller supplies as a [World].
//
// A WebAssembly program has one thread and gets all input from its host. It is therefore deterministic if the World's
// clock, randomness, input, files and wake-up times are.
//
// [Compile] returns a [Program]. [Program.Run] runs it to completion on the caller's goroutine, and calls the World for
// time, waiting and I/O. To run several programs together, make each a coroutine that yields in Wait.
//
// The file system is an in-memory [Tree], populated by the caller. A [Store] can persist changes to it.
package wasi
