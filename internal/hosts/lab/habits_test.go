package lab

import (
	"errors"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/util/tier"
)

func TestPanicOfTheHarnessIsAnError(t *testing.T) {
	for frame, own := range map[string]bool{
		"main.(*store).install(0xc0, {0x1, 0x2})": true, "6.824/raft.(*Raft).Snapshot(...)": false,
		"6.824/labrpc.prepare({0x1, 0x2})": false,
	} {
		check := newMonitor()
		var err error
		for _, line := range []string{
			"panic: bad", "goroutine 7 [running]:", "reflect.Value.Call({0x1})", "\treflect/value.go:1", frame, "main.main()",
		} {
			err = errors.Join(err, check(1, line, nil))
		}
		require.Equal(t, own, err != nil, frame)
		require.NotErrorAs(t, err, new(*failure.Error))
	}
}

func TestRaftMethodsMayShareThePersistersFile(t *testing.T) {
	const own = "func (rf *Raft) size() string { return fmt.Sprint(rf.persister.RaftStateSize()) }\n"
	dir := writeCoded(t)
	writeFiles(t, dir, map[string]string{"raft/persister.go": `package raft
import ("fmt"; locks "sync")
type Persister struct{ mu locks.Mutex }
func MakePersister() *Persister { return nil }
func (p *Persister) Save() {
	for {}
}
` + own})
	s, err := Find(dir)
	require.NoError(t, err)
	o, err := s.overlay()
	require.NoError(t, err)
	require.Equal(t, "package raft\nimport (\"fmt\"; _ \"sync\")\n\n\n\n\n\n"+own, o[filepath.Join(s.Dir, "persister.go")])
}

// Edits of the solution in testdata/coded.
var (
	savesVotes       = []string{"if newTerm {", "if newTerm || true {"}
	deniesHeartbeats = []string{
		"Term, Status, ConflictIndex int", "Term, ConflictIndex int; Success bool",
		"reply.Status, reply.ConflictIndex = stored, 0", "reply.Success, reply.ConflictIndex = len(args.Entries) > 0, prev+1",
		"reply.Status == stored", "reply.Success",
	}
	dropsConflict = []string{
		"reply.ConflictIndex--\n\t\t}", "reply.ConflictIndex--\n\t\t}\nrf.log = rf.log[:prev-rf.base]; rf.persist()",
	}
	ownCommands = []string{
		"func (rf *Raft) Start(command any)", "type Op struct{ ID int; Data []byte }\nfunc (rf *Raft) Start(command Op)",
	}
	wrapsSnapshots = []string{
		"Save(b.Bytes(), rf.snapshot)", `Save(b.Bytes(), slices.Concat([]byte("head"), rf.snapshot))`,
		"persister.ReadSnapshot()", "persister.ReadSnapshot()[4:]", "applied := 0;", "applied := rf.base;",
		"type Raft struct", "func (rf *Raft) CondInstallSnapshot(_, _ int, _ bool, _ []byte) bool { return true }\n" +
			"type Raft struct",
	}
)

func TestHabitsAndBugsHideNoRule(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	t.Run("habits", func(t *testing.T) {
		dir := writeCoded(t, slices.Concat(savesVotes, deniesHeartbeats, ownCommands, wrapsSnapshots)...)
		const offer = "func applier() { _ = m.SnapshotValid && " +
			"r.CondInstallSnapshot(m.SnapshotTerm, m.SnapshotIndex, m.SnapshotValid, m.Snapshot) }\n"
		writeFiles(t, dir, map[string]string{"raft/config.go": testerStandIn + offer})
		const line = "run --details --seed 1 rules/previous-entry"
		require.Contains(t, raftsim(t, 0, dir, line), "1 of 1 rule held")

		writeFiles(t, dir, map[string]string{"raft/config.go": testerStandIn + offer + "func boot() { ingestSnap() }"})
		require.Contains(t, raftsim(t, 1, dir, line), "snapshot-unreadable", "the tester of 2022 decodes it")
	})
	t.Run("rejection deletes the conflict", func(t *testing.T) {
		dir := writeCoded(t, slices.Concat(savesVotes, dropsConflict)...)
		require.Contains(t, raftsim(t, 0, dir, "run --details --seed 1 rules/previous-entry"), "1 of 1 rule held")
	})
	t.Run("repeated index", func(t *testing.T) {
		dir := writeCoded(t, "applyCh <- m", "applyCh <- m; applyCh <- m")
		output := raftsim(t, 1, dir, "run --details --seed 1 rules/fresh-reads rules/durable-votes")
		require.Contains(t, output, "applied-out-of-order")
		require.Contains(t, output, "two-votes-across-restart")
		require.Contains(t, output, "1 of 2 rules held")
	})
	t.Run("entry applied in place of its command", func(t *testing.T) {
		dir := writeCoded(t, "applyCh <- m", "m.Command = struct{ Command any }{m.Command}; applyCh <- m")
		require.Contains(t, raftsim(t, 1, dir, "run --seed 1 rules/previous-entry"), "another command was applied")
	})
	t.Run("entries shared with the log", func(t *testing.T) {
		if runtime.GOARCH != "amd64" {
			return // threads are not stalled
		}
		const line = "run --seed 1 interrupt/write/leader-dispatches-in-raft-sendappend/stall"
		raftsim(t, 0, writeCoded(t), line)
		shared := writeCoded(t, "entries := slices.Clone(", "entries := (")
		output := raftsim(t, 1, shared, line+" --first")
		require.Regexp(t, `(?s)has an entry of term.*\n +send [^\n]*AppendEntries.*sent-entry-from-later-term`, output)
	})
}
