package commands

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/generate/testname"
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

// restrict leaves in a request what applies to the subject and the selected faults, and prints why the rest is skipped.
// It is an error if nothing is left, because a run that checks nothing must not pass.
func (f *faultFlags) restrict(s console.Streams, q *assess.Request) (skippedScenarios, error) {
	q.Faults = f.selection()
	if err := q.Faults.Check(s.Subject); err != nil {
		return nil, err
	}
	skipped := skippedScenarios{}
	skip := func(file scenarios.File) bool {
		reason := skipReason(file, s.Subject, q.Faults)
		if reason != "" {
			skipped[reason] = append(skipped[reason], file.Short())
		}
		return reason != ""
	}
	q.Tests = slices.DeleteFunc(q.Tests, func(t assess.Test) bool { return skip(t.File) })
	q.Scenarios = slices.DeleteFunc(q.Scenarios, skip)
	for i := range q.Tests {
		if err := f.apply(s.Subject, &q.Tests[i].File); err != nil {
			return nil, err
		}
	}
	for _, reason := range slices.Sorted(maps.Keys(skipped)) {
		s.Sayf("skipped %s: %s\n", phrase.First(skipped[reason], 2), reason)
	}
	if len(q.Tests) == 0 {
		return nil, errors.New("nothing to run: every scenario was skipped")
	}
	return skipped, nil
}

// apply adds the selection to the name of a generator.
func (f *faultFlags) apply(under *subject.Subject, file *scenarios.File) (err error) {
	if file.Draw == nil || len(f.only.Value)+len(f.skip.Value) == 0 {
		return nil
	}
	name := testname.Of(file.Path).Skipping(f.skip.Value...)
	if name.Faults.Only == nil {
		name.Faults.Only = f.only.Value
	} else if f.only.Given {
		return fmt.Errorf("%s selects its faults already; remove --faults", file.Path)
	}
	*file, err = scenarios.LoadFor(under, name.String())
	return err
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
