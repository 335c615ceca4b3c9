package triage

import "raftsim/internal/model/script"

// AfterFix says what to do with a scenario whose expected violation no longer occurs.
func AfterFix(sc *script.Scenario) string {
	const advice = "if the bug is fixed, keep the file as a test and delete its `violates` line"
	if len(sc.Expect) == 1 { // a key without a value is an error
		return advice + ", together with `expect:`"
	}
	return advice
}
