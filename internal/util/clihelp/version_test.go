package clihelp

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVersionNamesTheReleaseAndTheSource(t *testing.T) {
	for module, want := range map[string]string{"": "", "(devel)": "", "v" + Release: "", "v3.1.0": " v3.1.0"} {
		info := &debug.BuildInfo{Main: debug.Module{Version: module}}
		require.Equal(t, Release+want, versionOf(info))
		info.Settings = []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}}
		require.Equal(t, Release+" 0123456789ab", versionOf(info))
		info.Settings = append(info.Settings, debug.BuildSetting{Key: "vcs.modified", Value: "true"})
		require.Equal(t, Release+" 0123456789ab+", versionOf(info))
	}
}
