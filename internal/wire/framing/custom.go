package framing

import "raftsim/internal/wire/record"

// Custom is a protocol that this package does not know.
type Custom struct {
	// Prefixes lists the bytes with which a client may begin. Without any, the protocol takes every connection.
	Prefixes []string
	// Decode decodes the unit at the start of b. It returns the number of bytes consumed, or 0 if it needs more.
	Decode func(dir Direction, b []byte) (int, []record.Record, error)
}

// Offer makes a new connection try the protocols, in order, before the built-in ones.
func (c *Conn) Offer(protocols []Custom) { c.offered = protocols }

func (c *Conn) offersAll() bool { return len(c.offered) > 0 && len(c.offered[0].Prefixes) == 0 }

// detectCustom is [Conn.detect] for the offered protocols.
func (c *Conn) detectCustom(b []byte) match {
	for _, custom := range c.offered {
		best := no
		if len(custom.Prefixes) == 0 {
			best = yes
		}
		for _, prefix := range custom.Prefixes {
			best = max(best, hasPrefix(b, prefix))
		}
		if best == yes {
			c.protocol = customStream{c, custom}
		}
		if best != no {
			return best
		}
	}
	return no
}

type customStream struct {
	conn *Conn
	Custom
}

func (s customStream) step(dir Direction, b []byte, at int64) (int, error) {
	n, records, err := s.Decode(dir, b)
	for _, r := range records {
		r.Start, r.End = at, at+int64(n)
		s.conn.emit(r)
	}
	return n, err
}
