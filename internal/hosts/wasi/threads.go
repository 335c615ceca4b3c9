package wasi

import "strings"

const noThreads = "the program needs threads, which WASI preview 1 does not have; " +
	"use its native Linux build instead, or a single-threaded event loop"

// ThreadsHint returns advice if a program's error output shows that it failed to start a thread, and "" otherwise.
func ThreadsHint(output string) string {
	// The messages of Rust's standard library, Tokio, libc++ and CPython.
	for _, message := range []string{
		"failed to spawn thread", "can't spawn worker thread", "thread constructor failed", "can't start new thread",
	} {
		if strings.Contains(output, message) {
			return noThreads
		}
	}
	return ""
}
