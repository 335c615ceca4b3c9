// Package tlsclient is a deterministic client for TLS 1.3 (RFC 8446), and for TLS 1.2 (RFC 5246) with ECDHE and AEAD
// suites. crypto/tls cannot run in a simulation, because it blocks and takes its keys from the system.
//
// The client is not secure: its keys follow from a seed, and it does not verify the server's signature. It does verify
// the server's certificate chain and Finished message, so a wrong configuration fails as it would with any client.
package tlsclient

import (
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"raftsim/internal/util/tlsrecord"
)

const (
	// maxPlaintext is the capacity of a record, and maxMessage bounds a handshake message.
	maxPlaintext, maxMessage = 1 << 14, 1 << 18

	messageHeaderSize = 4
)

var errMalformed = errors.New("the server's TLS handshake is malformed")

// Config describes one connection.
type Config struct {
	// Roots verifies the server's certificate as of Now. If it is nil, any certificate is accepted.
	Roots *x509.CertPool
	Now   time.Time
	// ServerName, if set, is sent to the server. With Roots, the certificate must be valid for it.
	ServerName string
	// Certificate, if set, is presented to a server that asks for one.
	Certificate *tls.Certificate
	// Protocol, if set, is offered with ALPN.
	Protocol string
	// Seed decides all random values.
	Seed uint64
}

// Conn is the state of a connection. The caller moves the bytes: it passes what arrives to [Conn.Feed], and sends what
// [Conn.Output] returns.
type Conn struct {
	handshake
	// in and out are nil while records are not encrypted. nextIn takes over at the ChangeCipherSpec of TLS 1.2.
	in, out, nextIn *tlsrecord.Cipher
	// input and messages hold the start of a record and of a handshake message.
	input, messages []byte
	// unsent is the application data that waits for the handshake.
	unsent, output []byte
	established    bool
}

// New starts a handshake.
func New(config Config) (*Conn, error) {
	c := &Conn{}
	c.Config, c.random = config, rand.NewChaCha8(sha256.Sum256(binary.BigEndian.AppendUint64(nil, config.Seed)))
	c.clientRandom = c.randomBytes(tlsrecord.RandomSize)
	return c, c.sendHello(firstGroup, nil)
}

// Established reports whether application data may have been sent.
func (c *Conn) Established() bool { return c.established }

// Output returns the bytes to send, and forgets them.
func (c *Conn) Output() []byte {
	output := c.output
	c.output = nil
	return output
}

// Write queues application data.
func (c *Conn) Write(data []byte) {
	if c.established {
		c.writeRecords(tlsrecord.ApplicationData, data)
	} else {
		c.unsent = append(c.unsent, data...)
	}
}

func (c *Conn) establish() {
	c.established = true
	c.Write(c.unsent)
	c.unsent, c.transcript = nil, nil
}

func (c *Conn) writeRecords(content byte, data []byte) {
	for part := range slices.Chunk(data, maxPlaintext) {
		if c.out == nil {
			c.output = append(append(c.output, tlsrecord.Header(content, len(part))...), part...)
		} else {
			c.output = append(c.output, c.out.Seal(content, part)...)
		}
	}
}

// Feed handles bytes from the server, and returns their application data. An error ends the connection. It is io.EOF
// if the server has closed it in order.
func (c *Conn) Feed(data []byte) (plain []byte, err error) {
	c.input = append(c.input, data...)
	for err == nil && len(c.input) >= tlsrecord.HeaderSize {
		header := c.input[:tlsrecord.HeaderSize]
		if header[0] < tlsrecord.ChangeCipherSpec || header[0] > tlsrecord.ApplicationData {
			return plain, errors.New("the server does not speak TLS on this port")
		}
		end := len(header) + int(binary.BigEndian.Uint16(header[3:]))
		if len(c.input) < end {
			break
		}
		var part []byte
		part, err = c.handleRecord(header, c.input[len(header):end])
		plain, c.input = append(plain, part...), c.input[end:]
	}
	return plain, err
}

func (c *Conn) handleRecord(header, payload []byte) (plain []byte, err error) {
	content := header[0]
	if content == tlsrecord.ChangeCipherSpec { // in TLS 1.3 it means nothing
		if c.nextIn != nil {
			c.in, c.nextIn = c.nextIn, nil
		}
		return nil, nil
	}
	if c.in != nil {
		var ok bool
		if content, payload, ok = c.in.Open(header, payload); !ok {
			return nil, errors.New("a TLS record from the server does not decrypt")
		}
	}
	switch {
	case content == tlsrecord.Alert:
		return nil, c.alertError(payload)
	case content == tlsrecord.Handshake:
		return nil, c.handleMessages(payload)
	case !c.established:
		return nil, errMalformed
	}
	return payload, nil
}

// alertError returns nil for a warning, after which the connection continues. In TLS 1.3 the level does not count, and
// only user_canceled is no error (RFC 8446 §6).
func (c *Conn) alertError(alert []byte) error {
	const warning, closeNotify, userCanceled = 1, 0, 90
	switch {
	case len(alert) != 2:
		return errMalformed
	case alert[1] == closeNotify:
		return io.EOF
	case c.tls13 && alert[1] == userCanceled, !c.tls13 && alert[0] == warning:
		return nil
	case c.asked && c.Certificate == nil:
		return fmt.Errorf("the server reports %w; it wants a certificate, so set cert and key under client.tls",
			tls.AlertError(alert[1]))
	}
	return fmt.Errorf("the server reports %w", tls.AlertError(alert[1]))
}

func (c *Conn) handleMessages(data []byte) error {
	c.messages = append(c.messages, data...)
	for len(c.messages) >= messageHeaderSize {
		end := messageHeaderSize + int(binary.BigEndian.Uint32(c.messages)&(1<<24-1))
		if end > maxMessage {
			return errMalformed
		}
		if len(c.messages) < end {
			break
		}
		message := c.messages[:end]
		c.messages = c.messages[end:]
		if err := c.handleMessage(message); err != nil {
			return err
		}
	}
	return nil
}
