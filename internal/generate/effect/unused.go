package effect

import (
	"cmp"
	"fmt"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/phrase"
)

// Unused describes the keys of a file that a generator leaves out by design.
type Unused struct {
	// Lines has a sentence for each key, and Gaps an obligation for each reason.
	Lines []string
	Gaps  obligation.Plan
}

func unused(file string, keys []script.Key, what string, gapOf func(script.Key) capability.Gap) Unused {
	u := Unused{Lines: warnings(file, keys, "is "+what, gapOf)}
	var reasons []capability.Gap
	paths, firstLine := map[capability.Gap][]string{}, map[capability.Gap]int{}
	for _, key := range keys {
		if gap := gapOf(key); gap.Open() {
			reasons, paths[gap] = lists.AppendNew(reasons, gap), lists.AppendNew(paths[gap], key.Path)
			firstLine[gap] = cmp.Or(firstLine[gap], key.Line)
		}
	}
	for _, gap := range reasons {
		position, verb := file, "is"
		if firstLine[gap] > 0 {
			position = fmt.Sprintf("%s:%d", file, firstLine[gap])
		}
		if len(paths[gap]) > 1 {
			verb = "are"
		}
		name := fmt.Sprintf("%s: %s %s %s", position, phrase.And(paths[gap]), verb, what)
		u.Gaps.Of(obligation.Unused, name).Miss(gap.Reason, gap.Remedy)
	}
	return u
}
