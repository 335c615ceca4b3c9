package operator

import "raftsim/raft/raftdef"

// Redirect is a response after which a client has sent its request again, to another node.
type Redirect struct {
	// Event is the event in which the response arrived.
	Event    uint64
	From, To raftdef.NodeID
	// Client and Seq identify the request, and Status is the HTTP status of the response.
	Client, Seq uint64
	Status      int
}

// Redirecting is a node whose clients follow redirects.
type Redirecting interface {
	// Redirects returns the redirects of all nodes so far, if the run is logged.
	Redirects() []Redirect
	// RedirectedWrite returns the last other node to which the write of a value was redirected, or [raftdef.None].
	RedirectedWrite(value string) raftdef.NodeID
}
