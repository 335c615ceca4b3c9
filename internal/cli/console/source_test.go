package console

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRevisionDoesNotIdentifyAReplacedModule(t *testing.T) {
	for version, want := range map[string]bool{"v1.2.0": true, "(devel)": false, "": false} {
		require.Equal(t, want, tells(&debug.BuildInfo{
			Settings: []debug.BuildSetting{{Key: "vcs.revision", Value: "abc"}},
			Deps:     []*debug.Module{{}, {Replace: &debug.Module{Version: version}}},
		}), version)
	}
}
