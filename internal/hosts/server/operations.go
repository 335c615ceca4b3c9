package server

import (
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
)

// optional is an operation that shows the bugs of a state machine, and that a client need not have.
type optional struct {
	op   kv.Op
	have capability.Capability
}

func optionals() []optional {
	return []optional{
		{kv.Delete, capability.Deletes}, {kv.Increment, capability.Increments}, {kv.Append, capability.Appends},
	}
}

func optionalOperations(c *serverfile.Client) (have capability.Capability) {
	for _, o := range optionals() {
		if c.Operations()[serverclient.OperationOf(o.op)] != nil {
			have |= o.have
		}
	}
	return have
}
