// Package fsmtable runs one table of FSMs under package fsm and under hashicorp/raft, and requires the same verdicts.
//
// The comparison of releases copies this directory into the last release, so it uses only released public API.
package fsmtable

import (
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"raftsim/scenarios"
	"raftsim/scenarios/subjects/hashicorp/fsm"
	"raftsim/scenarios/suite"
)

type row struct {
	name   string
	create func() raft.FSM
	// blocks is set if Apply waits for an open snapshot.
	blocks bool
	// writesFirst is set if the FSM is correct only in a server that takes no snapshot before its first write.
	writesFirst bool
	// code and detail describe a bug's failure under the wrapper, and inLibrary is part of its failure under the library.
	code, detail, inLibrary string
}

var correct = []row{
	{name: "json-map", create: func() raft.FSM { return newStore() }},
	{name: "skips-replayed", create: func() raft.FSM { return skipsReplayed{newStore()} }},
	{name: "asserts-order", create: func() raft.FSM { return assertsOrder{newStore()} }},
	{name: "needs-header", create: func() raft.FSM { return needsHeader{newStore()} }, writesFirst: true},
	{name: "reaps-by-index", create: func() raft.FSM { return reapsByIndex{newStore()} }},
	{name: "stores-members", create: func() raft.FSM { return storesMembers{newStore()} }},
	{name: "transactions", create: func() raft.FSM { return transactions{newStore()} }},
	{name: "copy-on-write", create: func() raft.FSM { return &copyOnWrite{store: newStore()} }},
	{name: "gob-records", create: func() raft.FSM { return gobRecords{newStore()} }},
	{name: "worker", create: func() raft.FSM { return newWorker() }},
	{name: "read-lock", create: func() raft.FSM { return readLock{newStore()} }, blocks: true},
}

const afterRestore, wrongResponse = "different-after-restore", "wrong response"

var bugs = []row{{
	name: "log-type", create: func() raft.FSM { return ignoresType{newStore()} },
	code: "panic", detail: "cannot decode", inLibrary: "cannot decode",
}, {
	name: "no-response-to-configuration", create: func() raft.FSM { return dropsResponses{newStore()} },
	code: "panic", detail: "0 responses", inLibrary: "number of responses",
}, {
	name: "batch-reads-old-state", create: func() raft.FSM { return readsOldState{newStore()} },
	code: "different-machine", detail: "ApplyBatch", inLibrary: wrongResponse,
}, {
	name: "index-gap", create: func() raft.FSM { return denseIndexes{newStore()} },
	code: "panic", detail: "missed an entry", inLibrary: "missed an entry",
}, {
	name: "term-not-saved", create: func() raft.FSM { return &forgetsTerm{store: newStore()} },
	code: afterRestore, inLibrary: wrongResponse,
}, {
	name: "members-not-saved", create: func() raft.FSM { return &forgetsMembers{store: newStore()} },
	code: afterRestore, inLibrary: wrongResponse,
}, {
	name: "no-release", create: func() raft.FSM { return &needsPersist{store: newStore()} },
	code: "halt", detail: "released without Persist", inLibrary: "in progress",
}, {
	name: "shallow-copy", create: func() raft.FSM { return shallowCopy{newStore()} },
	code: afterRestore, detail: "has not kept the state", inLibrary: wrongResponse,
}, {
	name: "empty-snapshot", create: func() raft.FSM { return nilWhenUnused{needsHeader{newStore()}} },
	code: "panic", detail: "nil map", inLibrary: "nil map",
}, {
	name: "restore-merges", create: func() raft.FSM { return merges{newStore()} },
	code: afterRestore, inLibrary: wrongResponse,
}}

// scenario restarts a node, which then needs the leader's snapshot. Its log also goes through every trial.
const scenario = `name: restart
seeds: 1..3
duration: 2s
clients: {count: 3, rate: 100/s}
cluster: {nodes: 3, reads: index, snapshot_every: 10}
timeline: [{during: 1s..1.5s, crash: n2}]
expect: [{always: safety}, {replicas: identical}]`

func TestCorrectFSMs(t *testing.T) {
	for _, r := range correct {
		t.Run(r.name, func(t *testing.T) {
			suite.Scenario(t, scenario, scenarios.Options{Subject: fsm.Subject(app, r.create)})
		})
	}
}

func TestBuggyFSMs(t *testing.T) {
	file, err := scenarios.Parse("restart.yaml", []byte(scenario))
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range bugs {
		t.Run(r.name, func(t *testing.T) {
			under := fsm.Subject(app, r.create)
			for seed := uint64(1); seed <= 3; seed++ {
				got := file.Run(seed, scenarios.Options{Subject: under})
				if got.Code != r.code || !strings.Contains(got.Detail, r.detail) {
					t.Errorf("got %s, want %s with %q", got.Line(), r.code, r.detail)
				}
			}
		})
	}
}

func TestLibraryAgrees(t *testing.T) {
	for _, r := range slices.Concat(correct, bugs) {
		t.Run(r.name, func(t *testing.T) {
			got := runInLibrary(t, r)
			if (got == "") != (r.code == "") || !strings.Contains(got, r.inLibrary) {
				t.Errorf("got the failure %q, want %q", got, r.inLibrary)
			}
		})
	}
}
