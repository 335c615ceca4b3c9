package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
)

func TestOlderLogBeyondASnapshotIsAKeptConflict(t *testing.T) {
	for _, restarts := range []bool{false, true} {
		for last, want := range map[int64]failure.StorageClass{4: failure.KeptConflict, 2: ""} {
			c := newCluster()
			c.replicated()
			c.granted(ask(2, 3, 2, 2, 1))
			c.granted(appends(2, 3, 2, 0, 0, 0, 1, 1, 2))
			c.granted(&wire.Message{Kind: wire.Snapshot, From: 2, To: 1, Has: located, Term: 2, Index: 3, LogTerm: 2})
			if restarts {
				c.restart(1)
			}
			c.send(ask(1, 3, 3, last, 1))
			require.Len(t, c.fields, 1, c.codes)
			require.Equal(t, want, c.fields[0].Storage.Class)
		}
	}
}
