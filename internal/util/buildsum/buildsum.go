// Package buildsum tells builds of a program apart.
package buildsum

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"os"
)

// Executable returns a prefix of the SHA-256 of the running program's file, or "" if that cannot be read.
func Executable() string {
	path, err := os.Executable()
	if err != nil {
		return ""
	}
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer func() { _ = f.Close() }() // it was only read
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return ""
	}
	return hex.EncodeToString(h.Sum(nil)[:6])
}
