package server_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/scenarios/suite"
)

// suite.Run fails unless a case takes place, so a pass shows that the project has run.
func TestSuiteRunsAComposeProject(t *testing.T) {
	nativetest.Require(t)
	t.Setenv("CGO_ENABLED", "0")
	dir := t.TempDir()
	binary := filepath.Join(dir, "elector")
	nativetest.Go(t, "build", "-o", binary, "./testdata/elector")
	t.Setenv(image.SourcesVariable, imagetest.Save(t, imagetest.Image{
		Tags: []string{"elector:latest"}, Config: image.Config{Entrypoint: []string{"/elector"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Copy(t, "elector", binary))},
	}))
	t.Setenv(image.CacheVariable, t.TempDir())

	const service = "  %s: {image: elector, volumes: ['./%[1]s.conf:/peers.conf', 'data-%[1]s:/app/data']}\n"
	text := "volumes: {data-a: {}, data-b: {}, data-c: {}}\nservices:\n"
	for _, peers := range []string{"a:7000 b:7000 c:7000", "b:7000 a:7000 c:7000", "c:7000 a:7000 b:7000"} {
		name, _, _ := strings.Cut(peers, ":")
		require.NoError(t, os.WriteFile(filepath.Join(dir, name+".conf"), []byte(peers), 0o600))
		text += fmt.Sprintf(service, name)
	}
	path := filepath.Join(dir, "compose.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	under, err := server.Open(path)
	require.NoError(t, err)

	seeds := flag.Lookup("raftsim.seeds").Value
	before := seeds.String()
	t.Cleanup(func() { require.NoError(t, seeds.Set(before)) })
	require.NoError(t, seeds.Set("1"))
	suite.Run(t, under)
}
