package framing

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

// session is a recorded TLS connection, in the order of its writes, with the key log of both ends.
type session struct {
	mu     sync.Mutex
	writes []sessionWrite
	keyLog bytes.Buffer
}

type sessionWrite struct {
	dir  Direction
	data []byte
}

type recordingConn struct {
	net.Conn
	session *session
	dir     Direction
}

func (c recordingConn) Write(data []byte) (int, error) {
	c.session.mu.Lock()
	c.session.writes = append(c.session.writes, sessionWrite{c.dir, bytes.Clone(data)})
	c.session.mu.Unlock()
	return c.Conn.Write(data)
}

const tlsRequest, tlsReply = `{"term":1}`, `{"ok":true}`

// recordSession has Go's own TLS exchange two requests and replies. The server insists on a key exchange for which the
// client has sent no share, which in TLS 1.3 takes a HelloRetryRequest.
func recordSession(t testing.TB, version, suite uint16) *session {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, key.Public(), key)
	require.NoError(t, err)
	s := &session{}
	config := &tls.Config{
		Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, InsecureSkipVerify: true,
		MaxVersion: version, CipherSuites: []uint16{suite}, KeyLogWriter: &s.keyLog,
	}
	serverConfig := config.Clone()
	serverConfig.CurvePreferences = []tls.CurveID{tls.CurveP256}
	near, far := loopbackPair(t)
	client := tls.Client(recordingConn{near, s, FromClient}, config)
	server := tls.Server(recordingConn{far, s, FromServer}, serverConfig)
	done := make(chan error)
	go func() {
		var err error
		for range 2 {
			_, readErr := io.ReadFull(server, make([]byte, len(tlsRequest)))
			_, writeErr := io.WriteString(server, tlsReply)
			err = errors.Join(err, readErr, writeErr)
		}
		done <- err
	}()
	for range 2 {
		_, err := io.WriteString(client, tlsRequest)
		require.NoError(t, err)
		_, err = io.ReadFull(client, make([]byte, len(tlsReply)))
		require.NoError(t, err)
	}
	require.NoError(t, errors.Join(<-done, near.Close(), far.Close()))
	return s
}

// loopbackPair is like net.Pipe, but both ends can write at once.
func loopbackPair(t testing.TB) (near, far net.Conn) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	near, err = net.Dial("tcp", listener.Addr().String())
	require.NoError(t, err)
	far, err = listener.Accept()
	require.NoError(t, errors.Join(err, listener.Close()))
	return near, far
}

func (s *session) secret(_ Direction, label string, clientRandom []byte) []byte {
	_, rest, found := strings.Cut(s.keyLog.String(), fmt.Sprintf("%s %x ", label, clientRandom))
	text, _, _ := strings.Cut(rest, "\n")
	if secret, err := hex.DecodeString(text); found && err == nil {
		return secret
	}
	return nil
}

func (s *session) decode(t *testing.T, secrets Secrets) (all []record.Record, err error) {
	c := NewConn(nil)
	c.Decrypt(secrets)
	var written [2]int64
	for _, w := range s.writes {
		for i := 0; i < len(w.data) && err == nil; i++ {
			var records []record.Record
			records, err = c.Feed(w.dir, w.data[i:i+1])
			written[w.dir]++
			for _, r := range records {
				require.Equal(t, written[w.dir], r.End)
			}
			all = append(all, records...)
		}
	}
	return all, err
}

func TestTLS(t *testing.T) {
	for _, test := range [][2]uint16{
		{tls.VersionTLS13, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256},
		{tls.VersionTLS12, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256},
		{tls.VersionTLS12, tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384},
		{tls.VersionTLS12, tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256},
	} {
		s := recordSession(t, test[0], test[1])
		records, err := s.decode(t, s.secret)
		require.NoError(t, err, test)
		require.Equal(t, []string{">0  {term:1}", "<0  {ok:true}", ">0  {term:1}", "<0  {ok:true}"}, describe(records))

		_, err = s.decode(t, func(Direction, string, []byte) []byte { return nil })
		require.ErrorIs(t, err, errNoSecrets)
		_, err = s.decode(t, func(Direction, string, []byte) []byte { return make([]byte, 48) })
		require.ErrorIs(t, err, errTLSRecord)
	}
	s := recordSession(t, tls.VersionTLS12, tls.TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA)
	_, err := s.decode(t, s.secret)
	require.ErrorContains(t, err, "cipher suite 0xc009")
}

func TestLateSecrets(t *testing.T) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		for _, missing := range []string{"CLIENT_", "CLIENT_TRAFFIC", "CLIENT_R"} {
			s, c := recordSession(t, version, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256), NewConn(nil)
			if !strings.Contains(s.keyLog.String(), missing) {
				continue
			}
			logged := false
			c.AwaitSecrets()
			c.Decrypt(func(sender Direction, label string, random []byte) []byte {
				if !logged && strings.HasPrefix(label, missing) {
					return nil
				}
				return s.secret(sender, label, random)
			})
			for _, w := range s.writes {
				records, err := c.Feed(w.dir, w.data)
				require.NoError(t, err)
				require.Empty(t, records, "a reply waits for its request")
			}
			offset, waiting := c.Undecrypted(FromClient)
			require.True(t, waiting)
			require.Less(t, offset, c.written[FromClient])

			logged = true
			requests, requestErr := c.Feed(FromClient, nil)
			replies, replyErr := c.Feed(FromServer, nil)
			require.NoError(t, errors.Join(requestErr, replyErr))
			require.Equal(t, []string{">0  {term:1}", ">0  {term:1}", "<0  {ok:true}", "<0  {ok:true}"},
				describe(append(requests, replies...)))
			_, waiting = c.Undecrypted(FromClient)
			require.False(t, waiting)
		}
	}
}

func TestRecordVersionIsIgnored(t *testing.T) {
	s := recordSession(t, tls.VersionTLS13, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256)
	copy(s.writes[0].data[1:], "\x03\x00")
	records, err := s.decode(t, s.secret)
	require.NoError(t, err)
	require.Len(t, records, 4)
	require.Equal(t, no, startsTLS([]byte("\x16\x00\x00\x00\x07\x01\x00\x00\x00\x03")), "a length of 22")
}

func FuzzTLS(f *testing.F) {
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		var sides [2][]byte
		for _, w := range recordSession(f, version, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256).writes {
			sides[w.dir] = append(sides[w.dir], w.data...)
		}
		f.Add(sides[FromClient], sides[FromServer])
	}
	f.Fuzz(func(t *testing.T, client, server []byte) {
		half := len(client) / 2
		s := session{writes: []sessionWrite{{FromClient, client[:half]}, {FromServer, server}, {FromClient, client[half:]}}}
		records, err := s.decode(t, func(Direction, string, []byte) []byte { return make([]byte, 32) })
		if len(client) > 3 && startsTLS(client) == yes {
			require.Empty(t, records, "no record decrypts with the wrong secret: %v", err)
		}
	})
}
