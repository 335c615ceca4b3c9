package server

import (
	"context"
	"errors"
	"fmt"
	"io"

	"raftsim/internal/hosts/server/tap"
)

// Capture runs a server without faults, and prints the bytes between its nodes beside the records and the Raft messages
// that they decode to. It needs no start-up check to pass.
func Capture(ctx context.Context, name string, out io.Writer, o tap.CaptureOptions) error {
	s, err := load(ctx, name, nil)
	if err != nil {
		return err
	}
	if s.file.Wire.None {
		return fmt.Errorf("%s says wire: none; remove that line to see the messages", name)
	}
	assumed := s.declared()
	assumed.groups = &groupSurvey{logged: map[string]bool{}}
	d, err := newTrial(ctx, s, assumed, false)
	if err != nil {
		return err
	}
	defer d.world.Close()
	c := d.decoder.StartCapture(o, d.world.Now)
	d.within(o.Duration, c.Full)
	_, err = io.WriteString(out, c.Finish())
	if ctx.Err() != nil || d.world.Failure() != nil {
		return errors.Join(err, d.failure())
	}
	return err
}
