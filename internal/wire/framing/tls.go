package framing

import (
	"errors"
	"fmt"
	"math"

	"raftsim/internal/util/tlsrecord"
	"raftsim/internal/wire/record"
)

// Secrets returns a session secret by its label and client random in the NSS key log format, or nil. The sender of the
// bytes that are being decoded has derived the secret already, but may not have logged it.
type Secrets func(sender Direction, label string, clientRandom []byte) []byte

// Decrypt makes a new connection decode the protocol inside TLS 1.3, or inside an AEAD suite of TLS 1.2.
func (c *Conn) Decrypt(secrets Secrets) { c.secrets = secrets }

// AwaitSecrets makes a new connection keep the records whose secret is unknown, instead of failing. Each later call of
// [Conn.Feed] for their direction, which needs no data, tries them again.
func (c *Conn) AwaitSecrets() { c.patient = true }

// Undecrypted reports whether records of a direction wait for a secret. The receiver cannot have acted on application
// data in them until it has read up to the returned offset.
func (c *Conn) Undecrypted(dir Direction) (offset int64, waiting bool) {
	s, ok := c.protocol.(*tlsStream)
	if !ok || s.halves[dir].blockedAt == 0 {
		return 0, false
	}
	switch half := &s.halves[dir]; {
	case half.established:
		return half.blockedAt, true
	case !s.halves[FromClient].encrypts: // the client completes its handshake first
		return math.MaxInt64, true
	default:
		return half.blockedAt + 1, true
	}
}

// Types of handshake messages (RFC 8446).
const tlsClientHello, tlsServerHello, tlsFinished, tlsKeyUpdate = 1, 2, 20, 24

var (
	errNoSecrets = fmt.Errorf("%w: the connection uses TLS, and its secrets are unknown; have the program write them to "+
		"a file, as with SSLKEYLOGFILE, and name that in wire.keylog", ErrUnknownProtocol)
	errTLSHandshake = errors.New("a TLS handshake is malformed, or uses early data")
	errTLSRecord    = errors.New("a TLS record does not decrypt with the secrets of its session")
)

// startsTLS recognizes a ClientHello. A record's version has no meaning (RFC 8446 §5.1), so after an unusual one the
// message itself must fit.
func startsTLS(b []byte) match {
	const typeAt, versionAt = tlsrecord.HeaderSize, tlsrecord.HeaderSize + 4
	if usual := max(hasPrefix(b, "\x16\x03\x01"), hasPrefix(b, "\x16\x03\x03")); usual != no {
		return usual
	}
	switch {
	case b[0] != tlsrecord.Handshake, len(b) > typeAt && b[typeAt] != tlsClientHello:
		return no
	case len(b) <= versionAt:
		return undecided
	case b[versionAt] == 3 && bigEndian(b[typeAt-2:typeAt]) == 4+bigEndian(b[typeAt+1:versionAt]):
		return yes
	}
	return no
}

// tlsStream passes the application data of a TLS connection to an inner [Conn].
type tlsStream struct {
	conn, inner *Conn
	// randoms holds the random value of each side's hello.
	randoms [2][]byte
	suite   *tlsrecord.Suite
	halves  [2]tlsHalf
}

// tlsHalf is the state of one direction.
type tlsHalf struct {
	// cipher is nil until a record needs it.
	cipher *tlsrecord.Cipher
	// established is set by ChangeCipherSpec in TLS 1.2, and by Finished in TLS 1.3.
	established bool
	// handshake holds the decrypted part of a handshake message of TLS 1.3.
	handshake []byte
	// encrypts is set by the first encrypted record. blockedAt is the end of a record that waits for a secret, or 0.
	encrypts  bool
	blockedAt int64
	// closing is set if the direction was closed while it waited.
	closing bool
}

func newTLS(c *Conn) *tlsStream {
	return &tlsStream{conn: c, inner: &Conn{schema: c.schema, offered: c.offered}}
}

func (s *tlsStream) step(dir Direction, b []byte, at int64) (int, error) {
	if len(b) < tlsrecord.HeaderSize {
		return 0, nil
	}
	payload, size, err := prefixed(b[tlsrecord.HeaderSize-2:], 2)
	if size == 0 {
		return 0, err
	}
	size += tlsrecord.HeaderSize - 2
	content, half := b[0], &s.halves[dir]
	switch {
	case content == tlsrecord.Handshake && s.randoms[dir] == nil:
		return size, s.hello(dir, payload)
	case content == tlsrecord.ApplicationData && s.suite == nil:
		return 0, errTLSHandshake
	case s.suite == nil:
	case s.suite.TLS13 && content == tlsrecord.ApplicationData, !s.suite.TLS13 && half.established:
		if ready, err := s.prepare(dir, at+int64(size)); !ready {
			return 0, err
		}
		return size, s.decrypt(dir, b[:tlsrecord.HeaderSize], payload, at+int64(size))
	case !s.suite.TLS13 && content == tlsrecord.ChangeCipherSpec:
		half.established = true
	}
	return size, nil
}

// hello reads the random value and the cipher suite. After a HelloRetryRequest, the second pair of hellos has the same
// client random and suite.
func (s *tlsStream) hello(dir Direction, b []byte) error {
	const randomAt = 4 + 2 // after the message's header and the version
	if len(b) <= randomAt+tlsrecord.RandomSize || b[0] != [2]byte{tlsClientHello, tlsServerHello}[dir] {
		return errTLSHandshake
	}
	s.randoms[dir] = append([]byte(nil), b[randomAt:randomAt+tlsrecord.RandomSize]...)
	b = b[randomAt+tlsrecord.RandomSize:]
	if dir == FromClient {
		return nil
	}
	suiteAt := 1 + int(b[0]) // after the session ID
	if len(b) < suiteAt+2 || s.randoms[FromClient] == nil {
		return errTLSHandshake
	}
	id := bigEndian(b[suiteAt : suiteAt+2])
	if s.suite = tlsrecord.SuiteByID(uint16(id)); s.suite == nil {
		return fmt.Errorf("%w: TLS uses the cipher suite %#04x; raftsim decrypts AES-GCM and ChaCha20-Poly1305",
			ErrUnknownProtocol, id)
	}
	return nil
}

// prepare reports whether the record that ends at the offset can be decrypted now. The server's data also waits for the
// client's, which it may answer.
func (s *tlsStream) prepare(dir Direction, end int64) (ready bool, err error) {
	half := &s.halves[dir]
	half.encrypts, half.blockedAt = true, end
	if dir == FromServer && half.established && s.halves[FromClient].blockedAt > 0 {
		return false, nil
	}
	if half.cipher == nil {
		half.cipher, err = s.newCipher(dir)
	}
	switch {
	case errors.Is(err, errNoSecrets) && s.conn.patient:
		return false, nil
	case err != nil:
		return false, err
	}
	half.blockedAt = 0
	return true, nil
}

// close ends a direction of the inner connection, once its records have been decrypted.
func (s *tlsStream) close(dir Direction) error {
	half := &s.halves[dir]
	half.closing = half.blockedAt > 0
	if half.closing {
		return nil
	}
	records, err := s.inner.Close(dir)
	s.emit(records, s.conn.written[dir])
	return err
}

func (s *tlsStream) decrypt(dir Direction, header, payload []byte, end int64) error {
	half := &s.halves[dir]
	content, plain, ok := half.cipher.Open(header, payload)
	switch {
	case !ok:
		return errTLSRecord
	case content == tlsrecord.Handshake && s.suite.TLS13:
		return half.handshakeData(plain)
	case content != tlsrecord.ApplicationData || len(plain) == 0:
		return nil
	}
	records, err := s.inner.Feed(dir, plain)
	s.emit(records, end)
	return err
}

// emit passes on the inner records. The receiver can decode them once it has the whole TLS record.
func (s *tlsStream) emit(records []record.Record, end int64) {
	for _, r := range records {
		r.Start, r.End = 0, end
		s.conn.emit(r)
	}
}

func (s *tlsStream) newCipher(dir Direction) (*tlsrecord.Cipher, error) {
	label := [2]string{"CLIENT", "SERVER"}[dir]
	switch {
	case !s.suite.TLS13:
		label = "CLIENT_RANDOM"
	case s.halves[dir].established:
		label += "_TRAFFIC_SECRET_0"
	default:
		label += "_HANDSHAKE_TRAFFIC_SECRET"
	}
	secret := s.conn.secrets(dir, label, s.randoms[FromClient])
	if secret == nil {
		return nil, errNoSecrets
	}
	if s.suite.TLS13 {
		return s.suite.Cipher13(secret)
	}
	return s.suite.Cipher12(secret, s.randoms[FromClient], s.randoms[FromServer], dir == FromServer)
}

// handshakeData follows the messages of TLS 1.3 that change the keys.
func (h *tlsHalf) handshakeData(data []byte) error {
	h.handshake = append(h.handshake, data...)
	for len(h.handshake) > 0 {
		_, size, err := prefixed(h.handshake[1:], 3)
		if size == 0 {
			return err
		}
		switch kind := h.handshake[0]; {
		case kind == tlsFinished && !h.established:
			h.established, h.cipher = true, nil
		case kind == tlsKeyUpdate && h.cipher != nil:
			if h.cipher, err = h.cipher.Updated(); err != nil {
				return err
			}
		}
		h.handshake = h.handshake[1+size:]
	}
	h.handshake = nil
	return nil
}
