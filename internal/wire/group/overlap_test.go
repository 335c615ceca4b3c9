package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

// A leader may go on sending the heartbeats of its earlier term, whose replies have no field for a refusal.
func TestRefusedHeartbeatsShowNoSecondGroup(t *testing.T) {
	plan := func(replyTerm func(asked int64) int64) error {
		var c Census
		for range 2 * minAlternations {
			for _, term := range []int64{15, 18} {
				beat := &wire.Message{Kind: wire.Heartbeat, From: 2, To: 1, Term: term}
				c.Add(&wire.Message{Kind: wire.Vote, From: 2, To: 1, Term: term}, 1, 7000, 0)
				c.Add(beat, 1, 7000, 0)
				c.Add(&wire.Message{Kind: wire.HeartbeatReply, From: 1, To: 2, Term: replyTerm(term), Request: beat}, 1, 7000, 0)
			}
		}
		_, err := c.Plan()
		return err
	}
	require.NoError(t, plan(func(int64) int64 { return 18 }))
	require.ErrorIs(t, plan(func(asked int64) int64 { return asked }), ErrInseparable)
}
