package tlsclient

import (
	"bytes"
	"crypto/tls"
	"errors"
	"slices"

	"golang.org/x/crypto/cryptobyte"

	"raftsim/internal/util/tlsrecord"
)

const masterSize, finishedSize = 48, 12

// handle12 handles a message of TLS 1.2. before is the transcript without it.
func (c *Conn) handle12(kind byte, body cryptobyte.String, before []byte) error {
	switch kind {
	case serverKeyExchange: // RFC 8422 §5.4
		var group uint16
		var serverKey cryptobyte.String
		if !body.Skip(1) || !body.ReadUint16(&group) || !body.ReadUint8LengthPrefixed(&serverKey) {
			return errMalformed
		}
		if err := c.newKey(tls.CurveID(group)); err != nil {
			return err
		}
		return c.agree(serverKey)
	case certificateRequest:
		var types cryptobyte.String
		if !body.ReadUint8LengthPrefixed(&types) || !body.ReadUint16LengthPrefixed((*cryptobyte.String)(&c.schemes)) {
			return errMalformed
		}
		c.asked = true
	case serverHelloDone:
		if c.secret == nil || c.out != nil {
			return errMalformed
		}
		return c.finish12()
	case finished:
		if !bytes.Equal(body, c.suite.PRF(c.secret, "server finished", c.suite.Sum(before), finishedSize)) {
			return errFinished
		}
		c.establish()
	}
	return nil
}

func (c *Conn) finish12() error {
	if c.asked {
		c.sendCertificate()
	}
	c.send(clientKeyExchange, vector(1, c.key.PublicKey().Bytes()))
	if c.extendedMaster {
		c.secret = c.suite.PRF(c.secret, "extended master secret", c.suite.Sum(c.transcript), masterSize)
	} else {
		c.secret = c.suite.PRF(c.secret, "master secret", slices.Concat(c.clientRandom, c.serverRandom), masterSize)
	}
	if c.asked {
		if err := c.sendSignature(c.transcript); err != nil {
			return err
		}
	}
	in, inErr := c.suite.Cipher12(c.secret, c.clientRandom, c.serverRandom, true)
	out, outErr := c.suite.Cipher12(c.secret, c.clientRandom, c.serverRandom, false)
	if err := errors.Join(inErr, outErr); err != nil {
		return err
	}
	c.writeRecords(tlsrecord.ChangeCipherSpec, []byte{1})
	c.nextIn, c.out = in, out
	c.send(finished, c.suite.PRF(c.secret, "client finished", c.suite.Sum(c.transcript), finishedSize))
	return nil
}
