// Package suite runs raftsim's scenarios against your Raft in `go test`:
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
//	go test -fuzz FuzzRaft
package suite
