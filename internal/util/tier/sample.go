package tier

import (
	"bytes"
	"crypto/sha256"
	"os"
	"slices"
	"testing"
)

// SampleVariable is the environment variable that overrides the key from which samples are chosen.
const SampleVariable = "RAFTSIM_SAMPLE"

// Sample returns n of the cases of a matrix. Below the tier [CI], the choice is fixed. From there on, it depends on the
// content of the packages in the test binary. Use it only for a matrix that passes as a whole, or a commit will fail
// for a case that it has not changed.
func Sample(tb testing.TB, names []string, n int) []string {
	tb.Helper()
	key := sampleKey(tb)
	n = min(n, len(names))
	tb.Logf("a sample of %d of %d cases; %s=%q repeats the choice", n, len(names), SampleVariable, key)
	return ranked(key, names)[:n]
}

// Cover returns a fixed case for each check, and a [Sample] of n others. check names the check that a case makes fire,
// or returns "".
func Cover(tb testing.TB, names []string, n int, check func(name string) string) []string {
	tb.Helper()
	var fixed, others []string
	covered := map[string]bool{"": true}
	for _, name := range ranked("", names) {
		if c := check(name); covered[c] {
			others = append(others, name)
		} else {
			fixed, covered[c] = append(fixed, name), true
		}
	}
	return append(fixed, Sample(tb, others, n)...)
}

func sampleKey(tb testing.TB) string {
	tb.Helper()
	if key := os.Getenv(SampleVariable); key != "" || !Includes(tb, CI) {
		return key
	}
	key, err := testedContent()
	if err != nil {
		tb.Fatalf("cannot choose a sample; set %s instead: %v", SampleVariable, err)
	}
	return key
}

func ranked(key string, names []string) []string {
	byRank := func(a, b string) int { return bytes.Compare(rank(key, a), rank(key, b)) }
	return slices.SortedFunc(slices.Values(names), byRank)
}

func rank(key, name string) []byte {
	sum := sha256.Sum256([]byte(key + "\x00" + name))
	return sum[:]
}
