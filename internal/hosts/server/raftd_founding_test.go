package server_test

import (
	"os"
	"path/filepath"
	"testing"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
)

// raftdRecovers expects service after the faults of a timeline, which is appended to it.
const raftdRecovers = `
duration: 5s
cluster: {nodes: 3, pre_vote: true}
clients: {count: 1, rate: 10/s}
expect:
  - always: safety
  - history: linearizable
  - {during: 3500ms..5s, commits: ">= 1"}
`

func TestRaftdSurvivesDiskFaults(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	bin := t.TempDir()
	nativetest.Build(t, filepath.Join(bin, "raftd"), "raftsim/cmd/raftd")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	o := open(t, "raftd")
	const identical = "  - {by: end, replicas: identical}\n"
	for name, c := range map[string]struct {
		seeds uint64
		text  string
	}{
		"power failures during the founding": {10, identical + "timeline: [{during: 0s..2s, disk: {crash: 60}}]"},
		"kills during the founding": {5, identical + `timeline:
  - {during: 0s..2s, disk: {crash: 60, unsynced: kept}}`},
		"power failure before the first log is durable": {2, identical + `timeline:
  - {during: 0s..1550ms, disk: {stall: "*.wal", unsynced: lost}}
  - {during: 1500ms..1600ms, crash: all}`},
		"restart without renames": {1, identical + `timeline:
  - {at: 1500ms, disk: {fail: rename}}
  - {during: 2s..2100ms, crash: all}`},
		"new address without renames": {1, `timeline:
  - {at: 1s, disk: {fail: rename}, on: [n1, n2, n3]}
  - {at: 1500ms, join: {nodes: n4, start: false}}`},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range c.seeds {
				requirePass(t, scenariotest.Parse(t, raftdRecovers+c.text).Run(seed+1, o))
			}
		})
	}
}
