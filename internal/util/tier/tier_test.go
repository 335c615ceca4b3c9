package tier_test

import (
	"errors"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// recorder keeps a skip or a failure from ending the real test.
type recorder struct {
	testing.TB
	skipped, failed bool
}

func (r *recorder) Skip(...any)          { r.skipped = true }
func (r *recorder) Skipf(string, ...any) { r.skipped = true }
func (r *recorder) Fatal(...any)         { r.failed = true }

func TestRequireSkipsOnlyHigherTiers(t *testing.T) {
	for value, want := range map[string][]tier.Tier{"": {tier.CI, tier.All}, "ci": {tier.All}, "all": nil} {
		t.Setenv(tier.Variable, value)
		var skipped []tier.Tier
		for needed := range tier.All + 1 {
			r := &recorder{TB: t}
			tier.Require(r, needed)
			require.False(t, r.failed)
			if r.skipped {
				skipped = append(skipped, needed)
			}
		}
		if testing.Short() {
			want = []tier.Tier{tier.Default, tier.CI, tier.All}
		}
		require.Equal(t, want, skipped, value)
	}
}

func TestFailFromSkipsBelowItsTier(t *testing.T) {
	for value, fails := range map[string]bool{"": false, "ci": !testing.Short(), "all": !testing.Short()} {
		t.Setenv(tier.Variable, value)
		r := recorder{TB: t}
		tier.FailFrom(&r, tier.CI, nil)
		require.False(t, r.skipped || r.failed, value)
		tier.FailFrom(&r, tier.CI, errors.New("stale"))
		require.Equal(t, fails, r.failed, value)
		require.Equal(t, !fails, r.skipped, value)
	}
}

func TestUnknownTierFailsTheTest(t *testing.T) {
	t.Setenv(tier.Variable, "al")
	r := &recorder{TB: t}
	tier.Require(r, tier.All)
	require.True(t, r.failed)
}

func TestSamplesRepeatAndCoverTheMatrix(t *testing.T) {
	names := strings.Split("abcdefghijklmnopqrst", "")
	seen := map[string]bool{}
	for commit := range 50 {
		t.Setenv(tier.SampleVariable, strconv.Itoa(commit))
		sample := tier.Sample(t, names, 4)
		require.Len(t, sample, 4)
		slices.Reverse(names)
		require.Equal(t, sample, tier.Sample(t, names, 4))
		for _, name := range sample {
			seen[name] = true
		}
	}
	require.Len(t, seen, len(names))
	require.ElementsMatch(t, names, tier.Sample(t, names, 100))
}

func TestCoverHasAFixedCaseOfEveryCheck(t *testing.T) {
	const keys = 50
	names, runs := strings.Fields("a1 a2 a3 b1 b2 c1 1 2"), map[string]int{}
	check := func(name string) string { return name[:len(name)-1] }
	for key := range keys {
		t.Setenv(tier.SampleVariable, strconv.Itoa(key))
		for _, name := range tier.Cover(t, names, 1, check) {
			runs[name]++
		}
	}
	var always []string
	for _, name := range names {
		require.Positive(t, runs[name], name)
		if runs[name] == keys {
			always = append(always, check(name))
		}
	}
	require.Equal(t, []string{"a", "b", "c"}, always)
}
