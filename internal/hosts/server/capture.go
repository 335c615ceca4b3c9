package server

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft"
)

// CaptureOptions bound the output of [Capture].
type CaptureOptions struct {
	// Count is the number of items, and Bytes the number of bytes that are shown of each.
	Count, Bytes int
	// Duration is in virtual time.
	Duration time.Duration
}

// Capture runs a server without faults, and prints the bytes between its nodes beside the records and the Raft messages
// that they decode to. It needs no start-up check to pass.
func Capture(ctx context.Context, name string, out io.Writer, o CaptureOptions) error {
	s, err := load(ctx, name, nil)
	if err != nil {
		return err
	}
	if s.file.Wire.None {
		return fmt.Errorf("%s says wire: none; remove that line to see the messages", name)
	}
	assumed := newSurvey(s).found
	assumed.groups = &groupSurvey{logged: map[string]bool{}}
	d, err := newTrial(ctx, s, assumed, false)
	if err != nil {
		return err
	}
	defer d.world.Close()
	c := &capture{CaptureOptions: o, trial: d, streams: map[kernel.Stream]*capturedStream{}}
	d.decoder.capture, d.decoder.lenient = c, true
	d.decoder.scripts = s.newScripts(ctx, func(line string) { c.printf("print: %s\n", printable.Line(line)) })
	d.within(o.Duration, func() bool { return c.Count <= 0 })
	c.finish()
	_, err = io.WriteString(out, c.text.String())
	if ctx.Err() != nil || d.world.Failure() != nil {
		return errors.Join(err, d.failure())
	}
	return err
}

// capture formats the traffic that a [decoder] sees. Its methods do nothing on a nil capture.
type capture struct {
	CaptureOptions
	trial   *trial
	streams map[kernel.Stream]*capturedStream
	order   []kernel.Stream
	text    strings.Builder
}

// capturedStream holds the bytes that have not been shown, which begin at the offset start.
type capturedStream struct {
	pending []byte
	start   int64
}

func (c *capture) printf(format string, args ...any) {
	if c.Count > 0 {
		fmt.Fprintf(&c.text, format, args...)
	}
}

// wrote records bytes before they are decoded. Those of a connection that is not decoded are shown as they come.
func (c *capture) wrote(out kernel.Stream, data []byte, decoded bool) {
	if c == nil {
		return
	}
	s := c.streams[out]
	if s == nil && c.streams[out.Reverse()] == nil && !decoded {
		return // the connection is not between two nodes
	} else if s == nil {
		s = &capturedStream{}
		c.streams[out], c.order = s, append(c.order, out)
	}
	s.pending = append(s.pending, data...)
	if !decoded {
		c.show(out, s.start+int64(len(s.pending)), "not decoded")
	}
}

func (c *capture) decoded(out kernel.Stream, r *record.Record, messages []*wire.Message) {
	if c == nil || c.streams[out] == nil {
		return
	}
	if r.Start > c.streams[out].start {
		c.show(out, r.Start, "no record")
	}
	lines := []string{strings.TrimSpace("record: " + strings.TrimSpace(r.Method+" "+r.Body.Format()) + " " + r.Problem)}
	for _, m := range messages {
		if m.Group != "" {
			lines = append(lines, fmt.Sprintf("message: %v, in group %s", m, m.Group))
		} else {
			lines = append(lines, fmt.Sprintf("message: %v", m))
		}
	}
	c.show(out, r.End, lines...)
}

func (c *capture) failed(out kernel.Stream, err error) {
	if c != nil && err != nil && c.streams[out] != nil {
		s := c.streams[out]
		c.show(out, s.start+int64(len(s.pending)), "error: "+err.Error())
	}
}

// finish shows the bytes that have given no record, which a decoder may still be waiting to complete, and then the
// fields that were recognized or are missing.
func (c *capture) finish() {
	c.trial.decoder.abandonReadBy(raft.None)
	for _, out := range c.order {
		if s := c.streams[out]; len(s.pending) > 0 {
			lines := []string{"no record by the end of the run"}
			if conn, dir := c.trial.decoder.lookup(out); conn != nil && conn.framer.Waiting(dir) != "" {
				lines = append(lines, conn.framer.Waiting(dir))
			}
			c.show(out, s.start+int64(len(s.pending)), lines...)
		}
	}
	if len(c.order) == 0 {
		c.printf("the nodes sent each other no bytes over TCP within %v\n", c.Duration)
	}
	if vocabulary, err := c.trial.decoder.mapper.Vocabulary(); err == nil {
		fmt.Fprintf(&c.text, "\nrecognized so far:\n  %s\n", strings.Join(vocabulary.Describe(), "\n  "))
	}
}

// show prints the bytes of a stream up to an offset, followed by the lines.
func (c *capture) show(out kernel.Stream, end int64, lines ...string) {
	s, layout := c.streams[out], c.trial.server.file.Layout
	n := int(min(max(end-s.start, 0), int64(len(s.pending))))
	c.printf("%.3fs  %v to %v, port %d, %d bytes at offset %d\n", c.trial.world.Now().Seconds(),
		layout.NodeAt(out.From.Addr()), layout.NodeAt(out.To.Addr()), dialed(out).To.Port(), n, s.start)
	for line := range strings.Lines(hex.Dump(s.pending[:min(n, c.Bytes)])) {
		c.printf("  %s", line[4:])
	}
	if n > c.Bytes {
		c.printf("  (%d more)\n", n-c.Bytes)
	}
	for _, line := range lines {
		c.printf("  %s\n", printable.Line(line))
	}
	s.pending, s.start = s.pending[n:], s.start+int64(n)
	c.Count--
}
