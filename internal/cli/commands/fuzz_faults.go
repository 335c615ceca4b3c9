package commands

import (
	"fmt"
	"slices"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/generate"
	"raftsim/internal/generate/faultmodel"
	"raftsim/scenarios/subject"
)

// faultSample is the number of generated scenarios in which a selected fault must occur.
const faultSample = 500

// checkFaults refuses a selection under which a strategy would inject nothing, and warns of selected faults that the
// strategy does not generate.
func (f *fuzzFlags) checkFaults(s console.Streams) error {
	selection := f.faults.selection()
	if f.scenario != nil && !fuzz.TakesCluster(f.strategy) || len(selection.Only)+len(selection.Skip) == 0 {
		return nil
	}
	generator := f.strategy
	if generator == fuzz.Guided {
		generator = fuzz.Random // the source of its first scenarios
	}
	// A reused ID is a way of joining, not an action.
	absent := slices.DeleteFunc(slices.Clone(selection.Only), func(k subject.Fault) bool {
		return k == subject.FaultReusedID
	})
	injects := false
	for seed := uint64(1); seed <= faultSample && (!injects || len(absent) > 0); seed++ {
		generated, err := fuzz.World(generator, seed, f.nodes.Value)
		if err != nil {
			return err
		}
		injected := faultmodel.Injected(generate.Fit(generated, seed, f.options.Subject, selection))
		injects = injects || len(injected) > 0
		absent = slices.DeleteFunc(absent, func(k subject.Fault) bool { return slices.Contains(injected, k) })
	}
	switch {
	case injects && len(absent) > 0:
		s.Sayf("warning: --strategy %s does not inject %s\n", f.strategy, faultmodel.Join(absent, ", "))
	case len(absent) > 0:
		return fmt.Errorf("--strategy %s does not inject %s; choose other --faults or another strategy",
			f.strategy, faultmodel.Join(absent, ", "))
	case !injects:
		return fmt.Errorf("--skip-faults excludes every fault that --strategy %s injects", f.strategy)
	}
	return nil
}
