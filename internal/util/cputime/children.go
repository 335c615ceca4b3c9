package cputime

import "time"

// Split is CPU time by processor mode.
type Split struct{ User, System time.Duration }
