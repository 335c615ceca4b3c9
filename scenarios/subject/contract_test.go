package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// spoiled is a small Raft whose Ready is altered, once it has led for a while.
type spoiled struct {
	*small.Raft
	spoil func(*subject.Ready[*small.Message])
	ready int
	// endless makes every Ready from then on report a read.
	endless bool
}

func (s *spoiled) Ready(r *subject.Ready[*small.Message]) bool {
	more := s.Raft.Ready(r)
	if more && r.Role == raftdef.Leader && len(r.Committed) > 0 {
		if s.ready++; s.ready > 10 {
			s.spoil(r)
		}
	}
	if s.endless && s.ready > 10 {
		r.Reads = append(r.Reads, subject.Read{})
	}
	return more
}

func playSpoiled(t *testing.T, spoil func(*subject.Ready[*small.Message]), endless bool) scenarios.Result {
	if spoil == nil {
		spoil = func(*subject.Ready[*small.Message]) {}
	}
	under := subject.Stepped[*small.Message]{Name: "spoiled", New: func(h *subject.Host) (subject.Core[*small.Message], error) {
		core, err := small.New(h)
		return &spoiled{Raft: core.(*small.Raft), spoil: spoil, endless: endless}, err
	}}.Subject()
	file, err := scenarios.Load("leader-failure")
	require.NoError(t, err)
	return file.Run(1, scenarios.Options{Subject: under})
}

// Nodes are looked at wherever a core can name them.
func TestNodesThatDoNotExist(t *testing.T) {
	type ready = *subject.Ready[*small.Message]
	for says, spoil := range map[string]func(ready){
		"n1 sends AppendEntries to node 7": func(r ready) { r.SendNow(7, &small.Message{RPC: subject.RPC{Kind: raftdef.MsgAppendEntries}}) },
		"it follows node 7":                func(r ready) { r.Leader = 7 },
		"it votes for node 7":              func(r ready) { r.Term, r.Vote = r.Term+1, 7 },
		"it has node 7 among its members":  func(r ready) { r.Members = &subject.Members{Voters: []uint64{1, 2, 7}} },
	} {
		require.Regexp(t, says[2:], playSpoiled(t, spoil, false).Detail)
	}
}

// Whoever breaks a sentence of the contract is told which, by a violation that can be replayed.
func TestBrokenContracts(t *testing.T) {
	type ready = *subject.Ready[*small.Message]
	for sentence, spoil := range map[string]func(ready){
		"Every method returns, and none panics.": func(ready) { panic("oh") },
		"The term never decreases, and a vote never changes within a term.": func(r ready) {
			r.Term--
		},
		"Entries are consecutive and leave no gap after the end of the log.": func(r ready) {
			r.Entries = []raftdef.Entry{{Index: 1000, Term: r.Term}}
		},
		"An entry's term is at most the node's term.": func(r ready) {
			r.Entries = []raftdef.Entry{{Index: r.Commit + 1, Term: r.Term + 1}}
		},
		"An entry with data has the Kind EntryCommand or EntryConfiguration.": func(r ready) {
			r.Entries = []raftdef.Entry{{Index: r.Commit + 1, Term: r.Term, Data: []byte("x")}}
		},
		"The commit index never decreases and never exceeds the last index.": func(r ready) {
			r.Commit += 1000
		},
		"Committed entries match the log, come once and in order, and stop at the commit index.": func(r ready) {
			r.Committed = append([]raftdef.Entry{}, r.Committed[len(r.Committed)-1], r.Committed[0])
		},
		"A received snapshot is ahead of the commit index.": func(r ready) {
			r.Snapshot = &subject.Snapshot{Index: 1}
		},
		"Every node ID refers to an existing node.": func(r ready) {
			r.Send(7, &small.Message{})
		},
		"Ready returns false once nothing is left to do.": nil,
	} {
		r := playSpoiled(t, spoil, spoil == nil)
		require.Equal(t, scenarios.Violation, r.Verdict, sentence)
		require.Equal(t, "no-panic", r.Property)
		require.Contains(t, r.Detail, `"`+sentence+`"`)
		require.NotZero(t, r.Event)
		require.Equal(t, "raftsim replay scenarios/leader-failure.yaml --seed 1 --failure "+r.ID, r.Replay())
	}
}

// queued hands over some actions that mean nothing to the host before the work of each message.
type queued struct {
	*small.Raft
	ignored int
	hasWork bool
}

func (q *queued) Step(m *small.Message) error {
	q.ignored += 3
	q.hasWork = true
	return q.Raft.Step(m)
}

func (q *queued) Tick() {
	q.hasWork = true
	q.Raft.Tick()
}

func (q *queued) Propose(command []byte) error {
	q.hasWork = true
	return q.Raft.Propose(command)
}

func (q *queued) Ready(out *smallReady) bool {
	if q.ignored > 0 {
		q.ignored--
		return true
	}
	if !q.hasWork {
		return false
	}
	q.hasWork = false
	return q.Raft.Ready(out)
}

func TestReadiesWithoutNewsStarveNoQueue(t *testing.T) {
	o := wrapped(smallStepped{}, func(r *small.Raft, _ *subject.Host) smallCore {
		return &queued{Raft: r, hasWork: true}
	})
	file, err := scenarios.Load("leader-failure")
	require.NoError(t, err)
	r := file.Run(1, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
