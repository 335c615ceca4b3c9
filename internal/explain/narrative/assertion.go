package narrative

import (
	"strings"

	"raftsim/raft"
)

// assertion explains a failed assertion of a program, and returns the place of its event.
func (f *finder) assertion(v *Violation, x *Explanation) int {
	if v.Fields.OtherText != "" {
		x.output = strings.Split(v.Fields.OtherText, "\n")
	}
	x.Advice = append(x.Advice, "replay with --log to see the output of all programs in order")
	at := f.Place(v.Event)
	switch {
	case at < 0:
		return len(f.Events) - 1
	case v.Fields.Node == raft.None: // the message that last woke its host says nothing about the assertion
		f.add(at, itself)
	default:
		f.follow(at, itself)
		f.invariant(v, x, at)
	}
	return at
}
