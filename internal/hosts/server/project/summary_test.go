package project

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/compose"
)

func TestSummaryNamesUnusedBuiltinKeys(t *testing.T) {
	file := filepath.Join(t.TempDir(), "compose.yaml")
	require.NoError(t, os.WriteFile(file, []byte("services: {a: {image: x}}\nx-raftsim: {client: none}"), 0o600))
	p, err := compose.Read(t.Context(), compose.Options{Files: []string{file}})
	require.NoError(t, err)
	for want, d := range map[string]derivation{
		"":                                     {found: surveyResult{Client: `{"etcd": {}}`}},
		", but without its actions and digest": {},
		", but without its log patterns, actions and digest": {clientOnly: true},
	} {
		d.project, d.found.Builtin = p, "etcd"
		require.Contains(t, d.summary(),
			"the nodes run etcd, so its built-in server file applies, with the project's command"+want)
	}
}
