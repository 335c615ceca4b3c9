package workload

import (
	"raftsim/internal/engine/application"
	"raftsim/raft/kv"
)

// useCommand replaces a request of the scenario's load with a command or a query of the user's state machine, if there
// is one. The requests of probes and rules still use the key-value store.
func (c *client) useCommand() {
	switch w := c.w; {
	case w.Application == nil:
	case c.request.Op == kv.Execute: // the probe of progress repeats a command that has failed
		w.Application.Begin(c.host, &c.request)
	case c.task.active():
	case c.request.Op == kv.Get:
		w.Application.BeginRead(c.host, &c.request)
	case w.spec.ValueSize > 0 && c.values%2 == 1: // value_size takes effect through every other write
	default:
		w.Application.Begin(c.host, &c.request)
	}
}

// sendsQuery reports whether the request in flight is a query of the user's state machine.
func (c *client) sendsQuery() bool { return c.w.Application != nil && application.IsQuery(&c.request) }
