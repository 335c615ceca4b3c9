package rules

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
)

func TestReplyOfAnotherTermAcceptsNoSnapshot(t *testing.T) {
	snapshot := &trace.Event{Message: &wire.Message{Kind: wire.Snapshot, From: 1, To: 2, Term: 5, Index: 9}}
	for term, want := range map[int64]bool{0: true, 4: false, 5: true, 6: false} {
		reply := &wire.Message{Kind: wire.SnapshotReply, From: 2, To: 1, Term: term, Request: snapshot.Message}
		require.Equal(t, want, acceptsSnapshot(&trace.Event{Message: reply}, snapshot), "term %d", term)
	}
}
