package workload

import "raftsim/raft/kv"

// useCommand replaces a write of the scenario's load with a command of the user's state machine, if there is one. The
// requests of probes and rules still use the key-value store, and so do reads, which exercise Raft's read paths.
func (c *client) useCommand() {
	w := c.w
	switch {
	case w.Application == nil, c.request.Op == kv.Get:
		return
	case c.request.Op == kv.Execute: // the probe of progress repeats a command that has failed
	case c.task.active():
		return
	case w.spec.ValueSize > 0 && c.values%2 == 1: // value_size takes effect through every other write
		return
	}
	w.Application.Begin(c.host, &c.request)
}
