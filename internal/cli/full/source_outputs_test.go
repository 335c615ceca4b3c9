package full

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

func TestCoverageAndCoreOfEtcd(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	inFolder(t, map[string]string{"s.yaml": writes})
	succeeds := func(line string) string {
		got := raftsim(t, strings.Fields(line+" s.yaml --seed 1 --server etcd")...)
		require.Zero(t, got.code, got.err)
		return got.out
	}
	require.Contains(t, succeeds("run --cover lines"), "warning: genhtml needs the source")
	lcov, err := os.ReadFile("lines")
	require.NoError(t, err)
	require.Contains(t, string(lcov), "FNDA:1,MajorityConfig.VoteResult\n")
	require.NotContains(t, string(lcov), "VoteResult@", "a generated wrapper is no function of the source")

	for range 2 { // both files replace earlier ones
		require.Contains(t, succeeds("replay --at 1s --core n1=memory --strace calls"), "the file is sparse")
	}
	core, err := os.Stat("memory")
	require.NoError(t, err)
	require.Less(t, core.Size(), int64(1<<30), "etcd maps 10 GB beyond the end of its database")
}
