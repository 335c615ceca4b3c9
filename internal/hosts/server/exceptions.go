package server

import (
	"slices"
	"time"

	"raftsim/internal/model/operator"
	"raftsim/internal/util/exception"
)

// keptTraces is the number of a node's first stack traces that are kept, and of its latest.
const keptTraces = 32

// loggedTrace is a stack trace, with the moment of its first line.
type loggedTrace struct {
	*exception.Trace
	event uint64
	at    time.Duration
}

var _ operator.Thrower = (*node)(nil)

// scanning returns the receiver of one of a daemon's streams, which looks for stack traces and passes each line on.
func (h *host) scanning(next func(line string)) func(line string) {
	if h.node == nil {
		return next
	}
	var scanner exception.Scanner
	return func(line string) {
		if t := scanner.Add(line); t != nil {
			n, w := h.node, h.env.World()
			if len(n.traces) == 2*keptTraces {
				n.traces = slices.Delete(n.traces, keptTraces, keptTraces+1)
			}
			n.traces = append(n.traces, loggedTrace{t, uint64(w.Event()), w.Now()})
		}
		next(line)
	}
}

// Uncaught implements [operator.Thrower].
func (n *node) Uncaught() (all []operator.Uncaught) {
	for _, t := range n.traces {
		text := t.Uncaught()
		if e := exception.Parse(text); e != nil {
			all = append(all, operator.Uncaught{Exception: e, Traceback: text, Event: t.event, At: t.at})
		}
	}
	return all
}

// Uncaught implements [operator.Thrower].
func (n *Node) Uncaught() []operator.Uncaught { return n.node.Uncaught() }
