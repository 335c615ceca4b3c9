package scenarios

import (
	"fmt"
	"slices"

	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
)

// Set returns the scenario with some of its values replaced. The result's Path, such as
// "failover.yaml@cluster.heartbeat=20ms", is a name that [Load] accepts, so its runs can be replayed and shrunk.
func (f File) Set(settings ...script.Setting) (File, error) {
	if len(settings) == 0 {
		return f, nil
	}
	if f.tailored != nil {
		return f.setTailored(settings)
	}
	if f.Source == nil {
		return File{}, fmt.Errorf("%s is generated from the seed and has no settings to change", f.Path)
	}
	next := original{path: f.Path, source: f.Source}
	if f.original != nil {
		next = *f.original
	}
	next.settings = slices.Concat(next.settings, settings)
	source, err := script.Rewrite(next.path, next.source, script.Roster{}, next.settings)
	if err != nil {
		return File{}, err
	}
	name := testname.Name{Source: f.Path, Settings: settings}
	// Traces and subprocesses take the source, so it has to include the settings.
	changed, err := Parse(name.String(), source)
	changed.original, changed.shared = &next, !f.Own() && !name.SetsExpectations()
	changed.written = withSettings(f.written, &next)
	return changed, err
}

// original is the file that [File.Set] started from. Errors in further settings quote its text.
type original struct {
	path     string
	source   []byte
	settings []script.Setting
}
