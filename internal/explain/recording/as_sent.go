package recording

import (
	"fmt"

	"raftsim/internal/explain/words"
	"raftsim/internal/wire"
)

// The built-in Raft's messages always have a valid position. This file describes the appends that do not, with the
// numbers that were sent and no others.

// irregularAppend returns a noun phrase for such an append, or "" for any other message, which may be nil.
func irregularAppend(m *wire.Message) string {
	switch {
	case m == nil || m.Kind != wire.Append:
		return ""
	case m.Flaw.Kind != 0 && len(m.Entries) == 0:
		return "an empty append with " + m.Flaw.String()
	case m.Flaw.Kind != 0:
		return "an append with " + m.Flaw.String()
	case !m.Has.All(wire.HasIndex) && len(m.Entries) > 0:
		return "an append of " + words.Count(len(m.Entries), "command")
	}
	return ""
}

// irregularDelivery describes the arrival of such an append or of its reply, or returns "".
func irregularDelivery(m *wire.Message) string {
	if text := irregularAppend(m); text != "" {
		return fmt.Sprintf("%v receives from %v, leader of term %d, %s", m.To, m.From, m.Term, text)
	}
	text := irregularAppend(m.Request)
	switch {
	case text == "" || !m.Has.All(wire.HasOK):
		return ""
	case m.OK:
		return fmt.Sprintf("%v learns that %v accepted %s", m.To, m.From, text)
	}
	return fmt.Sprintf("%v learns that %v rejected %s", m.To, m.From, text)
}
