package tlsclient

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rsa"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/crypto/cryptobyte"
)

func (c *Conn) verifyCertificate(s cryptobyte.String) error {
	c.identified = true
	if c.Roots == nil {
		return nil
	}
	var list, der, extensions cryptobyte.String
	if c.suite.TLS13 && !s.Skip(1) || !s.ReadUint24LengthPrefixed(&list) || list.Empty() {
		return errMalformed
	}
	var leaf *x509.Certificate
	options := x509.VerifyOptions{
		Roots: c.Roots, Intermediates: x509.NewCertPool(), DNSName: c.ServerName, CurrentTime: c.Now,
	}
	for !list.Empty() {
		if !list.ReadUint24LengthPrefixed(&der) || c.suite.TLS13 && !list.ReadUint16LengthPrefixed(&extensions) {
			return errMalformed
		}
		switch cert, err := x509.ParseCertificate(der); {
		case err != nil:
			return fmt.Errorf("the server's certificate: %w", err)
		case leaf == nil:
			leaf = cert
		default:
			options.Intermediates.AddCert(cert)
		}
	}
	if _, err := leaf.Verify(options); err != nil {
		return fmt.Errorf("the server's certificate does not fit client.tls: %w", err)
	}
	return nil
}

// sendCertificate sends an empty list if the client has no certificate.
func (c *Conn) sendCertificate() {
	var context, extensions, list []byte
	if c.suite.TLS13 {
		context, extensions = vector(1), vector(2)
	}
	if c.Certificate != nil {
		for _, der := range c.Certificate.Certificate {
			list = slices.Concat(list, vector(3, der), extensions)
		}
	}
	c.send(certificate, context, vector(3, list))
}

// signature is a way to sign with the client's key.
type signature struct {
	scheme  tls.SignatureScheme
	options crypto.SignerOpts
	// random is nil for ECDSA, which then follows RFC 6979.
	random io.Reader
}

func (c *Conn) signatures() []signature {
	switch key := c.Certificate.PrivateKey.(type) {
	case ed25519.PrivateKey:
		return []signature{{tls.Ed25519, crypto.Hash(0), nil}}
	case *ecdsa.PrivateKey:
		return map[int][]signature{
			256: {{tls.ECDSAWithP256AndSHA256, crypto.SHA256, nil}},
			384: {{tls.ECDSAWithP384AndSHA384, crypto.SHA384, nil}},
			521: {{tls.ECDSAWithP521AndSHA512, crypto.SHA512, nil}},
		}[key.Params().BitSize]
	case *rsa.PrivateKey:
		pss := signature{
			tls.PSSWithSHA256, &rsa.PSSOptions{SaltLength: rsa.PSSSaltLengthEqualsHash, Hash: crypto.SHA256}, c.random,
		}
		if c.tls13 { // PKCS #1 is only for certificates there (RFC 8446 §4.2.3)
			return []signature{pss}
		}
		return []signature{pss, {tls.PKCS1WithSHA256, crypto.SHA256, nil}}
	}
	return nil
}

// sendSignature sends CertificateVerify, if the client has a certificate.
func (c *Conn) sendSignature(signed []byte) error {
	if c.Certificate == nil {
		return nil
	}
	for _, s := range c.signatures() {
		scheme := uint16s(s.scheme)
		accepts := func(other []byte) bool { return bytes.Equal(other, scheme) }
		if !slices.ContainsFunc(slices.Collect(slices.Chunk(c.schemes, len(scheme))), accepts) {
			continue
		}
		result, err := crypto.SignMessage(c.Certificate.PrivateKey.(crypto.Signer), s.random, signed, s.options)
		if err != nil {
			return err
		}
		c.send(certificateVerify, scheme, vector(2, result))
		return nil
	}
	return errors.New("the server accepts no signature by the key of client.tls; try an RSA or P-256 key")
}
