package framing

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/sha512"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"hash"
	"slices"

	"golang.org/x/crypto/chacha20poly1305"
)

const tlsNonceSize = 12

type tlsSuite struct {
	tls13, chacha bool
	keySize       int
	hash          func() hash.Hash
}

// tlsSuiteByID returns nil for a suite that is not supported.
func tlsSuiteByID(id uint64) *tlsSuite {
	const dheAES128, dheAES256, dheChaCha = 0x009e, 0x009f, 0xccaa
	switch uint16(id) {
	case tls.TLS_AES_128_GCM_SHA256:
		return &tlsSuite{true, false, 16, sha256.New}
	case tls.TLS_AES_256_GCM_SHA384:
		return &tlsSuite{true, false, 32, sha512.New384}
	case tls.TLS_CHACHA20_POLY1305_SHA256:
		return &tlsSuite{true, true, 32, sha256.New}
	case tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
		tls.TLS_RSA_WITH_AES_128_GCM_SHA256, dheAES128:
		return &tlsSuite{false, false, 16, sha256.New}
	case tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_256_GCM_SHA384, dheAES256:
		return &tlsSuite{false, false, 32, sha512.New384}
	case tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, dheChaCha:
		return &tlsSuite{false, true, 32, sha256.New}
	}
	return nil
}

// tlsCipher decrypts the records of one direction.
type tlsCipher struct {
	*tlsSuite
	aead cipher.AEAD
	// iv is shorter than a nonce if each record carries the rest.
	iv, secret []byte
	sequence   uint64
}

func (s *tlsSuite) newCipher(key, iv, secret []byte) (*tlsCipher, error) {
	c := &tlsCipher{tlsSuite: s, iv: iv, secret: secret}
	if s.chacha {
		var err error
		c.aead, err = chacha20poly1305.New(key)
		return c, err
	}
	block, err := aes.NewCipher(key)
	if err == nil {
		c.aead, err = cipher.NewGCM(block)
	}
	return c, err
}

// expand is HKDF-Expand-Label with an empty context (RFC 8446 §7.1).
func (s *tlsSuite) expand(secret []byte, label string, size int) ([]byte, error) {
	label = "tls13 " + label
	return hkdf.Expand(s.hash, secret, string([]byte{0, byte(size), byte(len(label))})+label+"\x00", size)
}

// cipher13 derives the keys from a traffic secret (RFC 8446 §7.3).
func (s *tlsSuite) cipher13(secret []byte) (*tlsCipher, error) {
	key, keyErr := s.expand(secret, "key", s.keySize)
	iv, ivErr := s.expand(secret, "iv", tlsNonceSize)
	if err := errors.Join(keyErr, ivErr); err != nil {
		return nil, err
	}
	return s.newCipher(key, iv, secret)
}

// updated returns the cipher that follows a KeyUpdate (RFC 8446 §7.2).
func (c *tlsCipher) updated() (*tlsCipher, error) {
	secret, err := c.expand(c.secret, "traffic upd", c.hash().Size())
	if err != nil {
		return nil, err
	}
	return c.cipher13(secret)
}

// cipher12 derives the keys from the master secret (RFC 5246 §5, §6.3).
func (s *tlsSuite) cipher12(master []byte, randoms [2][]byte, dir Direction) (*tlsCipher, error) {
	ivSize := 4
	if s.chacha {
		ivSize = tlsNonceSize
	}
	mac := func(data []byte) []byte {
		h := hmac.New(s.hash, master)
		_, _ = h.Write(data) // a hash never fails
		return h.Sum(nil)
	}
	seed := slices.Concat([]byte("key expansion"), randoms[FromServer], randoms[FromClient])
	var block []byte
	for a := mac(seed); len(block) < 2*(s.keySize+ivSize); a = mac(a) {
		block = append(block, mac(slices.Concat(a, seed))...)
	}
	keys, ivs := block[:2*s.keySize], block[2*s.keySize:]
	return s.newCipher(keys[int(dir)*s.keySize:][:s.keySize], ivs[int(dir)*ivSize:][:ivSize], nil)
}

// open decrypts the next record, and returns its content type (RFC 8446 §5.2, RFC 5288 §3, RFC 7905 §2).
func (c *tlsCipher) open(header, payload []byte) (content byte, plain []byte, ok bool) {
	sequence := binary.BigEndian.AppendUint64(nil, c.sequence)
	c.sequence++
	explicit := tlsNonceSize - len(c.iv)
	if len(payload) < explicit+c.aead.Overhead() {
		return 0, nil, false
	}
	nonce, payload := slices.Concat(c.iv, payload[:explicit]), payload[explicit:]
	for i := 0; explicit == 0 && i < len(sequence); i++ {
		nonce[tlsNonceSize-len(sequence)+i] ^= sequence[i]
	}
	if !c.tls13 {
		additional := binary.BigEndian.AppendUint16(append(sequence, header[:3]...), uint16(len(payload)-c.aead.Overhead()))
		plain, err := c.aead.Open(nil, nonce, payload, additional)
		return header[0], plain, err == nil
	}
	plain, err := c.aead.Open(nil, nonce, payload, header)
	plain = bytes.TrimRight(plain, "\x00")
	if err != nil || len(plain) == 0 {
		return 0, nil, false
	}
	return plain[len(plain)-1], plain[:len(plain)-1], true
}
