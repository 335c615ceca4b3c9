package cputime

import "time"

// Split is CPU time by processor mode.
type Split struct{ User, System time.Duration }

// Total returns the CPU time of the process and of its [Children].
func Total() time.Duration {
	children := Children()
	return Used() + children.User + children.System
}
