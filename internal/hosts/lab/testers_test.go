package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
)

// testerMarks holds, for each row of the table, a layout and the declarations by which its tester is recognized.
var testerMarks = map[string]struct{ layout, text string }{
	"2026":         {"raft1", "type Rfproxy struct{}; func applier() { _ = m.SnapshotValid }"},
	"2023 to 2025": {"6.5840", "func applier() { _ = m.SnapshotValid && ingestSnap() }; func one(cmd any) {}"},
	"2022":         {"6.824", "func applier() { _ = m.SnapshotValid && r.CondInstallSnapshot() && ingestSnap() }"},
	"2021":         {"6.824", "func applier() { _ = m.SnapshotValid && r.CondInstallSnapshot() }"},
	"2020":         {"relative", "func one(cmd interface{}, servers int) {}"},
	"until 2018":   {"gopath", "func one(cmd int, servers int) {}"},
	"unknown":      {"6.824", ""},
}

// withTester returns a repository with the tester of some years. edits apply to the adapter.
func withTester(t *testing.T, years string, edits ...string) string {
	t.Helper()
	l := layouts[testerMarks[years].layout]
	root := l.write(t, edits...)
	path := filepath.Join(root, "src", l.raftDir(), "config.go")
	require.NoError(t, os.WriteFile(path, []byte(testerStandIn+testerMarks[years].text), 0o644))
	return root
}

// needsInts makes the adapter keep its commands as ints.
var needsInts = []string{
	"value.(string)", "strconv.Itoa(value.(int))",
	"Command: n.log.at(n.commit).Command.Value}", "Command: json.Number(n.log.at(n.commit).Command.Value)}",
	"applyCh <- m", "number, _ := m.Command.(json.Number).Int64(); m.Command = int(number); applyCh <- m",
}

func TestEveryTesterIsRecognized(t *testing.T) {
	require.Len(t, testerMarks, len(testers))
	for _, row := range testers {
		s, err := Find(withTester(t, row.years, needsInts...))
		require.NoError(t, err)
		require.Equal(t, row.years, s.tester.years)
		require.Equal(t, row.years == "until 2018" || row.years == "unknown", s.tester.intCommands, row.years)
	}
}

func TestTheSolutionDecidesWhatItsTesterLeavesOpen(t *testing.T) {
	find := func(years string, edits ...string) *Solution {
		s, err := Find(withTester(t, years, edits...))
		require.NoError(t, err)
		return s
	}
	require.False(t, find("until 2018").tester.intCommands)
	require.True(t, find("unknown").tester.offersSnapshots)
	require.False(t, find("unknown", "r.broadcast()", "r.CondInstallSnapshot()").tester.offersSnapshots)
	require.False(t, find("2021", "SnapshotValid: true,", "").lacks(capability.PartSnapshots))
	own := find("unknown", "SnapshotValid: true,", "")
	require.True(t, own.lacks(capability.PartSnapshots))
	require.Contains(t, strings.Join(own.notes(), "\n"), "cannot call this solution's snapshots")
	require.Contains(t, strings.Join(find("2020").notes(), "\n"), "the solution has no snapshots")
}

// Each column of the table has a habit that some testers accept and others do not.
func TestHarnessAgreesWithTheTester(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const covered = "applyCh <- m; if m.SnapshotValid && m.SnapshotIndex > 0 { " +
		"applyCh <- ApplyMsg{CommandValid: true, CommandIndex: m.SnapshotIndex} }"
	for name, c := range map[string]struct {
		edits                 []string
		accepts, refuses, why string
		rule                  string
	}{
		"Make sends after a restart": {
			[]string{"return &Raft{n}", "if n.term > 0 { applyCh <- ApplyMsg{} }; return &Raft{n}"},
			"2020", "2023 to 2025", "Make has not returned", "power-failure",
		},
		"a struct for a pointer": {
			[]string{"RequestVote(q voteRequest", "RequestVote(q *voteRequest", "r.onVote(q)", "r.onVote(*q)"},
			"2026", "2023 to 2025", "but the handler takes a *raft.voteRequest", "power-failure",
		},
		"int commands": {needsInts, "until 2018", "2020", "not int", "power-failure"},
		"covered entries": {
			[]string{"applyCh <- m", covered}, "2021", "2022", "after index", "snapshots",
		},
		"a wrong service": {[]string{`"Raft."`, `"raft."`}, "", "2026", "unknown service; write Raft", "power-failure"},
		"a handler's result": {
			[]string{"p *voteReply)  ", "p *voteReply) bool", "r.onVote(q)", "r.onVote(q); return true"},
			"", "unknown", "the handler returns a value", "power-failure",
		},
	} {
		t.Run(name, func(t *testing.T) {
			line := "run --details --seed 1 rules/" + c.rule
			if c.accepts != "" {
				raftsim(t, 0, withTester(t, c.accepts, c.edits...), line)
			}
			require.Contains(t, raftsim(t, anyFailure, withTester(t, c.refuses, c.edits...), line), c.why)
		})
	}
}

// A solution may rely on either result.
func TestEmptySnapshotIsNilOnlyIfTheCoursesIs(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	for clone, wrong := range map[string]string{"": "!= nil", "func clone() { undefined() }": "== nil"} {
		root := layouts["6.5840"].write(t, "ends, persister = peers, p",
			"ends, persister = peers, p; if s := p.ReadSnapshot(); len(s) == 0 && s "+wrong+" { panic(s) }")
		writeFiles(t, root, map[string]string{"raft/persister.go": "package raft" + persisterStandIn + clone})
		raftsim(t, 0, root, "run --seed 1 rules/power-failure")
	}
}

func TestVariadicMakeAndReusedReply(t *testing.T) {
	tier.Require(t, tier.CI)
	const line = "run --details --seed 1 rules/power-failure"
	raftsim, edits := buildCommand(t), []string{
		"applyCh chan ApplyMsg)", "applyCh applies, options ...bool)",
		"type Raft struct", "type applies chan<- ApplyMsg\ntype Raft struct",
		"	if !ends[", "	if p, ok := reply.(*appendReply); ok { p.ConflictIndex = 1 }\n	if !ends[",
	}
	require.NotContains(t, raftsim(t, 0, layouts["6.5840"].write(t, edits...), line), "old value", "no handler sets it")

	edits = append(edits, "*p = r.onAppend(q)", "*p = r.onAppend(q); p.ConflictIndex = min(len(q.Entries), 1)")
	output := raftsim(t, 0, layouts["6.5840"].write(t, edits...), line)
	require.Contains(t, output, `runs: Call("Raft.AppendEntries") kept an old value in the reply's field ConflictIndex`)
	require.Equal(t, 1, strings.Count(output, "old value"))
}

func TestUnsentFieldsAreNamed(t *testing.T) {
	s, err := Find(layouts["6.5840"].write(t, "type Raft struct", `type entry struct{ Term, index int }
type probe struct { Entries []entry; granted bool; done chan int; mu sync.Mutex }
type unused struct{ hidden int }
type op struct{ id int }
func (r *Raft) Probe(q *probe, p *voteReply) { gob.Register(op{}); ends[0].Call("Raft.Probe", q, p) }
func (r *Raft) Helper(q *unused, p *unused) {}
type Raft struct`))
	require.NoError(t, err)
	notes := s.unsentFields(s.own)
	require.True(t, s.hasUnsentMessageFields())
	require.Len(t, notes, 3)
	for i, name := range []string{"entry.index", "probe.granted", "op.id"} {
		require.Regexp(t, `^adapter.go:\d+: `+name+" is never sent", notes[i])
	}
}
