//go:build unix

package subprocess

import (
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func init() {
	// With the patience of these faults, a worker may wait for six seconds.
	faults["blocked, waits"] = func() { time.Sleep(time.Hour) }
	faults["suspended, waits"] = func() {
		// The last sleep keeps the call from returning before the guard's next poll.
		const script = "sleep 0.1; kill -STOP $PPID; sleep 7; kill -CONT $PPID; sleep 1.2"
		if err := exec.Command("/bin/sh", "-c", script).Run(); err != nil {
			panic(err)
		}
	}
}

func TestSuspensionIsNoHang(t *testing.T) {
	tier.Require(t, tier.CI)
	file, err := scenarios.Parse("x.yaml", []byte("name: x\nduration: 1s\ncluster: {nodes: 3}\n"))
	require.NoError(t, err)
	for fault, hangs := range map[string]bool{"asserts, suspended, waits": false, "asserts, blocked, waits": true} {
		r := file.Run(1, scenarios.Options{Subject: under(fault), Elsewhere: players(t, fault).Play})
		require.Equal(t, hangs, r.Fatal, r.Line())
		if hangs {
			require.Equal(t, "no-panic/hang", r.ID)
		} else {
			require.Equal(t, "assertion", r.Property, r.Line())
		}
	}
}
