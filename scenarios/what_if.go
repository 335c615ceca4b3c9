package scenarios

import (
	"slices"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// AddEntries returns the scenario that a subject runs, with further timeline entries. Each setting has the key
// "timeline.new". Every run stays the same up to the first added entry. The result's Path is a name that [LoadFor]
// accepts. A generator checks the entries against the scenario of each seed, so its mistakes are the errors of runs.
func (f File) AddEntries(under *subject.Subject, added ...script.Setting) (File, error) {
	if len(added) == 0 {
		return f, nil
	}
	if f.Draw != nil {
		name := testname.Of(f.Path)
		name.Settings = slices.Concat(name.Settings, added)
		f.original = &original{path: f.Path, settings: slices.Concat(f.addedToGenerated(), added)}
		f.Path = name.String()
		return f, nil
	}
	if f.Source == nil || (f.builtIn() && faultmodel.OwnTiming(under)) { // the times are those of the fitted scenario
		f.Source = script.Format(f.For(under, 0))
	}
	changed, err := f.Set(added...)
	if err != nil {
		return File{}, err
	}
	if f.shared && shippedPaths[plainText(changed.original.source)] == "" {
		changed.original = nil // only the name shows that its expectations are built in
	}
	if f.tracedFrom != "" {
		changed.tracedFrom = testname.Name{Source: f.tracedFrom, Settings: added}.String()
	}
	return changed, nil
}

// addedToGenerated returns the arguments of [File.AddEntries] for a generator, which has no text to hold them.
func (f File) addedToGenerated() []script.Setting {
	if f.Draw == nil || f.original == nil {
		return nil
	}
	return f.original.settings
}

// withAdded returns a generated scenario with the added entries. After an error, it returns it without them.
func (f File) withAdded(under *subject.Subject, seed uint64, canceled func() error) (*script.Scenario, error) {
	added := f.addedToGenerated()
	f.original = nil
	s := f.fitted(under, seed, canceled)
	text, err := script.Rewrite(s.Name, script.Format(s), script.Roster{}, added)
	if err != nil {
		return s, err
	}
	read, err := script.Read(s.Name, text)
	if err != nil {
		return s, err
	}
	changed := *s
	changed.Cluster.Names = read.Cluster.Names
	changed.Timeline = slices.Concat(s.Timeline, read.Timeline[len(s.Timeline):])
	return &changed, nil
}
