package clihelp

import (
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestBuildIsNamedAfterItsSource(t *testing.T) {
	const pinned = "v0.0.0-20270101000000-aaaaaaaaaaaa"
	replaced := func(version string) debug.Module {
		return debug.Module{Version: "v0.0.0-00010101000000-000000000000", Replace: &debug.Module{Version: version}}
	}
	local, fetched := debug.Module{Version: "(devel)"}, debug.Module{Version: "v3.1.0"}
	commit := []debug.BuildSetting{{Key: "vcs.revision", Value: "0123456789abcdef"}}
	edited := []debug.BuildSetting{commit[0], {Key: "vcs.modified", Value: "true"}}
	for name, c := range map[string]struct {
		main, dep debug.Module
		settings  []debug.BuildSetting
		suffix    string
		exact     bool
	}{
		"no module":               {debug.Module{}, fetched, nil, "", false},
		"worktree":                {local, fetched, nil, "", false},
		"release":                 {debug.Module{Version: "v" + Release}, fetched, nil, "", true},
		"other version":           {fetched, fetched, nil, " v3.1.0", true},
		"commit":                  {fetched, fetched, commit, " 0123456789ab", true},
		"edited commit":           {local, fetched, edited, " 0123456789ab+", false},
		"edited module":           {debug.Module{Version: "v3.1.0+dirty"}, fetched, nil, " v3.1.0+dirty", false},
		"pinned":                  {replaced(pinned), fetched, nil, " " + pinned, true},
		"replaced by a directory": {replaced("(devel)"), fetched, nil, "", false},
		"pinned dependency":       {local, replaced(pinned), commit, " 0123456789ab", true},
		"replaced dependency":     {local, replaced(""), commit, " 0123456789ab", false},
		"workspace":               {local, local, commit, " 0123456789ab", false},
	} {
		got, exact := describe(&debug.BuildInfo{Main: c.main, Deps: []*debug.Module{&c.dep}, Settings: c.settings})
		assert.Equal(t, Release+c.suffix, got, name)
		assert.Equal(t, c.exact, exact, name)
	}
}
