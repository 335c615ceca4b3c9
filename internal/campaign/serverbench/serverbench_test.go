package serverbench

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/util/tier"
)

func TestEmbeddedServerFilesParse(t *testing.T) {
	for _, w := range Workloads() {
		if w.program != "" {
			continue
		}
		dir := t.TempDir()
		require.NoError(t, w.unpack(dir))
		text, err := os.ReadFile(filepath.Join(dir, "server.yaml"))
		require.NoError(t, err)
		_, err = serverfile.Parse(w.Name, text)
		assert.NoError(t, err)
	}
}

func TestRunCountsTheGuests(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/bin/python3", "--version")
	w := Workload{Name: "absent", needs: []string{"/no/such/file"}, install: "luck"}
	_, err := w.Run(t.Context())
	require.EqualError(t, err, "absent is not installed; try luck")

	w = Workloads()[2]
	if err := w.Missing(); err != nil {
		t.Skip(err)
	}
	w.runs = 1
	f, err := w.Run(t.Context())
	require.NoError(t, err)
	assert.Positive(t, f.GuestPercent)
	assert.InEpsilon(t, 30, f.CPUSPerRun*f.VirtualSPerCPUS, 1e-6)
	assert.Greater(t, f.EventsPerRun, 1000.0)
}
