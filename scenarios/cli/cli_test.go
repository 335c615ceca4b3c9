package cli_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/testcache"
)

func TestAdaptersImportNoHeavyDependencies(t *testing.T) {
	require.NoError(t, testcache.DependOnModule())
	out, err := exec.Command("go", "list", "-deps", "raftsim/scenarios/cli", "raftsim/scenarios/suite").Output()
	require.NoError(t, err)
	packages := strings.Fields(string(out))
	require.Contains(t, packages, "raftsim/internal/campaign/fuzz")
	for _, name := range packages {
		require.NotRegexp(t, `grpc|protobuf|prometheus|wazero|testify|^go/types$|^net/http$`, name)
	}
}
