package provoke

import (
	"cmp"
	"slices"

	"raftsim/internal/model/rule"
)

//go:generate go test -run TestRuleTableIsCurrent -update .

// test is a rule and the function that provokes its situations. Each file rule_NAME.go defines one.
type test struct {
	rule.Rule
	// position orders the rules in tables.
	position int
	provoke  func(*driver)
}

// tests is complete once the package is initialized.
var tests []test

// define registers a rule. Run go generate after changing a definition, to update [rule.All].
func define(position int, provoke func(*driver), r rule.Rule) struct{} {
	// determinism: it runs only while the package is initialized
	tests = append(tests, test{r, position, provoke})
	return struct{}{}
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
