package tier

import (
	"bytes"
	"crypto/sha256"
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
	rank := func(name string) []byte {
		sum := sha256.Sum256([]byte(key + "\x00" + name))
		return sum[:]
	}
	ranked := slices.SortedFunc(slices.Values(names), func(a, b string) int { return bytes.Compare(rank(a), rank(b)) })
	n = min(n, len(ranked))
	tb.Logf("a sample of %d of %d cases; %s=%q repeats the choice", n, len(names), SampleVariable, key)
	return ranked[:n]
}
