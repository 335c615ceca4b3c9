package render

import (
	"context"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// maxReplacements bounds the new groups whose examples findReplaced repeats.
const maxReplacements = 5

// findReplaced looks for known failures that the new ones hide by ending their runs first. files are the scenarios of
// the failures that have not saved theirs, by path.
func (all *Failures) findReplaced(
	ctx context.Context, s console.Streams, o scenarios.Options, files map[string]scenarios.File,
) {
	if all.Accepted == nil {
		return
	}
	defer s.Busy("comparing new failures with the known ones")()
	tried := 0
	for i := range all.Groups {
		g := &all.Groups[i]
		f := &g.Failures[0]
		file, found := scenarioOf(f, files)
		if g.Known != 0 || !found || tried == maxReplacements || ctx.Err() != nil {
			continue
		}
		tried++
		if r := all.Accepted.Replaced(ctx, file, f.Seed, o, fuzz.SymptomOf(f), f.Events); r != nil {
			all.replaced[g], all.notes[g] = r, append(all.notes[g], r.Note)
		}
	}
}

// entriesFor returns the entries that would make a new group known.
func (all *Failures) entriesFor(g *fuzz.Group) []string {
	if r := all.replaced[g]; r != nil {
		return r.Entries
	}
	symptom := fuzz.SymptomOf(&g.Failures[0])
	return []string{triage.SuggestedEntry(symptom.Cause(), symptom)}
}

// scenarioOf returns the scenario of a failure. It reports false if this program cannot run it.
func scenarioOf(f *fuzz.Failure, files map[string]scenarios.File) (scenarios.File, bool) {
	if f.Scenario == "" {
		file, found := files[fuzz.ReplayOf(f).Scenario]
		return file, found
	}
	file, err := scenarios.Parse(f.Name, []byte(f.Scenario))
	return file, err == nil && (f.Path == "" || script.MutantName(f.Mutant) == mutant.Built)
}
