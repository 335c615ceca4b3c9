//go:build !mutated

package full

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/container"
)

const builtService = "services: {web: {build: .}}\n"

func TestContainerGetsTheHostsProjectName(t *testing.T) {
	inFolder(t, map[string]string{"compose.yaml": builtService})
	dir, err := os.Getwd()
	require.NoError(t, err)
	link := filepath.Join(t.TempDir(), "kv")
	require.NoError(t, os.Symlink(dir, link))
	t.Chdir(link)
	var job container.Job
	flags := composeFlags{files: []string{"compose.yaml"}}
	require.NoError(t, addCompose(t.Context(), console.Streams{}, &job, &flags, nil))
	require.Contains(t, job.Env, "COMPOSE_PROJECT_NAME=kv")
}

func TestHostGuardsSubjectFiles(t *testing.T) {
	inFolder(t, map[string]string{"compose.yaml": builtService, "s.yaml": "command: [./node]\n", "node": "#!/bin/sh\n"})
	t.Setenv("PATH", "") // no container can start
	for subject, file := range map[string]string{
		"--compose compose.yaml": "compose.yaml", "--server s.yaml": "node", "--node node": "node",
	} {
		other := filepath.Join(t.TempDir(), "other") // like a spelling in another case
		require.NoError(t, os.Link(file, other))
		got := raftsim(t, append(strings.Fields("run --container "+subject), "--junit", other)...)
		require.Contains(t, got.err, "would overwrite an input", subject)
	}
}

func TestPathsOfServerFileAreMounted(t *testing.T) {
	const text = "wire: {decoder: \"../shared dir/d.star\"}\nclient: {tls: {ca: '{here}/../ca.pem'}}\n"
	inFolder(t, map[string]string{"s.yaml": text})
	var job container.Job
	addServer(&job, "s.yaml")
	require.Subset(t, job.Mounts, []string{filepath.Join("..", "shared dir", "d.star"), filepath.Join("..", "ca.pem")})
}
