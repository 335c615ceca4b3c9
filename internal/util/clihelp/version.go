package clihelp

import (
	"runtime/debug"
	"strings"
)

// Release is the version number of raftsim and raftd.
const Release = "0.18.0"

// Version returns [Release], and then the build's source revision or module version, if it has recorded one. Many
// builds share a release number, and stored results must tell them apart.
func Version() string {
	name, _ := Build()
	return name
}

// Build returns [Version], and reports whether it identifies all of the program's source.
func Build() (name string, exact bool) {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return Release, false
	}
	return describe(info)
}

func describe(info *debug.BuildInfo) (name string, exact bool) {
	source, dirty := fetched(&info.Main), ""
	for _, kv := range info.Settings {
		switch {
		case kv.Key == "vcs.revision":
			source = kv.Value[:min(12, len(kv.Value))]
		case kv.Key == "vcs.modified" && kv.Value == "true":
			dirty = "+"
		}
	}
	exact = source != "" && !strings.HasSuffix(source, "+dirty") && dirty == ""
	for _, dep := range info.Deps {
		exact = exact && fetched(dep) != "" // a directory, such as the Raft under test, may lie outside the repository
	}
	if source == "" || source == "v"+Release {
		return Release, exact
	}
	return Release + " " + source + dirty, exact
}

// fetched returns the version of a module's source, or "" for a directory. A replaced module's own version is only a
// placeholder.
func fetched(m *debug.Module) string {
	if m.Replace != nil {
		m = m.Replace
	}
	if m.Version == "(devel)" {
		return ""
	}
	return m.Version
}
