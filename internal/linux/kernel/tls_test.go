//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestTLSSecretsOfGoProgramsMatchTheirKeyLog(t *testing.T) {
	out := t.TempDir()
	build(t, "go", "build", "-o", out+"/handshake", "testdata/handshake.go")
	var reported []string
	n := newWorld(t, 1, kernel.Options{}).add(kernel.Config{
		Mounts: map[string]string{"/out": out},
		TLSSecret: func(label string, random, secret []byte) {
			reported = append(reported, fmt.Sprintf("%s %x %x", label, random, secret))
		},
	})
	logged := regexp.MustCompile(`(?m)^\w+_SECRET .*`).FindAllString(n.run("/out/handshake"), -1)
	require.Len(t, logged, 2)
	require.Subset(t, reported, logged)
}
