package clihelp

import "runtime/debug"

// Release is the version number of raftsim and raftd.
const Release = "0.12.0"

// Version returns [Release], and then the build's source revision or module version, if it has recorded one. Many
// builds share a release number, and stored results must tell them apart.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Release
	}
	return versionOf(info)
}

func versionOf(info *debug.BuildInfo) string {
	source, dirty := info.Main.Version, ""
	for _, kv := range info.Settings {
		switch {
		case kv.Key == "vcs.revision":
			source = kv.Value[:min(12, len(kv.Value))]
		case kv.Key == "vcs.modified" && kv.Value == "true":
			dirty = "+"
		}
	}
	if source == "" || source == "(devel)" || source == "v"+Release {
		return Release
	}
	return Release + " " + source + dirty
}
