package mapping

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// calls pairs replies with requests, where the pairing is certain.
type calls struct {
	streams recent[streamKey, stream]
	byID    recent[idKey, []*wire.Message]
}

type streamKey struct {
	conn, call uint64
	// fromServer is the direction of the requests.
	fromServer bool
}

// stream counts the unanswered requests of an RPC or a stream. A receiver may drop a request or answer out of order,
// so a reply is paired only if its request has been the only one in flight.
type stream struct {
	unanswered int
	only       *wire.Message
	// group is the group of all those requests, or "". mixed is set if they have several.
	group string
	mixed bool
}

type idKey struct {
	from, to raftdef.NodeID
	group    string
	id       uint64
}

// request notes a request, which is nil if it is not Raft's.
func (c *calls) request(link Link, r *record.Record, request *wire.Message) {
	key := streamKey{link.Conn, r.Call, r.Reply}
	s := c.streams.get(key)
	if request != nil && s.unanswered == 0 {
		s.group = request.Group
	} else if request != nil && request.Group != s.group {
		s.group, s.mixed = "", true
	}
	if s.unanswered++; s.unanswered > 1 {
		request = nil
	}
	s.only = request
	c.streams.put(key, s)
}

// peek returns the request that the record would answer, or nil.
func (c *calls) peek(link Link, r *record.Record) *wire.Message {
	return c.streams.get(streamKey{link.Conn, r.Call, !r.Reply}).only
}

// group returns the group of the requests that the record may answer, or "", and whether they have several.
func (c *calls) group(link Link, r *record.Record) (name string, mixed bool) {
	s := c.streams.get(streamKey{link.Conn, r.Call, !r.Reply})
	return s.group, s.mixed
}

// answer notes a reply, and returns its request or nil.
func (c *calls) answer(link Link, r *record.Record) *wire.Message {
	key := streamKey{link.Conn, r.Call, !r.Reply}
	s := c.streams.get(key)
	if s.unanswered > 1 {
		c.streams.put(key, stream{unanswered: s.unanswered - 1, group: s.group, mixed: s.mixed})
	} else {
		c.streams.delete(key)
	}
	return s.only
}

func (c *calls) forget(conn uint64) {
	c.streams.delete(streamKey{conn: conn})
	c.streams.delete(streamKey{conn: conn, fromServer: true})
}

// maxReuse is the number of requests with one ID that are remembered.
const maxReuse = 8

// requestWithID notes a request that carries an ID. It is kept after the reply, because the network may duplicate it.
func (c *calls) requestWithID(link Link, id uint64, request *wire.Message) {
	for _, group := range slices.Compact([]string{request.Group, ""}) { // the reply may not name the group
		key := idKey{link.From, link.To, group, id}
		if earlier := c.byID.get(key); len(earlier) <= maxReuse {
			c.byID.put(key, append(earlier, request))
		}
	}
}

// answerByID returns the request with the ID, or nil. A node reuses IDs after a restart; then the request must be the
// only one with the term of an accepting reply.
func (c *calls) answerByID(link Link, group string, id uint64, acceptedTerm int64) *wire.Message {
	requests := c.byID.get(idKey{link.To, link.From, group, id})
	if len(requests) == 1 {
		return requests[0]
	}
	var found *wire.Message
	for _, request := range requests {
		if request.Term == acceptedTerm {
			if found != nil || len(requests) > maxReuse {
				return nil
			}
			found = request
		}
	}
	return found
}

// generation is the number of insertions for which a [recent] keeps a key at least.
const generation = 1 << 13

// recent is a map that evicts the keys that have not been written for a long time.
type recent[K comparable, V any] struct{ current, previous map[K]V }

func (r *recent[K, V]) get(key K) V {
	if v, ok := r.current[key]; ok {
		return v
	}
	return r.previous[key]
}

func (r *recent[K, V]) put(key K, v V) {
	if r.current == nil || len(r.current) == generation {
		r.current, r.previous = map[K]V{}, r.current
	}
	r.current[key] = v
}

func (r *recent[K, V]) delete(key K) {
	delete(r.current, key)
	delete(r.previous, key)
}
