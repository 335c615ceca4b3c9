package commands

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// faultFlags are --faults and --skip-faults.
type faultFlags struct {
	only, skip option.Optional[[]subject.Fault]
}

func (f *faultFlags) add(cmd *cobra.Command) {
	option.AddOptional(cmd, &f.only, "faults", "kinds", faultmodel.Parse,
		"inject only these faults, such as partition,pause")
	option.AddOptional(cmd, &f.skip, "skip-faults", "kinds", faultmodel.Parse, "never inject these faults, such as crash")
}

func (f *faultFlags) selection() faultmodel.Selection {
	return faultmodel.Selection{Only: f.only.Value, Skip: f.skip.Value}
}

// skippedScenarios lists scenario names by the reason for skipping them.
type skippedScenarios map[string][]string

// applicable returns the files that apply to the subject and the selected faults, and prints why the others are
// skipped. It is an error if none is left, because a run that checks nothing must not pass.
func (f *faultFlags) applicable(s console.Streams, files []scenarios.File) ([]scenarios.File, skippedScenarios, error) {
	selection := f.selection()
	if err := selection.Check(s.Subject); err != nil {
		return nil, nil, err
	}
	var kept []scenarios.File
	skipped := skippedScenarios{}
	for _, file := range files {
		if reason := skipReason(file, s.Subject, selection); reason != "" {
			skipped[reason] = append(skipped[reason], file.Short())
			continue
		}
		if suffix := selection.Suffix(); file.Draw != nil && suffix != "" {
			var err error
			if file, err = scenarios.LoadFor(s.Subject, file.Path+suffix); err != nil {
				return nil, nil, err
			}
		}
		kept = append(kept, file)
	}
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		s.Sayf("skipped %s: %s\n", phrase.First(skipped[reason], 2), reason)
	}
	if len(kept) == 0 {
		return nil, nil, errors.New("nothing to run: every scenario was skipped")
	}
	return kept, skipped, nil
}

func skipReason(file scenarios.File, under *subject.Subject, selection faultmodel.Selection) string {
	for _, fault := range faultmodel.Injected(file.Scenario) {
		if selection.Rejects(fault) {
			return fmt.Sprintf("the fault %s is not selected", fault)
		}
	}
	if under != nil && len(selection.Only) > 0 { // --faults replaces the subject's model
		chosen := *under
		chosen.Tolerates, chosen.Excludes = selection.Only, nil
		under = &chosen
	}
	return file.Skip(under)
}
