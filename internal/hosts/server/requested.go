package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"raftsim/internal/wire/framing"
	"raftsim/raft"
)

// A protocol that raftsim only tries to detect may turn the wire checks off. With wire.decoder, wire.fields or
// wire.keylog, the user has asked for those checks, so a failure is an error.

// requestedDecoding checks that a trial has decoded what the server file asks for.
type requestedDecoding struct{ trial *trial }

// failure returns an error if decoding has stopped.
func (r requestedDecoding) failure() error {
	if u := r.trial; u.trouble != "" && u.file.Wire.Required() {
		return r.errorf("%s", u.trouble)
	}
	return nil
}

func (r requestedDecoding) errorf(format string, args ...any) error {
	u := r.trial
	if u.ctx.Err() != nil {
		return u.interrupted()
	}
	return fmt.Errorf("the messages of %s cannot be checked as wire (line %d) asks: %w\n%s",
		u.file.Name.Text, u.file.Wire.Line, fmt.Errorf(format, args...), wireCommandHint)
}

const wireCommandHint = "`raftsim wire SERVER-FILE` shows the bytes between the nodes, and what they decode to"

// verify returns an error unless the messages have been decoded, and notes the settings that had no effect.
func (r requestedDecoding) verify() error {
	u := r.trial
	d, spec := u.decoder, &u.file.Wire
	if !spec.Required() || d.lastID == 0 && u.file.StartupNodes() == 1 {
		return nil
	}
	if err := r.failure(); err != nil {
		return err
	}
	if u.undecoded() != nil {
		d.abandonReadBy(raft.None)
	}
	undecrypted := r.missingSecrets()
	if err := u.undecoded(); err != nil || undecrypted != nil && !d.keyLog.usedFile {
		return r.errorf("%w", errors.Join(cmp.Or(undecrypted, err), r.unfinishedRead()))
	}
	notes, err := d.mapper.UnmatchedFields()
	if err != nil {
		return r.errorf("%w", err)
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
	for _, note := range notes {
		u.found.notef("%s", note)
	}
	return nil
}

// missingSecrets describes the first port whose connections wire.keylog could not decrypt, or returns nil.
func (r requestedDecoding) missingSecrets() error {
	u := r.trial
	for _, port := range slices.Sorted(maps.Keys(u.foreign)) {
		if errors.As(u.foreign[port], new(secretsError)) {
			return fmt.Errorf("on port %d, %w", port, u.foreign[port])
		}
	}
	return nil
}

// unfinishedRead describes the read for which the user's decoder waits on the oldest connection, or returns nil.
func (r requestedDecoding) unfinishedRead() error {
	// determinism: the order is total
	for _, c := range slices.SortedFunc(maps.Values(r.trial.decoder.connections), (*connection).compare) {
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
