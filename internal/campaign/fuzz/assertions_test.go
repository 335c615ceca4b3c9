package fuzz_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/model/assertion"
	"raftsim/scenarios"
)

func TestAssertionsAcrossShardsAndResumes(t *testing.T) {
	dir := t.TempDir()
	record := func(shard string, place, satisfied uint64) *fuzz.Log {
		h := header()
		h.Shard = shard
		l, err := fuzz.Resume(filepath.Join(dir, shard[:1]), h)
		require.NoError(t, err)
		p := played(place, scenarios.Pass, 1)
		p.Result.Assertions = assertion.Summary{Workloads: 1, Tallies: []assertion.Tally{
			{Message: "dead", Type: assertion.Always},
			{Message: "rare", Type: assertion.Sometimes, Reached: 1, True: satisfied},
		}}
		require.NoError(t, l.Record(p, nil))
		require.NoError(t, l.Close())
		return l
	}
	record("1/2", 0, 0)
	require.EqualValues(t, 2, record("1/2", 1, 0).Assertions().Workloads)
	record("2/2", 0, 1)

	// A run after the last totals is repeated when the campaign resumes, so it does not count.
	f, err := os.OpenFile(filepath.Join(dir, "2"), os.O_WRONLY|os.O_APPEND, 0)
	require.NoError(t, err)
	_, err = f.WriteString(`{"assertions":{"workloads":1}}` + "\n")
	require.NoError(t, err)
	require.NoError(t, f.Close())

	r, err := fuzz.Merge([]string{filepath.Join(dir, "1"), filepath.Join(dir, "2")})
	require.NoError(t, err)
	require.Equal(t, assertion.Summary{Workloads: 3, Tallies: []assertion.Tally{
		{Message: "dead", Type: assertion.Always},
		{Message: "rare", Type: assertion.Sometimes, Reached: 3, True: 1},
	}}, r.Assertions)
}
