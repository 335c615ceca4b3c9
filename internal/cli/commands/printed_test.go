package commands

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReportNamesTheProgram(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	mysim(t, broken(), "replay", "calm.yaml", "--seed", "1", "--report", "run.html")
	page, err := os.ReadFile("run.html")
	require.NoError(t, err)
	require.Contains(t, string(page), "go run ./cmd/mysim replay calm.yaml --seed 1 --failure no-panic/panic --step")
}
