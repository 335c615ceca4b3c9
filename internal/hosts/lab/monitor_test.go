package lab

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
)

func TestMonitor(t *testing.T) {
	for line, want := range map[string]*failure.Kind{
		`[lab] applied 5 after 4: "#1 get a"`:            nil,
		`[lab] applied 6 after 5: ""`:                    nil,
		`applied 9 after 4: "the solution's own line"`:   nil,
		`[lab] applied 5 after 4: "#2 get a"`:            failure.CommandsDiffer,
		`[lab] applied 5 after 4: ""`:                    failure.CommandsDiffer,
		`[lab] applied 5 after 3: "#1 get a"`:            failure.AppliedOutOfOrder,
		`[lab] applied 5 after 5: "#1 get a"`:            failure.AppliedOutOfOrder,
		`[lab] applied -1 after 0: ""`:                   failure.AppliedOutOfOrder,
		"[lab] restored snapshot 5 with index 5 after 5": nil,
		"[lab] restored snapshot 5 with index 5 after 6": failure.SnapshotOutdated,
		"[lab] restored snapshot 5 with index 6 after 0": failure.SnapshotMislabeled,
		"[lab] unreadable snapshot of 0 bytes":           failure.SnapshotUnreadable,
		"[lab] Start returned index 6 for entry 5":       failure.WrongStartIndex,
		"[lab] waiting: sleep in ticker (raft.go:1)":     nil,
		"[lab] blocked in Start for 4000 ms":             failure.CallBlocked,
	} {
		check := newMonitor()
		require.Nil(t, check(1, `[lab] applied 5 after 4: "#1 get a"`))
		var got *failure.Kind
		if err := check(2, line); err != nil {
			got = err.Kind
		}
		require.Same(t, want, got, line)
	}
}
