package console

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/tier"
)

func TestProgramBuiltFromFileNamesPrintsThem(t *testing.T) {
	tier.Require(t, tier.CI)
	file := filepath.Join(t.TempDir(), "fails.yaml")
	require.NoError(t, os.WriteFile(file, []byte("name: fails\nduration: 1s\nexpect: {violates: monotonic}\n"), 0o600))
	cmd := exec.CommandContext(t.Context(), "go", "run", "main.go", "run", file, "--seeds", "1")
	cmd.Dir = "../../../cmd/raftsim"
	out, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "go run main.go ")
}

func TestCommandWithSeveralFilesIsParsed(t *testing.T) {
	program := goRunFiles([]string{"/m/sim/main.go", "/m/sim/my core.go"}, "/m")
	c := cmdline.Parse(program + " replay slow-disk --seed 1")
	require.Equal(t, program, c.Program)
	require.Equal(t, "replay", c.Verb)
}
