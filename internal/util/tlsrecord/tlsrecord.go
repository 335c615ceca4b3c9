// Package tlsrecord derives the keys of TLS 1.3 and of the AEAD suites of TLS 1.2, and protects records with them.
package tlsrecord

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

// Content types of records.
const ChangeCipherSpec, Alert, Handshake, ApplicationData = 20, 21, 22, 23

// HeaderSize is the size of a record's header, and RandomSize that of the random value in a hello.
const HeaderSize, RandomSize = 5, 32

const nonceSize = 12

// Header returns the header of a record.
func Header(content byte, size int) []byte { return []byte{content, 3, 3, byte(size >> 8), byte(size)} }

// Suite is a cipher suite.
type Suite struct {
	TLS13, chacha bool
	keySize       int
	Hash          func() hash.Hash
}

// SuiteByID returns nil for a suite that is not supported.
func SuiteByID(id uint16) *Suite {
	const dheAES128, dheAES256, dheChaCha = 0x009e, 0x009f, 0xccaa
	switch id {
	case tls.TLS_AES_128_GCM_SHA256:
		return &Suite{true, false, 16, sha256.New}
	case tls.TLS_AES_256_GCM_SHA384:
		return &Suite{true, false, 32, sha512.New384}
	case tls.TLS_CHACHA20_POLY1305_SHA256:
		return &Suite{true, true, 32, sha256.New}
	case tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, tls.TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
		tls.TLS_RSA_WITH_AES_128_GCM_SHA256, dheAES128:
		return &Suite{false, false, 16, sha256.New}
	case tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
		tls.TLS_RSA_WITH_AES_256_GCM_SHA384, dheAES256:
		return &Suite{false, false, 32, sha512.New384}
	case tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, tls.TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, dheChaCha:
		return &Suite{false, true, 32, sha256.New}
	}
	return nil
}

// Cipher protects the records of one direction.
type Cipher struct {
	*Suite
	aead cipher.AEAD
	// iv is shorter than a nonce if each record carries the rest.
	iv, secret []byte
	sequence   uint64
}

func (s *Suite) newCipher(key, iv, secret []byte) (*Cipher, error) {
	c := &Cipher{Suite: s, iv: iv, secret: secret}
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

// Sum returns the hash of data.
func (s *Suite) Sum(data []byte) []byte { return sum(s.Hash(), data) }

func sum(h hash.Hash, data []byte) []byte {
	_, _ = h.Write(data) // a hash never fails
	return h.Sum(nil)
}

// Expand is HKDF-Expand-Label (RFC 8446 §7.1).
func (s *Suite) Expand(secret []byte, label string, context []byte, size int) ([]byte, error) {
	label = "tls13 " + label
	info := slices.Concat([]byte{0, byte(size), byte(len(label))}, []byte(label), []byte{byte(len(context))}, context)
	return hkdf.Expand(s.Hash, secret, string(info), size)
}

// Cipher13 derives the keys from a traffic secret (RFC 8446 §7.3).
func (s *Suite) Cipher13(secret []byte) (*Cipher, error) {
	key, keyErr := s.Expand(secret, "key", nil, s.keySize)
	iv, ivErr := s.Expand(secret, "iv", nil, nonceSize)
	if err := errors.Join(keyErr, ivErr); err != nil {
		return nil, err
	}
	return s.newCipher(key, iv, secret)
}

// Updated returns the cipher that follows a KeyUpdate (RFC 8446 §7.2).
func (c *Cipher) Updated() (*Cipher, error) {
	secret, err := c.Expand(c.secret, "traffic upd", nil, c.Hash().Size())
	if err != nil {
		return nil, err
	}
	return c.Cipher13(secret)
}

// Finished returns the body of the sender's Finished message in TLS 1.3 (RFC 8446 §4.4.4).
func (c *Cipher) Finished(transcript []byte) ([]byte, error) {
	key, err := c.Expand(c.secret, "finished", nil, len(c.secret))
	if err != nil {
		return nil, err
	}
	return sum(hmac.New(c.Hash, key), c.Sum(transcript)), nil
}

// PRF is the pseudorandom function of TLS 1.2 (RFC 5246 §5).
func (s *Suite) PRF(secret []byte, label string, seed []byte, size int) (out []byte) {
	mac := func(data []byte) []byte { return sum(hmac.New(s.Hash, secret), data) }
	seed = slices.Concat([]byte(label), seed)
	for a := mac(seed); len(out) < size; a = mac(a) {
		out = append(out, mac(slices.Concat(a, seed))...)
	}
	return out[:size]
}

// Cipher12 derives the keys of one direction from the master secret (RFC 5246 §6.3).
func (s *Suite) Cipher12(master, clientRandom, serverRandom []byte, fromServer bool) (*Cipher, error) {
	ivSize := 4
	if s.chacha {
		ivSize = nonceSize
	}
	block := s.PRF(master, "key expansion", slices.Concat(serverRandom, clientRandom), 2*(s.keySize+ivSize))
	keys, ivs := block[:2*s.keySize], block[2*s.keySize:]
	if fromServer {
		keys, ivs = keys[s.keySize:], ivs[ivSize:]
	}
	return s.newCipher(keys[:s.keySize], ivs[:ivSize], nil)
}

// nextSequence returns the number of the next record.
func (c *Cipher) nextSequence() []byte {
	c.sequence++
	return binary.BigEndian.AppendUint64(nil, c.sequence-1)
}

// nonce returns the nonce of a record, given the part that the record carries, if any.
func (c *Cipher) nonce(sequence, explicit []byte) []byte {
	nonce := slices.Concat(c.iv, explicit)
	for i := 0; len(explicit) == 0 && i < len(sequence); i++ {
		nonce[nonceSize-len(sequence)+i] ^= sequence[i]
	}
	return nonce
}

// Seal returns the next record, with its header.
func (c *Cipher) Seal(content byte, plain []byte) []byte {
	sequence := c.nextSequence()
	explicit := sequence[:nonceSize-len(c.iv)]
	nonce := c.nonce(sequence, explicit)
	if c.TLS13 {
		header := Header(ApplicationData, len(plain)+1+c.aead.Overhead())
		return c.aead.Seal(slices.Clone(header), nonce, slices.Concat(plain, []byte{content}), header)
	}
	start := slices.Concat(Header(content, len(explicit)+len(plain)+c.aead.Overhead()), explicit)
	return c.aead.Seal(start, nonce, plain, slices.Concat(sequence, Header(content, len(plain))))
}

// Open decrypts the next record, and returns its content type (RFC 8446 §5.2, RFC 5288 §3, RFC 7905 §2).
func (c *Cipher) Open(header, payload []byte) (content byte, plain []byte, ok bool) {
	sequence, explicit := c.nextSequence(), nonceSize-len(c.iv)
	if len(payload) < explicit+c.aead.Overhead() {
		return 0, nil, false
	}
	nonce, payload := c.nonce(sequence, payload[:explicit]), payload[explicit:]
	if !c.TLS13 {
		additional := append(sequence, header[:3]...)
		additional = binary.BigEndian.AppendUint16(additional, uint16(len(payload)-c.aead.Overhead()))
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
