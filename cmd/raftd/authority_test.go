package main

import (
	"bytes"
	"crypto/x509"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// certificate reads one.
func certificate(t *testing.T, dir, name string) *x509.Certificate {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, name+".crt"))
	require.NoError(t, err)
	c, err := x509.ParseCertificate(decodePEM(text))
	require.NoError(t, err)
	return c
}

// No certificate ends later than the authority that signed it. One that would, or that has ended, is renewed, which is told, and what it
// signed before stays good.
func TestAnAuthorityOutlivesWhatItSigns(t *testing.T) {
	dir := t.TempDir()
	issue := func(now time.Time, name string, days int) string {
		t.Helper()
		var said bytes.Buffer
		f := certsFlags{dir: dir, clients: []string{name}, days: days}
		require.NoError(t, makeCerts(streams{out: &said, err: &said}, &f, now))
		require.False(t, certificate(t, dir, "ca").NotAfter.Before(certificate(t, dir, name).NotAfter))
		return said.String()
	}
	good := func(now time.Time, name string, authority *x509.Certificate) {
		t.Helper()
		roots := x509.NewCertPool()
		roots.AddCert(authority)
		_, err := certificate(t, dir, name).Verify(x509.VerifyOptions{Roots: roots, CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageAny}})
		require.NoError(t, err, "%s at %v", name, now)
	}
	began := time.Now()
	require.NotContains(t, issue(began, "a", 3650), "renewed")
	first := certificate(t, dir, "ca")
	require.Greater(t, first.NotAfter.Sub(began), 19*365*24*time.Hour)

	require.NotContains(t, issue(began.AddDate(9, 0, 0), "b", 3650), "renewed")
	require.Equal(t, first, certificate(t, dir, "ca"))

	later := began.AddDate(12, 0, 0) // the authority would end first
	require.Contains(t, issue(later, "c", 3650),
		"ca.crt: the CA was valid only until "+first.NotAfter.Format(time.DateOnly)+" and is renewed until ")
	second := certificate(t, dir, "ca")
	require.NotEqual(t, first.NotAfter, second.NotAfter)
	good(later, "b", second)
	good(later, "c", second)
	good(later, "c", first) // for who has yet to be given the new one

	last := began.AddDate(60, 0, 0) // it has ended long ago
	require.Contains(t, issue(last, "d", 1), "renewed")
	good(last, "d", certificate(t, dir, "ca"))
}
