package server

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

// explainDate adds the simulated date to the error of a start-up check, if there is evidence against it. The date is
// named as the cause only if a program has complained about a certificate's validity.
func (s *server) explainDate(err error, files certificateFiles) error {
	var failed *startupError
	if !errors.As(err, &failed) {
		return err
	}
	date := s.StartDate()
	complaint := invalidCertificate.FindString(failed.log + err.Error())
	path, cert := files.invalidAt(date)
	if complaint == "" && cert == nil {
		return err
	}
	advice := "set `date: YYYY-MM-DD` to a day on which the certificate is valid"
	if cert != nil {
		const day = 24 * time.Hour
		first := cert.NotBefore.UTC().Add(day).Truncate(day).Format(time.DateOnly)
		if cert.NotAfter.Sub(cert.NotBefore) < 2*day {
			first = cert.NotBefore.UTC().Add(time.Minute).Format(time.RFC3339)
		}
		advice = fmt.Sprintf("%s is valid from %s to %s; add `date: %s` to the server file", printable.Line(path),
			cert.NotBefore.UTC().Format(time.DateOnly), cert.NotAfter.UTC().Format(time.DateOnly), first)
	}
	if complaint == "" {
		return &startupError{fmt.Errorf("%w\nthe simulated date is %s, but %s", err, date.Format(time.DateOnly), advice),
			failed.log}
	}
	return &startupError{fmt.Errorf("%s rejects a certificate at the simulated date, %s (its output says %q): %s",
		s.Name.Text, date.Format(time.DateOnly), complaint, advice), failed.log}
}
