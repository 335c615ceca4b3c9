//go:build !race

package scripted

import (
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStarlarkLeavesALimitedAddressSpaceFree(t *testing.T) {
	const limited = "RAFTSIM_TEST_LIMITED"
	if os.Getenv(limited) != "" {
		// Two of these fit only if nothing is reserved and the limit has been restored.
		for range 2 {
			_, err := syscall.Mmap(-1, 0, 1<<31-1, syscall.PROT_NONE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
			require.NoError(t, err)
		}
		return
	}
	exe, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), "sh", "-c", `ulimit -v 8000000; exec "$0" -test.run="$1"`, exe, t.Name())
	cmd.Env = append(os.Environ(), limited+"=1")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}
