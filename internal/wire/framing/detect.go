package framing

import (
	"fmt"

	"golang.org/x/net/http2"
)

// match says whether bytes begin a protocol's stream.
type match uint8

const (
	no match = iota
	undecided
	yes
)

// detect sets the protocol from the client's first bytes, unless it needs more. It returns the length of a preamble
// that is not part of the protocol's messages.
//
// The first candidate that may still match decides, so the result does not depend on how many bytes have arrived.
func (c *Conn) detect(b []byte) (int, error) {
	switch found := startsTLS(b); {
	case found == yes && c.secrets == nil:
		return 0, errNoSecrets
	case found == yes:
		c.protocol = newTLS(c)
		return 0, nil
	case found == undecided:
		return 0, nil
	}
	if found, err := c.detectCustom(b); found != no || err != nil {
		return 0, err
	}
	candidates := []struct {
		match    match
		preamble int
		protocol func() protocol
	}{
		{hasPrefix(b, http2.ClientPreface), len(http2.ClientPreface), func() protocol { return newHTTP2(c) }},
		{startsHTTP1(b), 0, func() protocol { return &http1{conn: c} }},
		{startsHashicorp(b), 0, func() protocol { return &hashicorp{conn: c} }},
		// rqlite, Consul and Nomad share a port between protocols, and select one with the first byte.
		{startsHashicorp(b[1:]), 1, func() protocol { return &hashicorp{conn: c} }},
		{startsGob(b), 0, func() protocol { return &gobStream{conn: c} }},
		{startsJSON(b), 0, func() protocol { return &jsonStream{conn: c} }},
	}
	for _, candidate := range candidates {
		switch candidate.match {
		case yes:
			c.protocol = candidate.protocol()
			return candidate.preamble, nil
		case undecided:
			return 0, nil
		}
	}
	return 0, c.unknownProtocol(b)
}

func (c *Conn) unknownProtocol(b []byte) error {
	advice := "; wire.decoder can teach raftsim the protocol"
	if len(c.offered) > 0 && c.offered[0].File != "" {
		advice = fmt.Sprintf(", which the prefixes or the detect function of %s rule out", c.offered[0].File)
	}
	return fmt.Errorf("%w: a connection begins with %q%s", ErrUnknownProtocol, b[:min(len(b), 24)], advice)
}

func hasPrefix(b []byte, prefix string) match {
	n := min(len(b), len(prefix))
	switch {
	case string(b[:n]) != prefix[:n]:
		return no
	case n < len(prefix):
		return undecided
	}
	return yes
}
