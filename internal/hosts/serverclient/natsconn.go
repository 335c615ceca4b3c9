package serverclient

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// natsConn implements request and reply in the NATS client protocol.
type natsConn struct {
	conn  Conn
	dead  bool
	input []byte
	// inbox is the prefix of reply subjects. A request's number completes it.
	inbox   string
	sent    int
	pending map[string]func(payload []byte, err error)
}

func (c *natsConn) handshake() {
	const options = `{"verbose":false,"headers":true,"no_responders":true}`
	c.conn.Send(fmt.Appendf(nil, "CONNECT %s\r\nSUB %s.* 1\r\n", options, c.inbox))
}

// request publishes a message and waits for the first reply.
//
// A publish reaches every node that believes it leads the stream, and a delayed copy can be stored long after the first
// was acknowledged. JetStream discards that copy only if the message has an ID.
func (c *natsConn) request(subject, body string, done func([]byte, error)) {
	c.sent++
	replyTo := c.inbox + "." + strconv.Itoa(c.sent)
	c.pending[replyTo] = done
	header := "NATS/1.0\r\nNats-Msg-Id: " + replyTo + "\r\n\r\n"
	message := header + body
	c.conn.Send(fmt.Appendf(nil, "HPUB %s %s %d %d\r\n%s\r\n", subject, replyTo, len(header), len(message), message))
}

func (c *natsConn) received(data []byte) {
	c.input = append(c.input, data...)
	for !c.dead {
		line, rest, complete := bytes.Cut(c.input, []byte("\r\n"))
		if !complete {
			return
		}
		switch words := strings.Fields(string(line)); {
		case len(words) == 0:
		case words[0] == "PING":
			c.conn.Send([]byte("PONG\r\n"))
		case words[0] == "-ERR":
			c.closed(fmt.Errorf("NATS: %.200q", line))
		case words[0] == "MSG" || words[0] == "HMSG":
			size, err := strconv.Atoi(words[len(words)-1])
			if err != nil || size < 0 || size > maxResponse {
				c.closed(fmt.Errorf("malformed NATS message %.200q", line))
				return
			}
			if len(rest) < size {
				return
			}
			c.deliver(words[1], rest[:size])
			rest = rest[size:]
		}
		c.input = rest
	}
}

func (c *natsConn) deliver(subject string, payload []byte) {
	done := c.pending[subject]
	delete(c.pending, subject)
	switch {
	case done == nil:
	case bytes.HasPrefix(payload, []byte("NATS/1.0 503")):
		done(nil, fmt.Errorf("%w to JetStream: no responders", ErrNotSent))
	default:
		done(payload, nil)
	}
}

func (c *natsConn) closed(err error) {
	c.dead = true
	c.conn.Close()
	for _, subject := range slices.Sorted(maps.Keys(c.pending)) {
		c.pending[subject](nil, err)
	}
}
