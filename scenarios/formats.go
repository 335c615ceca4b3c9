package scenarios

import (
	"regexp"
	"slices"

	"raftsim/internal/model/script"
)

// topLevelKey finds keys without parsing, because other formats use parts of YAML that a scenario may not.
var topLevelKey = regexp.MustCompile(`(?m)^([a-z]+):`)

// knownEntry finds an item of a list of known failures.
var knownEntry = regexp.MustCompile(`(?m)^- +\{?(check|code|note):`)

// otherFormat returns an error that names the right flag if an invalid scenario is a server, compose or known file.
func otherFormat(name string, source []byte) error {
	keys := topLevelKey.FindAllSubmatch(source, 100)
	has := func(names ...string) bool {
		return slices.ContainsFunc(keys, func(key [][]byte) bool { return slices.Contains(names, string(key[1])) })
	}
	switch {
	case has("duration", "timeline", "expect"):
	case has("command", "image", "peer"), has("nodes") && has("services"):
		return script.Errors{{File: name, What: "this looks like a server file, not a scenario; pass it to --server"}}
	case has("services", "include"):
		return script.Errors{{File: name, What: "this looks like a compose file, not a scenario; pass it to --compose"}}
	case knownEntry.Match(source):
		return script.Errors{{File: name, What: "this looks like a known file, not a scenario; pass it to --known"}}
	}
	return nil
}
