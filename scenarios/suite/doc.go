// Package suite runs raftsim's scenarios in `go test`, against your Raft or your state machine; see package subject:
//
//	func TestRaft(t *testing.T) { suite.Run(t, undertest.Subject()) }
//	func FuzzRaft(f *testing.F) { suite.Fuzz(f, undertest.Subject()) }
//
// [Run] creates a subtest for each built-in scenario and each .yaml or .yml file under testdata/scenarios. A
// failure prints an explanation and a replay command.
//
//	go test -run TestRaft/leader-failure -raftsim.seeds 1..500
//
// [Fuzz] searches for failing fault schedules, guided by the cluster states they reach:
//
//	go test -fuzz FuzzRaft -fuzztime 1000x
//
// [Scenario] runs one scenario, to which a Go function can add faults and assertions. [Retest] checks that saved
// failures are fixed. [Default] gives a server or a lab the whole default run; see package subject/server.
//
// [Steps] repeats the shrunk failure of a state machine.
//
// The flag -raftsim.shrink prints the smallest scenario that has each failure, and -artifacts keeps its trace.
// Failures that testdata/known.yaml lists are counted without failing a test; each failure prints its entry.
package suite
