package replay

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func TestLogLine(t *testing.T) {
	require.Equal(t, "Node n1 becomes leader", logLine(1, "Node n1 becomes leader"))
	require.Equal(t, "scenario: line 3: heal", logLine(raftdef.None, "line 3: heal"))
}
