package tlsclient

import (
	"bytes"
	"crypto/hkdf"
	"errors"
	"slices"

	"golang.org/x/crypto/cryptobyte"

	"raftsim/internal/util/tlsrecord"
)

var errFinished = errors.New("the server's TLS Finished message is wrong")

// advance returns the next secret of the key schedule (RFC 8446 §7.1).
func (c *Conn) advance(secret, input []byte) ([]byte, error) {
	salt, err := c.suite.Expand(secret, "derived", c.suite.Sum(nil), len(secret))
	if err != nil {
		return nil, err
	}
	return hkdf.Extract(c.suite.Hash, input, salt)
}

// ciphers derives the keys of a phase, "hs" or "ap", from the current secret and transcript.
func (c *Conn) ciphers(phase string) (in, out *tlsrecord.Cipher, err error) {
	derive := func(side string) (*tlsrecord.Cipher, error) {
		secret, err := c.suite.Expand(c.secret, side+" "+phase+" traffic", c.suite.Sum(c.transcript), len(c.secret))
		if err != nil {
			return nil, err
		}
		return c.suite.Cipher13(secret)
	}
	in, inErr := derive("s")
	out, outErr := derive("c")
	return in, out, errors.Join(inErr, outErr)
}

func (c *Conn) useHandshakeKeys() error {
	early, err := hkdf.Extract(c.suite.Hash, make([]byte, c.suite.Hash().Size()), nil)
	if err != nil {
		return err
	}
	if c.secret, err = c.advance(early, c.secret); err != nil {
		return err
	}
	c.in, c.out, err = c.ciphers("hs")
	return err
}

// handle13 ignores EncryptedExtensions and CertificateVerify. before is the transcript without the message.
func (c *Conn) handle13(kind byte, body cryptobyte.String, before []byte) error {
	switch kind {
	case certificateRequest:
		if !body.Skip(1) { // the context is empty during the handshake
			return errMalformed
		}
		extensions, err := parseExtensions(body)
		list := extensions[extSignatures]
		if err != nil || !list.ReadUint16LengthPrefixed((*cryptobyte.String)(&c.schemes)) {
			return errMalformed
		}
		c.asked = true
	case finished:
		want, err := c.in.Finished(before)
		if err != nil || !bytes.Equal(body, want) {
			return errors.Join(errFinished, err)
		}
		return c.finish13()
	}
	return nil
}

func (c *Conn) finish13() (err error) {
	if c.secret, err = c.advance(c.secret, make([]byte, len(c.secret))); err != nil {
		return err
	}
	in, out, err := c.ciphers("ap")
	if err != nil {
		return err
	}
	if c.asked {
		c.sendCertificate()
		const context = "TLS 1.3, client CertificateVerify\x00" // RFC 8446 §4.4.3
		signed := slices.Concat(bytes.Repeat([]byte{' '}, 64), []byte(context), c.suite.Sum(c.transcript))
		if err := c.sendSignature(signed); err != nil {
			return err
		}
	}
	proof, err := c.out.Finished(c.transcript)
	if err != nil {
		return err
	}
	c.send(finished, proof)
	c.in, c.out = in, out
	c.establish()
	return nil
}

// handleLate handles a message after the handshake. Session tickets and requests to renegotiate are ignored.
func (c *Conn) handleLate(kind byte, body []byte) (err error) {
	const requested = 1
	if kind != keyUpdate || !c.suite.TLS13 {
		return nil
	}
	if c.in, err = c.in.Updated(); err != nil || !bytes.Equal(body, []byte{requested}) {
		return err
	}
	c.writeRecords(tlsrecord.Handshake, append([]byte{keyUpdate}, vector(3, []byte{0})...))
	c.out, err = c.out.Updated()
	return err
}
