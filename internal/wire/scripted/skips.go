package scripted

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"unicode"

	"go.starlark.net/starlark"

	"raftsim/internal/wire"
)

// usualMessages is the number of messages at the start of a run that show which traffic a decoder usually skips.
const usualMessages = 16

// skips notices when a user's decoder returns None for a new kind of unit. None stands for traffic which is not Raft's,
// but it is also the result for a message that the decoder has no branch for.
type skips struct {
	notify   func(wire.Skip)
	messages int
	usual    []skip
}

// skip is a kind of skipped unit. Handshakes precede the first message of a stream, and keep-alives follow it.
type skip struct {
	port                     uint16
	fromClient, afterMessage bool
	shape                    string
}

// OnSkip sets the function that is told of each None for a kind of unit that had none at the start of the run.
func (r *Run) OnSkip(notify func(wire.Skip)) { r.skips.notify = notify }

// note takes the result of one call of decode, which has read a unit and found some messages in it.
func (k *skips) note(d *Decoder, s *stream, unit []byte, result starlark.Value, messages int) {
	k.messages += messages
	s.hadMessage = s.hadMessage || messages > 0
	if result != starlark.None || d.shipped {
		return
	}
	switch kind := (skip{s.port, s.fromClient, s.hadMessage, shapeOf(unit, s.hadMessage)}); {
	case slices.Contains(k.usual, kind):
	case k.messages < usualMessages:
		k.usual = append(k.usual, kind)
	case k.notify != nil:
		k.notify(wire.Skip{
			From: s.from, To: s.to, Dismissal: "return [] if it is not Raft's",
			Reason: fmt.Sprintf("%s began to return None for traffic on port %d; decode that message", d.file, s.port),
		})
	}
}

// variable matches the words of a text that may be counters, times or IDs.
var variable = regexp.MustCompile(`[[:alnum:]]*[0-9][[:alnum:]]*`)

// shapeOf returns the part of a unit that stays the same among units of one type: the words of a text, or else the
// length and the first byte. A handshake may begin with its sender's ID instead of a type.
func shapeOf(unit []byte, afterMessage bool) string {
	binary := func(r rune) bool { return r > unicode.MaxASCII || !unicode.IsPrint(r) && !unicode.IsSpace(r) }
	switch {
	case !bytes.ContainsFunc(unit, binary):
		return string(variable.ReplaceAll(unit, nil))
	case afterMessage:
		return fmt.Sprint(len(unit), unit[0])
	}
	return fmt.Sprint(len(unit))
}
