package commands

import (
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// mapMemo is shared by parallel runs.
type mapMemo struct{ values sync.Map }

func (m *mapMemo) Load(name string) ([]byte, bool) {
	stored, _ := m.values.Load(name)
	value, ok := stored.([]byte)
	return value, ok
}

func (m *mapMemo) Store(name string, value []byte) error {
	m.values.Store(name, value)
	return nil
}

// compactingSubject has a snapshot threshold that no scenario changes. At 0 it takes snapshots only on request.
func compactingSubject(every int) *subject.Subject {
	under := correctSubject()
	boot := under.Boot
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		o.SnapshotEvery = every
		return boot(id, env, o)
	}
	under.Declared.Memo = &mapMemo{}
	return under
}

func TestRulesShareTheLoadThatCompactsTheLog(t *testing.T) {
	inFolder(t, nil)
	run := func(under *subject.Subject) string {
		return mysim(t, under, "run", "--details", "rules/snapshot-recovery", "rules/snapshots", "--seed", "1").out
	}
	under := compactingSubject(1000)
	require.Regexp(t, `restore the state +held.*\n.*keep later entries +not tested`, run(under))

	require.Regexp(t, `restore the state +held`, run(compactingSubject(0)))

	never := compactingSubject(0)
	never.Lacks = append(never.Lacks, subject.Snapshots)
	require.Regexp(t, `restore the state +not tested +no snapshot was sent .* missed 11000 writes.*, or 600 writes`,
		run(never))

	remembered := compactingSubject(1000)
	remembered.Declared.Memo, remembered.Lacks = never.Declared.Memo, never.Lacks
	require.Contains(t, run(remembered), "missed 11000 writes", "a later command does not survey again")
}
