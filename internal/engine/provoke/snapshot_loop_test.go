package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyALastingSnapshotLoopEndsAWait(t *testing.T) {
	const timeout = time.Second
	var l snapshotLoop
	require.False(t, l.endless(0, 0, 10*timeout, timeout))
	require.False(t, l.endless(0, 500, 11*timeout-1, timeout), "it has just begun")
	require.False(t, l.endless(0, loopInstalls-1, 20*timeout, timeout), "it is slow, and so cheap")
	require.True(t, l.endless(0, 500, 11*timeout, timeout))
	require.False(t, l.endless(500, 500, 30*timeout, timeout), "a hold has stopped it")
}
