package check

import (
	"raftsim/internal/failure"
	"raftsim/internal/util/deepcopy"
	"raftsim/raft/raftdef"
)

// Recording holds a checker's state at one moment and its inputs since. It shows what the checker would have reported
// if a node had sent another message at some point. It leaves out the clients' writes.
type Recording struct {
	source, start *Checker
	inputs        []func(*Checker)
}

// Record starts a recording, whose memory grows until [Recording.Stop]. A checker has one recording at a time.
func (c *Checker) Record() *Recording {
	c.recording = &Recording{source: c, start: c.clone()}
	return c.recording
}

// Stop ends the recording.
func (r *Recording) Stop() { r.source.recording = nil }

// QuorumsChecked is [Checker.QuorumsChecked] after all inputs.
func (r *Recording) QuorumsChecked() bool { return r.source.QuorumsChecked() }

// Len returns the number of inputs so far.
func (r *Recording) Len() int { return len(r.inputs) }

// Rewind returns an independent copy of the checker as it was after some inputs. Its Report does nothing.
func (r *Recording) Rewind(inputs int) *Checker {
	c := r.start.clone()
	for _, input := range r.inputs[:inputs] {
		input(c)
	}
	return c
}

func (r *Recording) add(input func(*Checker)) {
	if r != nil {
		r.inputs = append(r.inputs, input)
	}
}

func (c *Checker) clone() *Checker {
	copied := *c
	copied.recording, copied.writes = nil, writes{}
	copied.Report = func(*failure.Kind, failure.Fields, ...raftdef.NodeID) {}
	copied.Warn = nil
	deepcopy.Detach(new(deepcopy.Copier), &copied)
	copied.Dialect = c.Dialect // it may still be learning
	return &copied
}
