package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
	"raftsim/sim"
)

func TestStorageClasses(t *testing.T) {
	write, rename := drive.Loss{Kind: drive.Write, At: 5}, drive.Loss{Kind: drive.Rename, At: 5}
	later := drive.Loss{Kind: drive.Write, At: 11}
	failedAt := func(event sim.EventID) []sim.FileError {
		return []sim.FileError{{Event: event, Op: fileop.Op{Kind: fileop.Sync}}}
	}
	for i, test := range []struct {
		lost   []drive.Loss
		failed []sim.FileError
		torn   drive.Loss
		want   failure.StorageClass
	}{
		{want: failure.NotRecovered},
		{lost: []drive.Loss{later}, torn: later, want: failure.NotRecovered},
		{lost: []drive.Loss{rename, later}, want: failure.UnsyncedName},
		{lost: []drive.Loss{rename, write}, torn: write, failed: failedAt(11), want: failure.UnsyncedData},
		{lost: []drive.Loss{write}, failed: failedAt(9), want: failure.AfterFileError},
		{failed: failedAt(11), want: failure.AfterFileError},
		{torn: write, want: failure.AfterTornWrite},
	} {
		class, _ := classifyStorage(&failure.Storage{Message: 10, MessageAt: 10}, test.lost, test.failed, test.torn)
		require.Equal(t, test.want, class, i)
	}
}

func TestLatestChangeBeforeTheMessageIsTheFirstSuspect(t *testing.T) {
	require.Equal(t, []string{"/term", "/lock", "/log"}, suspectFiles([]drive.Loss{
		{Kind: drive.Create, Path: "/lock", At: 1}, {Kind: drive.Create, Path: "/tmp", At: 8},
		{Kind: drive.Rename, From: "/tmp", Path: "/term", At: 9}, {Kind: drive.Write, Path: "/log", At: 11},
	}, &failure.Storage{MessageAt: 10}))
}
