package recording

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReportsRestore(t *testing.T) {
	for line, want := range map[string]bool{
		"[INFO]  raft: restored from snapshot: id=2-17-1 last-index=17": true,
		"recovered store from snapshot at index 40":                     true,
		"Snapshot loaded, index 12":                                     true,
		"raft: starting restore from snapshot":                          false,
		"no snapshot restored":                                          false,
		"loaded state: snapshot=0 entries=4":                            false,
		"saved snapshot at index 40":                                    false,
	} {
		require.Equal(t, want, reportsRestore(line), line)
	}
}
