package group

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestRepliesToALosersHeartbeatsShowNoSecondGroup(t *testing.T) {
	messages := []observation{{kind: wire.Vote, from: 1, to: 2, term: 3}, {kind: wire.Vote, from: 2, to: 1, term: 3}}
	for range 2 * minAlternations {
		messages = append(messages,
			observation{kind: wire.Append, from: 1, to: 2, term: 3},
			observation{kind: wire.AppendReply, from: 2, to: 1, term: 3, accepted: true},
			observation{kind: wire.HeartbeatReply, from: 1, to: 2, term: 3, accepted: true})
	}
	require.Empty(t, overlap(messages))
	secondLeader := []observation{messages[1], {kind: wire.Heartbeat, from: 2, to: 1, term: 3}}
	require.Contains(t, overlap(append(secondLeader, messages...)), "both are followed")
}
