package trial

import "fmt"

// A protocol that raftsim only tries to detect may turn the wire checks off. With wire.decoder, wire.fields or
// wire.keylog, the user has asked for those checks, so a failure is an error.

// requestedDecoding checks that a trial has decoded what the server file asks for.
type requestedDecoding struct{ trial *Trial }

// failure returns an error if decoding has stopped.
func (r requestedDecoding) failure() error {
	if u := r.trial; u.decoder.Trouble() != "" && u.file.Wire.Required() {
		return r.errorf("%s", u.decoder.Trouble())
	}
	return nil
}

func (r requestedDecoding) errorf(format string, args ...any) error {
	u := r.trial
	if u.ctx.Err() != nil {
		return u.Interrupted()
	}
	return fmt.Errorf("the messages of %s cannot be checked as wire (line %d) asks: %w\n%s",
		u.file.Name.Text, u.file.Wire.Line, fmt.Errorf(format, args...), wireCommandHint)
}

const wireCommandHint = "`raftsim wire SERVER-FILE` shows the bytes between the nodes, and what they decode to"

// verify returns an error unless the messages have been decoded, and notes the settings that had no effect.
func (r requestedDecoding) verify() error {
	u := r.trial
	if !u.file.Wire.Required() || !u.decoder.Connected() && u.file.StartupNodes() == 1 {
		return nil
	}
	if err := r.failure(); err != nil {
		return err
	}
	notes, err := u.decoder.Verify(&u.file.Wire)
	if err != nil {
		return r.errorf("%w", err)
	}
	u.found.Summary = append(u.found.Summary, notes...)
	return nil
}
