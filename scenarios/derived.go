package scenarios

import (
	"fmt"
	"strings"

	"raftsim/internal/generate"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// FuzzAround is a prefix for the name of a scenario. [Load] then returns a generator of variations of that scenario;
// see [generate.Around].
const FuzzAround = testname.Around

// FuzzDeadlines is a prefix like [FuzzAround]. Its variations keep the scenario's timeline and expectations, and vary
// only the timers and the delays of messages.
const FuzzDeadlines = testname.Deadlines

func (f File) variations(prefix string) (File, error) {
	if f.Draw != nil && f.basic == nil {
		return File{}, fmt.Errorf("%s is a generator and not a scenario; select a generator with --strategy", f.Path)
	}
	if strings.HasSuffix(prefix, testname.On) {
		return f.asClusterOf(prefix), nil
	}
	all := generate.All(strings.TrimSuffix(prefix, ":"))
	all.Duration, all.Mutant, all.Subject = f.Scenario.Duration, f.Scenario.Mutant, f.Scenario.Subject
	varied := File{Path: prefix + f.Path, Scenario: all, around: &f, deadlines: prefix == FuzzDeadlines}
	vary := varied.vary()
	varied.Draw = func(seed uint64) *script.Scenario { return vary(f.With(seed), seed, nil, generate.Selection{}) }
	return varied, nil
}

// vary returns the generator of the file's variations.
func (f File) vary() func(*script.Scenario, uint64, *subject.Subject, generate.Selection) *script.Scenario {
	if f.deadlines {
		return generate.AroundDeadlines
	}
	return generate.Around
}
