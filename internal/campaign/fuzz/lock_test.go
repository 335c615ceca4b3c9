package fuzz_test

import (
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
)

func TestOneOfSeveralSimultaneousWritersWins(t *testing.T) {
	path := filepath.Join(t.TempDir(), "r.jsonl")
	var logs [8]*fuzz.Log
	var errs [8]error
	var writers sync.WaitGroup
	for i := range logs {
		writers.Go(func() { logs[i], errs[i] = fuzz.Resume(path, header()) })
	}
	writers.Wait()
	winners := 0
	for i, log := range logs {
		if log == nil {
			require.ErrorIs(t, errs[i], fuzz.ErrInUse)
			continue
		}
		winners++
		require.NoError(t, log.Close())
	}
	require.Equal(t, 1, winners)
	_, err := fuzz.Merge([]string{path})
	require.NoError(t, err)
}
