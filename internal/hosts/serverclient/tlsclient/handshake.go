package tlsclient

import (
	"bytes"
	"crypto/ecdh"
	"crypto/sha256"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"

	"golang.org/x/crypto/cryptobyte"

	"raftsim/internal/util/tlsrecord"
)

// Types of handshake messages.
const (
	clientHello, serverHello, certificate, serverKeyExchange, certificateRequest = 1, 2, 11, 12, 13
	serverHelloDone, certificateVerify, clientKeyExchange, finished              = 14, 15, 16, 20
	keyUpdate, messageHash                                                       = 24, 254
)

// Types of extensions.
const (
	extServerName, extGroups, extPointFormats, extSignatures, extALPN, extExtendedMaster = 0, 10, 11, 13, 16, 23
	extVersions, extCookie, extKeyShare, extRenegotiation                                = 43, 44, 51, 0xff01
)

// Signature schemes that crypto/tls lacks (RFC 8446 §4.2.3). The client can offer them, because it does not verify the
// server's signature.
const ed448, pssKeyWithSHA256, pssKeyWithSHA384, pssKeyWithSHA512 tls.SignatureScheme = 0x0808, 0x0809, 0x080a, 0x080b

// firstGroup is the group of the first key share.
const firstGroup = tls.X25519

// handshake is the state that both versions share.
type handshake struct {
	Config
	random                     *rand.ChaCha8
	clientRandom, serverRandom []byte
	// transcript holds all messages so far.
	transcript []byte
	// suite is nil until the server's hello.
	suite *tlsrecord.Suite
	// tls13 is set once a ServerHello or a HelloRetryRequest has selected that version.
	tls13 bool
	key   *ecdh.PrivateKey
	// secret is the latest of the shared, handshake and master secrets.
	secret []byte
	// extendedMaster is set if the server follows RFC 7627.
	extendedMaster bool
	// identified is set once the server's certificate has been accepted, and asked once it has requested the client's.
	identified, asked bool
	// schemes lists the signatures that the server accepts.
	schemes []byte
}

func (h *handshake) randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = h.random.Read(b) // it never fails
	return b
}

// vector prefixes its parts with their length, in the given number of bytes.
func vector(lengthSize int, parts ...[]byte) []byte {
	data, length := slices.Concat(parts...), make([]byte, lengthSize)
	for i := range length {
		length[i] = byte(len(data) >> (8 * (lengthSize - 1 - i)))
	}
	return append(length, data...)
}

func uint16s[T ~uint16](values ...T) (b []byte) {
	for _, v := range values {
		b = append(b, byte(v>>8), byte(v))
	}
	return b
}

func extension(kind uint16, data ...[]byte) []byte {
	return append(uint16s(kind), vector(2, data...)...)
}

func parseExtensions(s cryptobyte.String) (map[uint16]cryptobyte.String, error) {
	var list cryptobyte.String
	if !s.Empty() && !s.ReadUint16LengthPrefixed(&list) {
		return nil, errMalformed
	}
	extensions := map[uint16]cryptobyte.String{}
	for !list.Empty() {
		var kind uint16
		var data cryptobyte.String
		if !list.ReadUint16(&kind) || !list.ReadUint16LengthPrefixed(&data) {
			return nil, errMalformed
		}
		extensions[kind] = data
	}
	return extensions, nil
}

func (c *Conn) send(kind byte, body ...[]byte) {
	message := append([]byte{kind}, vector(3, body...)...)
	c.transcript = append(c.transcript, message...)
	c.writeRecords(tlsrecord.Handshake, message)
}

// newKey replaces the key for ECDHE. ecdh's own GenerateKey ignores its source of randomness.
func (h *handshake) newKey(group tls.CurveID) (err error) {
	g, ok := map[tls.CurveID]struct {
		curve ecdh.Curve
		size  int
	}{
		tls.X25519: {ecdh.X25519(), 32}, tls.CurveP256: {ecdh.P256(), 32},
		tls.CurveP384: {ecdh.P384(), 48}, tls.CurveP521: {ecdh.P521(), 66},
	}[group]
	if !ok {
		return fmt.Errorf("the server selects the TLS group %v, which the client has not offered", group)
	}
	scalar := h.randomBytes(g.size)
	scalar[0] = 0 // below the order of each curve
	h.key, err = g.curve.NewPrivateKey(scalar)
	return err
}

func (h *handshake) agree(serverKey []byte) error {
	public, err := h.key.Curve().NewPublicKey(serverKey)
	if err == nil {
		h.secret, err = h.key.ECDH(public)
	}
	return err
}

// sendHello sends a ClientHello. The second keeps the key share unless the server asks for another (RFC 8446 §4.1.2).
func (c *Conn) sendHello(group tls.CurveID, cookie []byte) error {
	if c.key == nil || group != firstGroup {
		if err := c.newKey(group); err != nil {
			return err
		}
	}
	extensions := [][]byte{
		extension(extVersions, vector(1, uint16s[uint16](tls.VersionTLS13, tls.VersionTLS12))),
		extension(extGroups, vector(2, uint16s(tls.X25519, tls.CurveP256, tls.CurveP384, tls.CurveP521))),
		extension(extKeyShare, vector(2, uint16s(group), vector(2, c.key.PublicKey().Bytes()))),
		extension(extSignatures, vector(2, uint16s(
			tls.ECDSAWithP256AndSHA256, tls.ECDSAWithP384AndSHA384, tls.ECDSAWithP521AndSHA512, tls.Ed25519,
			tls.PSSWithSHA256, tls.PSSWithSHA384, tls.PSSWithSHA512,
			ed448, pssKeyWithSHA256, pssKeyWithSHA384, pssKeyWithSHA512,
			tls.PKCS1WithSHA256, tls.PKCS1WithSHA384, tls.PKCS1WithSHA512))),
		extension(extPointFormats, vector(1, []byte{0})), extension(extExtendedMaster),
		extension(extRenegotiation, vector(1)),
	}
	if _, err := netip.ParseAddr(c.ServerName); err != nil && c.ServerName != "" {
		extensions = append(extensions, extension(extServerName, vector(2, []byte{0}, vector(2, []byte(c.ServerName)))))
	}
	if c.Protocol != "" {
		extensions = append(extensions, extension(extALPN, vector(2, vector(1, []byte(c.Protocol)))))
	}
	if cookie != nil {
		extensions = append(extensions, extension(extCookie, cookie))
	}
	suites := uint16s(tls.TLS_AES_128_GCM_SHA256, tls.TLS_AES_256_GCM_SHA384, tls.TLS_CHACHA20_POLY1305_SHA256,
		tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
		tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256)
	noSession, noCompression := vector(1), vector(1, []byte{0})
	c.send(clientHello, uint16s[uint16](tls.VersionTLS12), c.clientRandom, noSession, vector(2, suites), noCompression,
		vector(2, extensions...))
	return nil
}

func (c *Conn) handleMessage(message []byte) error {
	kind, body, before := message[0], message[messageHeaderSize:], c.transcript
	if c.established {
		return c.handleLate(kind, body)
	}
	c.transcript = append(c.transcript, message...)
	switch {
	case (kind == serverHello) != (c.suite == nil):
		return errMalformed
	case kind == serverHello:
		return c.handleHello(body, before)
	case kind == certificate:
		return c.verifyCertificate(body)
	case kind == finished && (!c.identified || c.in == nil):
		return errMalformed
	case c.suite.TLS13:
		return c.handle13(kind, body, before)
	}
	return c.handle12(kind, body, before)
}

// handleHello handles a ServerHello or a HelloRetryRequest. before is the transcript without it.
func (c *Conn) handleHello(s cryptobyte.String, before []byte) error {
	var version, suiteID uint16
	var random []byte
	var session cryptobyte.String
	if !s.ReadUint16(&version) || !s.ReadBytes(&random, tlsrecord.RandomSize) || !s.ReadUint8LengthPrefixed(&session) ||
		!s.ReadUint16(&suiteID) || !s.Skip(1) {
		return errMalformed
	}
	extensions, err := parseExtensions(s)
	if err != nil {
		return err
	}
	suite := tlsrecord.SuiteByID(suiteID)
	if version != tls.VersionTLS12 || suite == nil {
		return errors.New("the server needs a TLS version before 1.2, or a cipher suite that is not supported")
	}
	if !suite.TLS13 {
		c.suite, c.serverRandom = suite, slices.Clone(random)
		_, c.extendedMaster = extensions[extExtendedMaster]
		return nil
	}
	c.tls13 = true
	var group uint16
	var serverKey cryptobyte.String
	share := extensions[extKeyShare]
	if !share.ReadUint16(&group) {
		group = uint16(firstGroup) // a retry may ask only for a cookie
	}
	if retry := sha256.Sum256([]byte("HelloRetryRequest")); bytes.Equal(random, retry[:]) { // RFC 8446 §4.4.1
		c.transcript = slices.Concat([]byte{messageHash}, vector(3, suite.Sum(before)), c.transcript[len(before):])
		return c.sendHello(tls.CurveID(group), extensions[extCookie])
	}
	if !share.ReadUint16LengthPrefixed(&serverKey) {
		return errMalformed
	}
	c.suite = suite
	if err := c.agree(serverKey); err != nil {
		return err
	}
	return c.useHandshakeKeys()
}
