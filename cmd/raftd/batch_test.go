package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/replica"
)

func TestBatchDelayFlag(t *testing.T) {
	var b batchDelay
	require.Equal(t, replica.DefaultBatchDelay.String(), b.String())
	require.NoError(t, b.Set("0"))
	require.Equal(t, replica.NoBatching, time.Duration(b))
	require.Equal(t, "0s", b.String())
	require.NoError(t, b.Set("2ms"))
	require.Equal(t, 2*time.Millisecond, time.Duration(b))
	require.Error(t, b.Set("-1ms"))
	require.Error(t, b.Set("5"))
}
