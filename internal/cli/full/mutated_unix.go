//go:build mutated && unix

package full

import "syscall"

// mostMemory is what a raftsim with a deliberate fault may take. Some faults have a core ask for more and more.
const mostMemory = 6 << 30

func init() {
	// Where it cannot be set, the machine's own limits hold.
	_ = syscall.Setrlimit(syscall.RLIMIT_AS, &syscall.Rlimit{Cur: mostMemory, Max: mostMemory})
}
