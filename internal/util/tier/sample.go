package tier

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"os"
	"slices"
	"testing"
)

// SampleVariable is the environment variable whose value selects the samples. .ci/run sets it to the commit.
const SampleVariable = "RAFTSIM_SAMPLE"

// Sample returns n of the cases of a matrix. The choice depends only on their names and on [SampleVariable]. Use it
// only for a matrix that passes as a whole, or a commit will fail for a case that it has not changed.
func Sample(tb testing.TB, names []string, n int) []string {
	tb.Helper()
	key := os.Getenv(SampleVariable)
	ranked := slices.SortedFunc(slices.Values(names), func(a, b string) int { return bytes.Compare(rank(a), rank(b)) })
	n = min(n, len(ranked))
	tb.Logf("a sample of %d of %d cases; %s=%q repeats the choice", n, len(names), SampleVariable, key)
	return ranked[:n]
}

// OneIn returns the tier of a case of a matrix: [CI] for about one case in n, and [All] for the others. The choice
// depends only on the test's name and on [SampleVariable], so every case gets its turn in CI.
func OneIn(tb testing.TB, n uint64) Tier {
	if binary.BigEndian.Uint64(rank(tb.Name()))%n == 0 {
		return CI
	}
	return All
}

func rank(name string) []byte {
	sum := sha256.Sum256([]byte(os.Getenv(SampleVariable) + "\x00" + name))
	return sum[:]
}
