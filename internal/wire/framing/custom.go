package framing

import "raftsim/internal/wire/record"

// Custom is a protocol that this package does not know.
type Custom struct {
	// Prefixes lists the bytes with which a client may begin. Without any, the protocol takes every connection.
	Prefixes []string
	// Detect, if set, narrows the prefixes. It reports whether a client's first bytes are the protocol's, once enough of
	// them have arrived to decide.
	Detect func(b []byte) (accepted, decided bool, err error)
	// File names the user's decoder. It is empty for a protocol that comes with raftsim.
	File string
	// Waiting describes the read that Decode could not complete, or returns "".
	Waiting func(dir Direction) string
	// Decode decodes the unit at the start of b. It returns the number of bytes consumed, or 0 if it needs more.
	Decode func(dir Direction, b []byte) (int, []record.Record, error)
}

// Offer makes a new connection try the protocols, in order, before the built-in ones.
func (c *Conn) Offer(protocols []Custom) { c.offered = protocols }

// Waiting describes the read for which an offered protocol needs more bytes, or returns "".
func (c *Conn) Waiting(dir Direction) string {
	switch p := c.protocol.(type) {
	case customStream:
		return p.Waiting(dir)
	case *tlsStream:
		return p.inner.Waiting(dir)
	}
	return ""
}

// Unconsumed returns the number of bytes that the user's decoder has been offered and has not consumed.
func (c *Conn) Unconsumed(dir Direction) int {
	switch p := c.protocol.(type) {
	case customStream:
		if p.File != "" {
			return len(c.inputs[dir].pending)
		}
	case *tlsStream:
		return p.inner.Unconsumed(dir)
	}
	return 0
}

func (c *Conn) offersAll() bool {
	return len(c.offered) > 0 && len(c.offered[0].Prefixes) == 0 && c.offered[0].Detect == nil
}

// detectCustom is [Conn.detect] for the offered protocols.
func (c *Conn) detectCustom(b []byte) (match, error) {
	for _, custom := range c.offered {
		found, err := custom.matches(b)
		if found == yes {
			c.protocol = customStream{c, custom}
		}
		if found != no || err != nil {
			return found, err
		}
	}
	return no, nil
}

func (p *Custom) matches(b []byte) (match, error) {
	best := no
	if len(p.Prefixes) == 0 {
		best = yes
	}
	for _, prefix := range p.Prefixes {
		best = max(best, hasPrefix(b, prefix))
	}
	if best != yes || p.Detect == nil {
		return best, nil
	}
	switch accepted, decided, err := p.Detect(b); {
	case !decided:
		return undecided, err
	case !accepted:
		return no, err
	default:
		return yes, err
	}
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
