package triage

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/shape"
)

// inScenario reports whether a name that raftsim prints refers to the symptom's run. A name without a modifier also
// stands for the runs that have it, and that of an activity for its trials.
func (s Symptom) inScenario(printed string) bool {
	run := testname.Of(s.Path)
	withSeed := fmt.Sprint(s.Scenario, "-", *run.Pinned(s.Seed).Pin)
	isFile := sourceKey(run.Source) != run.Source && run.Vary == ""
	if printed == s.Scenario || printed == s.Scenario+" ("+s.Path+")" || printed == withSeed && !isFile {
		return true
	}
	want := testname.Of(printed)
	if s.Path == "" || !run.Pinned(s.Seed).HasModifiers(want) {
		return false
	}
	c := cases.At(run.Source)
	if c == nil {
		return sameFile(want.Source, run.Source)
	}
	names := []string{c.Name, c.Title, c.Classic, path.Dir(run.Source) + "/" + c.Name}
	if run.Shape != (shape.Shape{}) {
		names = append(names, shape.Group)
	}
	within := strings.Contains(want.Source, "/") && strings.HasPrefix(run.Source, want.Source+"/")
	return want.Source == run.Source || within || slices.Contains(names, want.Source)
}

// sourceKey removes the differences between the spellings of a file in commands, lists and the names of subtests.
func sourceKey(source string) string {
	source = path.Clean(filepath.ToSlash(source))
	return strings.TrimPrefix(strings.TrimSuffix(strings.TrimSuffix(source, ".yaml"), ".yml"), "scenarios/")
}

// sameFile reports whether two sources are one file. go test prints absolute paths for files that it has loaded by
// relative ones, and its working directory need not be that of the printed command.
func sameFile(a, b string) bool {
	x, y := sourceKey(a), sourceKey(b)
	return x == y || filepath.IsAbs(a) && strings.HasSuffix(x, "/"+y) || filepath.IsAbs(b) && strings.HasSuffix(y, "/"+x)
}
