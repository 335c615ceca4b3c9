package provoke

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/model/rule"
)

// test is a rule and the function that provokes its situations. Each file rule_NAME.go defines one.
type test struct {
	rule.Rule
	// position orders the rules in tables.
	position int
	provoke  func(*tester)
	// controls has the control of each required situation.
	controls map[string]control
	// always lists the situations that every subject must show.
	always []string
}

// requirement lists situations that a rule requires, with their control.
type requirement struct {
	control    control
	situations []string
	ofDesign   bool
}

func requires(c control, situation string, more ...string) requirement {
	return requirement{control: c, situations: append([]string{situation}, more...)}
}

// requiresOfDesign declares a situation that only some designs have. It is required once the test tries it.
func requiresOfDesign(c control, situation string) requirement {
	return requirement{control: c, situations: []string{situation}, ofDesign: true}
}

// tests is complete once the package is initialized.
var tests []test

// define registers a rule. Its Situations come from the requirements, so none lacks a control. Run go generate
// after changing a definition, to update [rule.All]. Add new situations last, because retest numbers them.
func define(position int, provoke func(*tester), r rule.Rule, first requirement, more ...requirement) struct{} {
	controls := map[string]control{}
	var always []string
	r.Situations = nil
	for _, required := range append([]requirement{first}, more...) {
		for _, what := range required.situations {
			r.Situations, controls[what] = append(r.Situations, what), required.control
		}
		if !required.ofDesign {
			always = append(always, required.situations...)
		}
	}
	// determinism: it runs only while the package is initialized
	tests = append(tests, test{r, position, provoke, controls, always})
	return struct{}{}
}

// run provokes the rule's situations, and records the wire checks meanwhile for the controls.
func (t test) run(d *tester) {
	d.controls, d.Trace().recording = maps.Clone(t.controls), d.Watch().RecordWire(d.Group())
	if d.Trace().recording != nil {
		defer d.Trace().recording.Stop()
	}
	t.provoke(d)
}

func testOf(name string) test {
	return tests[slices.IndexFunc(tests, func(t test) bool { return t.Name == name })]
}

// Definitions returns the rules as their files define them, in the order of their positions.
func Definitions() (rules []rule.Rule) {
	byPosition := func(a, b test) int { return cmp.Compare(a.position, b.position) }
	for _, t := range slices.SortedStableFunc(slices.Values(tests), byPosition) {
		rules = append(rules, t.Rule)
	}
	return rules
}

// claimedUnreceived shows that a node has put an entry at a wrong index.
const claimedUnreceived = "leader-completeness/claimed-unreceived-entry"

// lostWrites lists the checks that fail when an acknowledged write is lost.
func lostWrites() []string {
	return []string{"linearizability", "committed-entries", "leader-completeness"}
}
