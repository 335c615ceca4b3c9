package serverfile

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTLSErrorsQuoteNoKey(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "bad.pem"), []byte("SECRET"), 0o600))
	for settings, want := range map[string]string{
		"ca: absent.pem":              "absent.pem",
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
