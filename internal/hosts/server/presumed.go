package server

import (
	"time"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/operator"
	"raftsim/raft/kv"
)

// presumptions records the writes that count as rejected only by a default of their protocol.
type presumptions struct {
	byKey map[string][]operator.PresumedRejection
}

func (p *presumptions) record(q *kv.Request, begun time.Duration, reply *serverclient.Reply) {
	if reply.Presumed == "" || q.Op == kv.Get {
		return
	}
	if p.byKey == nil {
		p.byKey = map[string][]operator.PresumedRejection{}
	}
	p.byKey[q.Key] = append(p.byKey[q.Key], operator.PresumedRejection{Request: *q, At: begun, Error: reply.Presumed})
}

// PresumedRejections implements [operator.Presuming].
func (p *presumptions) PresumedRejections(key string) []operator.PresumedRejection {
	return p.byKey[key]
}
