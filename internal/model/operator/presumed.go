package operator

import (
	"time"

	"raftsim/raft/kv"
)

// PresumedRejection is a write that counts as not executed by a default of its protocol, and not by the server file.
type PresumedRejection struct {
	Request kv.Request
	// At is the time at which the server got the request.
	At time.Duration
	// Error is the start of the server's response, such as "-MOVED".
	Error string
}

// Presuming is implemented by the [Formation] of a server, which is available even if no node is running.
type Presuming interface {
	// PresumedRejections returns those of one key, from all nodes.
	PresumedRejections(key string) []PresumedRejection
}
