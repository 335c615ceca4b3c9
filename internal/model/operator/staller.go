package operator

import (
	"time"

	"raftsim/internal/linux/source"
)

// Lock is a place at which a server acquires a mutex, has released one, or is about to send.
type Lock = source.Lock

// Staller is one boot of a node whose subject has the capability ThreadStalls.
type Staller interface {
	// WatchLocks calls decide whenever the server's own code reaches a [Lock]. If the result is positive, the
	// thread or goroutine stalls for that long while the others run. decide runs within the node's event. nil ends the
	// calls, but no stall.
	WatchLocks(decide func(Lock) time.Duration)
}
