package tap

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// Undecoded returns the reason why the messages so far cannot be checked, or nil if they can.
func (d *Decoder) Undecoded() error {
	switch {
	case d == nil:
		return errors.New("the server file says wire: none")
	case d.trouble != "" && d.config.SchemaProblem != nil:
		return fmt.Errorf("%s; %w", d.trouble, d.config.SchemaProblem)
	case d.trouble != "":
		return errors.New(d.trouble)
	case d.keyLog.incomplete():
		return errors.New("the secrets of some TLS connections are unknown; every node must write the file in wire.keylog")
	case d.lastID == 0:
		return errors.New("the nodes opened no TCP connection to each other")
	}
	_, err := d.mapper.Vocabulary()
	if err == nil {
		return nil
	}
	if ports := slices.Sorted(maps.Keys(d.foreign)); len(ports) > 0 {
		err = fmt.Errorf("%w; on port %d, %w", err, ports[0], d.foreign[ports[0]])
	}
	if d.config.SchemaProblem != nil {
		err = fmt.Errorf("%w; %w", err, d.config.SchemaProblem)
	}
	return err
}

// Unclassified returns a line for each kind of message so far that may be Raft's, but is not decoded.
func (d *Decoder) Unclassified() []string {
	if d == nil {
		return nil
	}
	return d.mapper.Unclassified()
}

// Learned returns the protocol of a vocabulary, with what the decoder has found out about ports and TLS.
func (d *Decoder) Learned(vocabulary *mapping.Vocabulary) *Protocol {
	ports := slices.Sorted(maps.Keys(d.foreign))
	return &Protocol{vocabulary.Learned(), vocabulary.Dialect(), ports, len(d.keyLog.known) > 0}
}

// SawForeign reports whether a connection has had an unknown protocol.
func (d *Decoder) SawForeign() bool { return len(d.foreign) > 0 }

// Verify returns an error unless the messages have been decoded, and notes the settings that had no effect.
func (d *Decoder) Verify(spec *serverfile.Wire) (notes []string, err error) {
	if d.Undecoded() != nil {
		d.abandonReadBy(raftdef.None)
	}
	undecrypted := d.missingSecrets()
	if err := d.Undecoded(); err != nil || undecrypted != nil && !d.keyLog.usedFile {
		return nil, errors.Join(cmp.Or(undecrypted, err), d.unfinishedRead())
	}
	notes, err = d.mapper.UnmatchedFields()
	if err != nil {
		return nil, err
	}
	if spec.Decoder.Line > 0 && !d.scripts.Used(0) {
		notes = append(notes, "wire.decoder has no effect so far: its prefixes or its detect function took no connection")
	}
	if undecrypted != nil {
		notes = append(notes, "not decoded: "+undecrypted.Error())
	}
	if spec.KeyLog != nil && !d.keyLog.usedFile {
		notes = append(notes, "wire.keylog has no effect: no connection between the nodes needed a secret from it")
	}
	return notes, nil
}

// missingSecrets describes the first port whose connections wire.keylog could not decrypt, or returns nil.
func (d *Decoder) missingSecrets() error {
	for _, port := range slices.Sorted(maps.Keys(d.foreign)) {
		if errors.As(d.foreign[port], new(secretsError)) {
			return fmt.Errorf("on port %d, %w", port, d.foreign[port])
		}
	}
	return nil
}

// unfinishedRead describes the read for which the user's decoder waits on the oldest connection, or returns nil.
func (d *Decoder) unfinishedRead() error {
	// determinism: the order is total
	for _, c := range slices.SortedFunc(maps.Values(d.connections), (*connection).compare) {
		for _, dir := range []framing.Direction{framing.FromClient, framing.FromServer} {
			if c.framer.Unconsumed(dir) > 0 {
				return errors.New(c.framer.Waiting(dir))
			}
		}
	}
	return nil
}

const (
	// A decoder is stuck after maxStalls writes of at most smallWrite bytes that have completed no message.
	maxStalls  = 16
	smallWrite = 4 << 10
)

// checkStall returns an error if the user's decoder waits for the rest of a message that the sender has finished, as it
// does after a wrong length. A large message arrives in large or consecutive writes. Small writes, each after all
// earlier bytes have been delivered, are further messages.
func (c *connection) checkStall(dir framing.Direction, written int) error {
	s, unconsumed := &c.streams[dir], c.framer.Unconsumed(dir)
	switch {
	case unconsumed <= s.unconsumed || s.decoded > s.written:
		s.stalls = 0
	case written <= smallWrite && s.delivered >= s.written:
		s.stalls++
	}
	s.unconsumed, s.written = unconsumed, s.written+int64(written)
	if s.stalls < maxStalls {
		return nil
	}
	return fmt.Errorf("%s; %d later writes have not completed the message, so is its length decoded correctly?",
		c.framer.Waiting(dir), maxStalls)
}
