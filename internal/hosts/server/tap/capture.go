package tap

import (
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// CaptureOptions bound the output of a [Capture].
type CaptureOptions struct {
	// Count is the number of items, and Bytes the number of bytes that are shown of each.
	Count, Bytes int
	// Duration is in virtual time.
	Duration time.Duration
}

// Capture formats the traffic that a [Decoder] sees. Its unexported methods do nothing on a nil Capture.
type Capture struct {
	CaptureOptions
	decoder *Decoder
	now     func() time.Duration
	streams map[kernel.Stream]*capturedStream
	order   []kernel.Stream
	text    strings.Builder
}

// capturedStream holds the bytes that have not been shown, which begin at the offset start.
type capturedStream struct {
	pending []byte
	start   int64
}

// StartCapture makes the decoder lenient, and formats its traffic. now returns the virtual time.
func (d *Decoder) StartCapture(o CaptureOptions, now func() time.Duration) *Capture {
	d.capture = &Capture{CaptureOptions: o, decoder: d, now: now, streams: map[kernel.Stream]*capturedStream{}}
	d.Lenient = true
	return d.capture
}

// Full reports whether all items have been shown.
func (c *Capture) Full() bool { return c.Count <= 0 }

func (c *Capture) scriptPrinted(line string) {
	if c != nil {
		c.printf("print: %s\n", printable.Line(line))
	}
}

func (c *Capture) printf(format string, args ...any) {
	if c.Count > 0 {
		fmt.Fprintf(&c.text, format, args...)
	}
}

// wrote records bytes before they are decoded. Those of a connection that is not decoded are shown as they come.
func (c *Capture) wrote(out kernel.Stream, data []byte, decoded bool) {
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

func (c *Capture) decoded(out kernel.Stream, r *record.Record, messages []*wire.Message) {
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

func (c *Capture) failed(out kernel.Stream, err error) {
	if c != nil && err != nil && c.streams[out] != nil {
		s := c.streams[out]
		c.show(out, s.start+int64(len(s.pending)), "error: "+err.Error())
	}
}

// Finish shows the bytes that have given no record, which a decoder may still be waiting to complete, and then the
// fields that were recognized or are missing. It returns the whole text.
func (c *Capture) Finish() string {
	c.decoder.abandonReadBy(raftdef.None)
	for _, out := range c.order {
		if s := c.streams[out]; len(s.pending) > 0 {
			lines := []string{"no record by the end of the run"}
			if conn, dir := c.decoder.lookup(out); conn != nil && conn.framer.Waiting(dir) != "" {
				lines = append(lines, conn.framer.Waiting(dir))
			}
			c.show(out, s.start+int64(len(s.pending)), lines...)
		}
	}
	if len(c.order) == 0 {
		c.printf("the nodes sent each other no bytes over TCP within %v\n", c.Duration)
	}
	if vocabulary, err := c.decoder.mapper.Vocabulary(); err == nil {
		fmt.Fprintf(&c.text, "\nrecognized so far:\n  %s\n", strings.Join(vocabulary.Describe(), "\n  "))
	}
	return c.text.String()
}

// show prints the bytes of a stream up to an offset, followed by the lines.
func (c *Capture) show(out kernel.Stream, end int64, lines ...string) {
	s, layout := c.streams[out], c.decoder.config.Layout
	n := int(min(max(end-s.start, 0), int64(len(s.pending))))
	c.printf("%.3fs  %v to %v, port %d, %d bytes at offset %d\n", c.now().Seconds(),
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
