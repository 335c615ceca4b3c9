package survey

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/util/printable"
)

// This file recognizes a start-up check that fails because a certificate is not valid at the simulated date.

// invalidCertificate matches the errors of Go, OpenSSL, Java and rustls.
var invalidCertificate = regexp.MustCompile(
	`(?i)certificate (has expired|is not yet valid)|certificate ?expired|CertificateNotYetValid|peer certificate: Expired`)

// certificateFiles collects the real files that guests have looked at and that may hold a certificate of their own.
type certificateFiles []string

func (c *certificateFiles) consulted(path string) {
	isSystem := strings.HasPrefix(path, "/usr/") || strings.HasPrefix(path, "/etc/ssl/") ||
		strings.HasPrefix(path, "/etc/pki/")
	if !isSystem && slices.Contains([]string{".pem", ".crt", ".cer", ".cert"}, filepath.Ext(path)) &&
		!slices.Contains(*c, path) {
		*c = append(*c, path)
	}
}

// invalidAt returns the first file whose first certificate is not valid at the date, and that certificate or nil.
func (c certificateFiles) invalidAt(date time.Time) (string, *x509.Certificate) {
	for _, path := range c {
		rest, err := os.ReadFile(path)
		for block := new(pem.Block); err == nil && block != nil; {
			block, rest = pem.Decode(rest)
			if block == nil || block.Type != "CERTIFICATE" {
				continue
			}
			cert, err := x509.ParseCertificate(block.Bytes)
			if err == nil && (date.After(cert.NotAfter) || date.Before(cert.NotBefore)) {
				return path, cert
			}
			break
		}
	}
	return "", nil
}

// checkWithDate runs the start-up check. If that fails and a certificate is not valid at the simulated date, the error
// says so. The date is named as the cause only if the check passes on another date.
func (s *survey) checkWithDate(assumed server.Profile, files *certificateFiles) (server.Profile, error) {
	found, err := s.check(assumed)
	var failed *trial.Error
	if !errors.As(err, &failed) {
		return found, err
	}
	date := s.desc.File().StartDate()
	today := date.Format(time.DateOnly)
	path, cert := files.invalidAt(date)
	if cert == nil {
		if complaint := invalidCertificate.FindString(failed.Log()); complaint != "" {
			return found, fmt.Errorf("%w\nthe output says %q, and the simulated date is %s; the key date sets it",
				err, complaint, today)
		}
		return found, err
	}
	const day = 24 * time.Hour
	valid, layout := cert.NotBefore.UTC().Add(day).Truncate(day), time.DateOnly
	if cert.NotAfter.Sub(cert.NotBefore) < 2*day {
		valid, layout = cert.NotBefore.UTC(), time.RFC3339
	}
	advice := fmt.Sprintf("%s is valid only from %s to %s; add `date: %s` to the server file", printable.Line(path),
		cert.NotBefore.UTC().Format(time.DateOnly), cert.NotAfter.UTC().Format(time.DateOnly), valid.Format(layout))
	assumed.Date = valid
	if _, again := s.check(assumed); again != nil {
		return found, fmt.Errorf("%w\nbesides, the simulated date is %s, and %s", err, today, advice)
	}
	return found, failed.WithMessage(fmt.Errorf("%s does not work at the simulated date, %s, because %s",
		s.desc.File().Name.Text, today, advice))
}
