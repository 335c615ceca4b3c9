package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
)

func TestAffectedFiles(t *testing.T) {
	require.Equal(t, []string{"/1.log", "/2.log", "/state"}, affectedFiles([]drive.Loss{
		{Kind: drive.Write, Path: "/2.log"},
		{Kind: drive.Remove, Path: "/1.log"},
		{Kind: drive.Write, Path: "/state.tmp"}, {Kind: drive.Rename, From: "/state.tmp", Path: "/state"},
		{Kind: drive.Create, Path: "/probe"}, {Kind: drive.Remove, Path: "/probe"},
	}))
	require.Equal(t, []string{"/1.log", "/2.log"}, affectedFiles([]drive.Loss{
		{Kind: drive.Create, Path: "/2.log"}, {Kind: drive.Remove, Path: "/1.log"},
	}))
}
