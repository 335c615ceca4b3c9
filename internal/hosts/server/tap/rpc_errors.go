package tap

import (
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// maxOpenCalls bounds the unanswered calls that are remembered of one connection.
const maxOpenCalls = 4096

// openCalls holds the latest Raft request of each unanswered call on a connection, to attribute the call's error.
type openCalls map[uint64]*wire.Message

// note takes in a record and the Raft messages that it holds.
func (c *openCalls) note(r *record.Record, messages []*wire.Message, observer wire.Observer) {
	switch {
	case r.Reply && (len(messages) > 0 || r.Error != ""):
		request := (*c)[r.Call]
		delete(*c, r.Call)
		if o, ok := observer.(wire.ErrorObserver); ok && request != nil && r.Error != "" {
			o.Failed(request, r.Error)
		}
	case r.Call != 0 && len(messages) > 0 && !messages[0].Kind.IsReply():
		if *c == nil || len(*c) == maxOpenCalls {
			*c = openCalls{}
		}
		(*c)[r.Call] = messages[0]
	}
}
