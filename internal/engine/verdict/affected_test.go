package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
	"raftsim/sim"
)

func TestAffectedFiles(t *testing.T) {
	first := sim.PowerFailure{Lost: []drive.Loss{{Kind: drive.Create, Path: "/1.log"}, {Kind: drive.Remove, Path: "/0"}}}
	second := sim.PowerFailure{Lost: []drive.Loss{
		{Kind: drive.Remove, Path: "/1.log"},
		{Kind: drive.Remove, Path: "/2.log"}, {Kind: drive.Create, Path: "/2.log"},
		{Kind: drive.Write, Path: "/state.tmp"}, {Kind: drive.Rename, From: "/state.tmp", Path: "/state"},
		{Kind: drive.Create, Path: "/probe"}, {Kind: drive.Remove, Path: "/probe"},
	}}
	require.Equal(t, []string{"/0", "/1.log"}, affectedFiles([]sim.PowerFailure{first}))
	require.Equal(t, []string{"/0", "/1.log", "/2.log", "/state"}, affectedFiles([]sim.PowerFailure{first, second}))
}
