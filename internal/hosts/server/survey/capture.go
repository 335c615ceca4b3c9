package survey

import (
	"context"
	"errors"
	"fmt"
	"io"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/server/trial"
)

// Capture runs a server without faults, and prints the bytes between its nodes beside the records and the Raft messages
// that they decode to. It needs no start-up check to pass.
func Capture(ctx context.Context, name string, out io.Writer, o tap.CaptureOptions) error {
	s, err := server.Load(ctx, name, nil)
	if err != nil {
		return err
	}
	if s.File().Wire.None {
		return fmt.Errorf("%s says wire: none; remove that line to see the messages", name)
	}
	d, err := trial.New(ctx, s, declared(s.File()), trial.Options{Census: &trial.Census{}})
	if err != nil {
		return err
	}
	defer d.World().Close()
	c := d.Cluster().Decoder().StartCapture(o, d.World().Now)
	d.Within(o.Duration, c.Full)
	_, err = io.WriteString(out, c.Finish())
	if ctx.Err() != nil || d.World().Failure() != nil {
		return errors.Join(err, d.Failure())
	}
	return err
}
