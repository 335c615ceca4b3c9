package tlsclient

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tlsrecord"
)

func date() time.Time { return time.Date(2030, time.January, 1, 0, 0, 0, 0, time.UTC) }

func selfSigned(t testing.TB, kind string) (*tls.Certificate, *x509.CertPool) {
	t.Helper()
	var key crypto.Signer
	var err error
	switch kind {
	case "rsa":
		key, err = rsa.GenerateKey(rand.Reader, 2048)
	case "ed25519":
		_, key, err = ed25519.GenerateKey(rand.Reader)
	default:
		curves := map[string]elliptic.Curve{"p256": elliptic.P256(), "p384": elliptic.P384(), "p521": elliptic.P521()}
		key, err = ecdsa.GenerateKey(curves[kind], rand.Reader)
	}
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"db"}, NotBefore: date(), NotAfter: date().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	parsed, err := x509.ParseCertificate(der)
	require.NoError(t, err)
	pool := x509.NewCertPool()
	pool.AddCert(parsed)
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, pool
}

// link is the server's end of a connection. The client runs within its calls, and gets one byte at a time.
type link struct {
	net.Conn
	client                *Conn
	unread                bytes.Buffer
	sent, received, plain []byte
	err                   error
}

func (l *link) Read(b []byte) (int, error) {
	output := l.client.Output()
	l.sent = append(l.sent, output...)
	l.unread.Write(output)
	return l.unread.Read(b)
}

func (l *link) Write(b []byte) (int, error) {
	l.received = append(l.received, b...)
	for i := 0; i < len(b) && l.err == nil; i++ {
		var plain []byte
		plain, l.err = l.client.Feed(b[i : i+1])
		l.plain = append(l.plain, plain...)
	}
	return len(b), nil
}

func (*link) Close() error                     { return nil }
func (*link) SetWriteDeadline(time.Time) error { return nil }

// echo has a server of crypto/tls return a request. The error is the server's.
func echo(t testing.TB, config Config, server *tls.Config, request []byte) (*link, error) {
	t.Helper()
	client, err := New(config)
	require.NoError(t, err)
	client.Write(request)
	l := &link{client: client}
	conn := tls.Server(l, server)
	_, err = io.CopyN(conn, conn, int64(len(request)))
	return l, errors.Join(err, conn.Close())
}

func mutual(t testing.TB, kind string, version uint16) (Config, *tls.Config) {
	t.Helper()
	cert, pool := selfSigned(t, kind)
	return Config{Roots: pool, Now: date(), ServerName: "db", Certificate: cert, Protocol: "h2", Seed: 1}, &tls.Config{
		Certificates: []tls.Certificate{*cert}, ClientCAs: pool, ClientAuth: tls.RequireAndVerifyClientCert,
		MaxVersion: version, Time: date, NextProtos: []string{"h2"},
	}
}

func TestMutualTLSIsDeterministic(t *testing.T) {
	request := bytes.Repeat([]byte("two records "), maxPlaintext/10)
	for _, c := range []struct {
		key   string
		group tls.CurveID // any but X25519 needs a HelloRetryRequest in TLS 1.3
		suite uint16
	}{
		{"p256", tls.X25519, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256},
		{"p384", tls.CurveP256, tls.TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384},
		{"p521", tls.CurveP521, tls.TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256},
		{"ed25519", tls.CurveP384, tls.TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256},
		{"rsa", tls.X25519, tls.TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384},
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			t.Run(fmt.Sprint(c.key, " ", tls.VersionName(version)), func(t *testing.T) {
				config, server := mutual(t, c.key, version)
				server.CurvePreferences, server.CipherSuites = []tls.CurveID{c.group}, []uint16{c.suite}
				l, err := echo(t, config, server, request)
				require.NoError(t, err)
				require.Equal(t, io.EOF, l.err)
				require.Equal(t, request, l.plain)

				again, err := New(config)
				require.NoError(t, err)
				again.Write(request)
				_, err = again.Feed(l.received)
				require.Equal(t, io.EOF, err)
				require.Equal(t, l.sent, again.Output())
			})
		}
	}
}

func TestWrongConfiguration(t *testing.T) {
	other, otherPool := selfSigned(t, "p256")
	for want, change := range map[string]func(*Config){
		"unknown authority":             func(c *Config) { c.Roots = otherPool },
		"certificate has expired":       func(c *Config) { c.Now = date().AddDate(2, 0, 0) },
		"valid for db, not web":         func(c *Config) { c.ServerName = "web" },
		"set cert and key":              func(c *Config) { c.Certificate = nil },
		"unknown certificate authority": func(c *Config) { c.Certificate = other },
		"no application protocol":       func(c *Config) { c.Protocol = "other" },
	} {
		for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
			config, server := mutual(t, "p256", version)
			change(&config)
			l, err := echo(t, config, server, []byte("request"))
			require.Error(t, err)
			require.ErrorContains(t, l.err, want)
		}
	}
	client, err := New(Config{})
	require.NoError(t, err)
	_, err = client.Feed([]byte("HTTP/1.1 400 Bad Request\r\n"))
	require.ErrorContains(t, err, "does not speak TLS")
}

// retry returns a client that has received a HelloRetryRequest with only a cookie, and its two hellos.
func retry(t *testing.T) (c *Conn, first, second []byte) {
	c, err := New(Config{})
	require.NoError(t, err)
	first = c.Output()
	random := sha256.Sum256([]byte("HelloRetryRequest"))
	hello := slices.Concat([]byte{serverHello}, vector(3, uint16s[uint16](tls.VersionTLS12), random[:], vector(1),
		uint16s(tls.TLS_AES_128_GCM_SHA256), []byte{0}, vector(2,
			extension(extVersions, uint16s[uint16](tls.VersionTLS13)), extension(extCookie, vector(2, []byte("cookie"))))))
	_, err = c.Feed(append(tlsrecord.Header(tlsrecord.Handshake, len(hello)), hello...))
	require.NoError(t, err)
	return c, first, c.Output()
}

func TestRetryWithCookieKeepsKeyShare(t *testing.T) {
	c, first, second := retry(t)
	require.Contains(t, string(second), "cookie")
	for _, hello := range [][]byte{first, second} {
		require.True(t, bytes.Contains(hello, c.key.PublicKey().Bytes()))
	}
}

func TestAlertLevel(t *testing.T) {
	warning := func(code byte) []byte { return append(tlsrecord.Header(tlsrecord.Alert, 2), 1, code) }
	const unrecognizedName, userCanceled = 112, 90
	c, err := New(Config{})
	require.NoError(t, err)
	_, err = c.Feed(warning(unrecognizedName))
	require.NoError(t, err, "the server may speak TLS 1.2")

	c, _, _ = retry(t)
	_, err = c.Feed(warning(userCanceled))
	require.NoError(t, err)
	_, err = c.Feed(warning(unrecognizedName))
	require.ErrorContains(t, err, "unrecognized name")
}

func TestPKCS1OnlyInTLS12(t *testing.T) {
	cert, _ := selfSigned(t, "rsa")
	c, err := New(Config{Certificate: cert})
	require.NoError(t, err)
	c.schemes = uint16s(tls.PKCS1WithSHA256)
	require.NoError(t, c.sendSignature([]byte("transcript")))
	c.tls13 = true
	require.ErrorContains(t, c.sendSignature([]byte("transcript")), "accepts no signature")
}

func FuzzFeed(f *testing.F) {
	var config Config
	for _, version := range []uint16{tls.VersionTLS12, tls.VersionTLS13} {
		var server *tls.Config
		config, server = mutual(f, "p256", version)
		l, err := echo(f, config, server, []byte("request"))
		require.NoError(f, err)
		f.Add(l.received, false)
	}
	f.Fuzz(func(t *testing.T, data []byte, verifies bool) {
		config := config
		if !verifies {
			config.Roots = nil
		}
		c, err := New(config)
		require.NoError(t, err)
		if plain, _ := c.Feed(data); len(plain) > 0 {
			require.True(t, c.Established())
		}
	})
}
