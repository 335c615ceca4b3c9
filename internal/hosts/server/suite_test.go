package server_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/image/imagetest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios/suite"
)

// suite.Run fails unless replication is tested, so a pass shows that the project has run.
func TestSuiteRunsAComposeProject(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	t.Setenv("CGO_ENABLED", "0")
	dir := t.TempDir()
	binary := filepath.Join(dir, "testraft")
	nativetest.Build(t, binary, "raftsim/internal/selftest/testraft")
	t.Setenv(image.SourcesVariable, imagetest.Save(t, imagetest.Image{
		Tags: []string{"testraft:latest"}, Config: image.Config{Entrypoint: []string{"/testraft"}},
		Layers: [][]byte{imagetest.Tar(t, imagetest.Copy(t, "testraft", binary))},
	}))
	t.Setenv(image.CacheVariable, t.TempDir())

	const service = "  %s: {image: testraft, command: '-id %[1]s -listen :7000 -peers %[2]s -dir /data',\n" +
		"    volumes: ['data-%[1]s:/data']}\n"
	text := "volumes: {data-a: {}, data-b: {}, data-c: {}}\nservices:\n" + fmt.Sprintf(service, "a", "b:7000,c:7000") +
		fmt.Sprintf(service, "b", "a:7000,c:7000") + fmt.Sprintf(service, "c", "a:7000,b:7000")
	path := filepath.Join(dir, "compose.yaml")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	under, err := project.Open(path)
	require.NoError(t, err)

	seeds := flag.Lookup("raftsim.seeds").Value
	before := seeds.String()
	t.Cleanup(func() { require.NoError(t, seeds.Set(before)) })
	require.NoError(t, seeds.Set("1"))
	suite.Run(t, under)
}
