package faultmodel

// BasicScenarios names the built-in scenarios that real servers run by default. Many others script or count single
// RPCs, and all of them together would take hours.
func BasicScenarios() []string {
	return []string{"basic-election", "leader-failure", "rapid-timeouts", "log-inconsistency", "late-joiner"}
}
