package membership

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

func TestOnlyTheEntryShowsAJointChange(t *testing.T) {
	for command, want := range map[string]bool{
		`{"config": {"new": [1, 2, 3], "oldVoters": [1, 2, 3, 4]}}`: true,
		`{"config": {"voters": [1, 2, 3], "outgoing": []}}`:         false,
		`{"config": {"voters": [1, 2, 3], "old": [4]}}`:             false,
		`{"config": {"joint": true}}`:                               true,
		`{"config": {"joint": false}}`:                              false,
		`{"type": "ConfigEnterJoint"}`:                              true,
		`{"type": "ConfigLeaveJoint"}`:                              false,
	} {
		v, err := record.ParseJSON([]byte(command))
		require.NoError(t, err)
		require.Equal(t, want, isJoint(wire.Entry{Configuration: true, Command: &v}), command)
		require.False(t, isJoint(wire.Entry{Command: &v}), command)
	}
}
