package situation

import (
	"cmp"
	"maps"
	"slices"

	"raftsim/internal/model/rule"
)

// Rule is a rule and the function that provokes its situations. Each file rule_NAME.go defines one.
type Rule struct {
	rule.Rule
	// position orders the rules in tables.
	position int
	provoke  func(*Tester)
	// controls has the control of each required situation.
	controls map[string]control
	// Always lists the situations that every subject must show.
	Always []string
}

// requirement lists situations that a rule requires, with their control.
type requirement struct {
	control    control
	situations []string
	ofDesign   bool
}

func Requires(c control, situation string, more ...string) requirement {
	return requirement{control: c, situations: append([]string{situation}, more...)}
}

// RequiresOfDesign declares a situation that only some designs have. It is required once the test tries it.
func RequiresOfDesign(c control, situation string) requirement {
	return requirement{control: c, situations: []string{situation}, ofDesign: true}
}

// tests is complete once the package is initialized.
var tests []Rule

// Define registers a rule. Its Situations come from the requirements, so none lacks a control. Run go generate
// after changing a definition, to update [rule.All]. Add new situations last, because retest numbers them.
func Define(position int, provoke func(*Tester), r rule.Rule, first requirement, more ...requirement) struct{} {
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
	tests = append(tests, Rule{r, position, provoke, controls, always})
	return struct{}{}
}

// Run provokes the rule's situations, and records the wire checks meanwhile for the controls.
func (t Rule) Run(d *Tester) {
	d.controls, d.Trace().Recording = maps.Clone(t.controls), d.Watch().RecordWire(d.Group())
	if d.Trace().Recording != nil {
		defer d.Trace().Recording.Stop()
	}
	t.provoke(d)
}

func Named(name string) Rule {
	return tests[slices.IndexFunc(tests, func(t Rule) bool { return t.Name == name })]
}

// Definitions returns the rules as their files define them, in the order of their positions.
func Definitions() (rules []rule.Rule) {
	byPosition := func(a, b Rule) int { return cmp.Compare(a.position, b.position) }
	for _, t := range slices.SortedStableFunc(slices.Values(tests), byPosition) {
		rules = append(rules, t.Rule)
	}
	return rules
}

// ClaimedUnreceived shows that a node has put an entry at a wrong index.
const ClaimedUnreceived = "leader-completeness/claimed-unreceived-entry"

// LostWrites lists the checks that fail when an acknowledged write is lost.
func LostWrites() []string {
	return []string{"linearizability", "committed-entries", "leader-completeness"}
}
