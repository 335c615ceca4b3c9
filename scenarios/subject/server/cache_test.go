package server_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject/server"
)

// The go command stores no result without the log of the test's inputs; package testcache tests that.
func TestEverySubjectRemovesTheTestLog(t *testing.T) {
	t.Chdir(t.TempDir())
	log := flag.Lookup("test.testlogfile").Value
	original := log.String()
	t.Cleanup(func() { require.NoError(t, log.Set(original)) })
	for name, open := range map[string]func() error{
		"Open": func() error {
			_, err := server.Open("missing.yaml")
			return err
		},
		"OpenContext": func() error {
			_, _, err := server.OpenContext(t.Context(), "missing.yaml")
			return err
		},
		"OpenLab": func() error {
			_, err := server.OpenLab(t.Context(), "missing")
			return err
		},
		"Compose": func() error {
			_, _, err := server.Compose{Files: []string{"missing.yaml"}}.Open(t.Context())
			return err
		},
	} {
		path := filepath.Join(t.TempDir(), "log")
		require.NoError(t, os.WriteFile(path, nil, 0o600))
		require.NoError(t, log.Set(path))
		require.Error(t, open(), name)
		require.NoFileExists(t, path, name)
	}
}
