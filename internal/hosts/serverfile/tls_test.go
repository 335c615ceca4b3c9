package serverfile

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestTLSErrorsQuoteNoKey(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bad.pem"), []byte("SECRET"), 0o600))
	for settings, want := range map[string]string{
		"ca: absent.pem":              "absent.pem",
		"ca: '{dir}/a.pem'":           "placeholder {dir} is not available here",
		"server_name: '{key}'":        "placeholder {key} is not available here",
		"ca: bad.pem":                 "bad.pem holds no certificate",
		"cert: bad.pem, key: bad.pem": "are no certificate and its unencrypted key",
		"key: bad.pem":                "needs both cert and key",
		"ca: a.pem, cert: a.pem, key: -----BEGIN SECRET": "takes the paths of PEM files",
	} {
		text := "name: s\ncommand: [s]\nclient:\n  raftd: 'n1:1'\n  tls: {" + settings + "}\n"
		_, err := Parse(filepath.Join(dir, "s.yaml"), []byte(text))
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "SECRET")
	}
}

func TestPEMWithByteOrderMarks(t *testing.T) {
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	cert, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, key)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	marked := func(kind string, der []byte) string {
		return "\ufeff" + string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	dir := t.TempDir()
	chain := strings.Repeat(marked("CERTIFICATE", cert), 2) + marked("PRIVATE KEY", private)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.pem"), []byte(chain), 0o600))
	f, err := Parse(filepath.Join(dir, "s.yaml"), []byte("name: s\ncommand: [s]\nclient:\n  raftd: 'n1:1'\n"+
		"  tls: {ca: '{here}/a.pem', cert: a.pem, key: a.pem, server_name: '{ip}'}\nwire: {decoder: '{here}/d.star'}\n"))
	require.NoError(t, err)
	require.Len(t, f.Client.TLS.Certificate.Certificate, 2)
	require.Equal(t, "d.star", f.Wire.Decoder.Text)
}

func TestDateForms(t *testing.T) {
	noon := time.Date(2031, time.May, 7, 12, 0, 0, 0, time.UTC)
	for text, want := range map[string]time.Time{
		"2031-05-07 12:00:00": noon, "2031-05-07T12:00:00": noon, "2031-05-07T14:00:00+02:00": noon,
		"2031-5-7": noon.Add(-12 * time.Hour), "2031-05-07t12:00:00.5Z": noon.Add(time.Second / 2),
	} {
		date, err := parseDate(text)
		require.NoError(t, err, text)
		require.True(t, want.Equal(date.Time), text)
	}
	for _, text := range []string{"2031-13-1", "1999-12-31 23:00:00", "2031-05-07 12"} {
		_, err := parseDate(text)
		require.Error(t, err, text)
	}
}
