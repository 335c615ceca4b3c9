package explain

import (
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
)

// passedChecks lists the checks of a passing run, without those that were skipped or had nothing to check.
func (p *Replay) passedChecks(sc *script.Scenario) []string {
	if p.result.Verdict != verdict.Pass || sc.Violates() != "" {
		return nil
	}
	var invariants, expectations []string
	for _, e := range sc.Expect {
		if _, err := p.o.Subject.Plays(e.Subject); e.Subject != "" && err != nil {
			continue
		}
		switch want := e.Want.(type) {
		case script.Sometimes: // a property of a sweep
		case script.Always:
			invariants = append(invariants, want.Properties...)
			if len(want.Properties) == 0 {
				invariants = checker.Properties()
			}
		default:
			if !p.skipped(verdict.PropertyOf(want)) && !p.skipped(want.Key()) {
				expectations = append(expectations, expectationText(sc, e))
			}
		}
	}
	slices.Sort(invariants)
	return append(expectations, slices.DeleteFunc(slices.Compact(invariants), p.skipped)...)
}

// skipped reports whether a property or expectation was disabled, not checked or not exercised.
func (p *Replay) skipped(name string) bool {
	about := func(line string) bool { return strings.HasPrefix(line, name+":") || strings.HasPrefix(line, name+" ") }
	omitted := func(n noeffect.Note) bool { return n.Line == 0 && n.Topic == name }
	return name == p.o.Without || slices.Contains(p.o.Unwatched, name) ||
		slices.ContainsFunc(p.result.NotJudged, about) || slices.ContainsFunc(p.result.Omissions, omitted)
}

// expectationText formats an expectation on one line, in the scenario's syntax.
func expectationText(sc *script.Scenario, e script.Expectation) string {
	only := *sc
	only.Timeline, only.Expect, only.Origin = nil, []script.Expectation{e}, ""
	_, text, _ := strings.Cut(string(script.Format(&only)), "\nexpect:\n  - ")
	return strings.ReplaceAll(strings.TrimSpace(text), "\n    ", ", ")
}
