package scripted

import (
	"fmt"
	"slices"

	"go.starlark.net/starlark"
)

// usualMessages is the number of messages at the start of a run that show which traffic a decoder usually skips.
const usualMessages = 16

// skips notices when a user's decoder begins to return None. That stands for traffic which is not Raft's, but it is
// also the result for a message that the decoder has no branch for.
type skips struct {
	notify   func(clause string)
	messages int
	usual    []skip
}

// skip is the place of a skipped unit. Handshakes precede the first message of a stream, and keep-alives follow it.
type skip struct {
	port                     uint16
	fromClient, afterMessage bool
}

// OnSkip sets the function that is told of each None from a place that had none at the start of the run.
func (r *Run) OnSkip(notify func(clause string)) { r.skips.notify = notify }

// note takes the result of one call of decode, which has had some messages.
func (k *skips) note(d *Decoder, s *stream, result starlark.Value, messages int) {
	k.messages += messages
	s.hadMessage = s.hadMessage || messages > 0
	switch place := (skip{s.port, s.fromClient, s.hadMessage}); {
	case result != starlark.None || d.shipped || slices.Contains(k.usual, place):
	case k.messages < usualMessages:
		k.usual = append(k.usual, place)
	case k.notify != nil:
		k.notify(fmt.Sprintf("%s began to return None for traffic on port %d", d.file, s.port))
	}
}
