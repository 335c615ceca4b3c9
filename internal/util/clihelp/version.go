package clihelp

import (
	"cmp"
	"runtime/debug"
)

// Version returns the module's version and source revision, as far as the build has recorded them.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "unknown"
	}
	rev, dirty := "", ""
	for _, kv := range info.Settings {
		switch kv.Key {
		case "vcs.revision":
			rev = " " + kv.Value[:min(12, len(kv.Value))]
		case "vcs.modified":
			if kv.Value == "true" {
				dirty = "+"
			}
		}
	}
	return cmp.Or(info.Main.Version, "(devel)") + rev + dirty // a build from file names has no module
}
