package main

import (
	"strings"
	"time"

	"github.com/hashicorp/raft"
)

// reporter sends state reports to raftsim. This file is optional: without it, only the client history is checked.
//
// A change must be reported before anything that depends on it leaves the node or reaches its disk.
type reporter struct {
	out   output
	store *store

	// These are guarded by store.mu, so that a report is consistent with the log.
	raft     *raft.Raft
	snapshot raft.SnapshotMeta // the newest on disk
	reported status
}

type status struct {
	role                               raft.RaftState
	leader                             raft.ServerID
	term, commit, lastIndex, compacted uint64
	snapshotIndex                      uint64
}

type stateReport struct {
	Type         string          `json:"type"`
	Role         string          `json:"role"`
	Term         uint64          `json:"term"`
	Leader       raft.ServerID   `json:"leader,omitempty"`
	Commit       uint64          `json:"commit"`
	Compacted    uint64          `json:"compacted,omitempty"`
	After        uint64          `json:"after"`
	AfterTerm    uint64          `json:"after_term,omitempty"`
	AfterMembers *members        `json:"after_members,omitempty"`
	Log          []reportedEntry `json:"log"`
}

type reportedEntry struct {
	Term    uint64   `json:"term"`
	Data    []byte   `json:"data,omitempty"`
	Members *members `json:"members,omitempty"`
}

type members struct {
	Voters   []raft.ServerID `json:"voters"`
	Learners []raft.ServerID `json:"learners,omitempty"`
}

func newReporter(out output, s *store, snapshots raft.SnapshotStore) (*reporter, error) {
	saved, err := snapshots.List()
	if err != nil {
		return nil, err
	}
	r := &reporter{out: out, store: s}
	if len(saved) > 0 {
		r.snapshot = *saved[0]
	}
	r.reported.role = raft.Shutdown // differs from the first real status
	return r, nil
}

// start begins reporting. The interval only matters for changes that cause no message, as in a single-node cluster.
func (r *reporter) start(node *raft.Raft, interval time.Duration) {
	r.store.mu.Lock()
	r.raft = node
	r.store.mu.Unlock()
	r.report()
	go func() {
		for range time.Tick(interval) {
			r.report()
		}
	}()
}

// report sends a state report if anything has changed.
func (r *reporter) report() {
	s := r.store
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.raft == nil {
		return
	}
	after := max(s.unchanged, r.snapshot.Index)
	entries := r.entriesAfter(after)
	now := r.status(after + uint64(len(entries)))
	if now == r.reported && len(entries) == 0 {
		return
	}
	report := stateReport{
		Type: "state", Role: strings.ToLower(now.role.String()), Term: now.term, Leader: now.leader,
		Commit: now.commit, Compacted: now.compacted, After: after, Log: entries,
	}
	if now.snapshotIndex != r.reported.snapshotIndex {
		report.AfterTerm = r.snapshot.Term
		report.AfterMembers = membersOf(r.snapshot.Configuration)
	}
	r.out.sendJSON("raftsim", &report)
	r.reported = now
	s.unchanged = now.lastIndex
}

func (r *reporter) status(lastIndex uint64) status {
	now := status{lastIndex: lastIndex, snapshotIndex: r.snapshot.Index, compacted: r.snapshot.Index}
	if entries := r.store.entries; len(entries) > 0 {
		now.compacted = min(now.compacted, entries[0].Index-1)
	}
	// The library has no atomic accessor, so retry if the term changes between the reads.
	for {
		now.term = r.raft.CurrentTerm()
		now.role = r.raft.State()
		_, now.leader = r.raft.LeaderWithID()
		now.commit = min(max(r.raft.CommitIndex(), r.snapshot.Index), lastIndex)
		if now.term == r.raft.CurrentTerm() {
			return now
		}
	}
}

// entriesAfter returns the entries that follow an index without a gap.
func (r *reporter) entriesAfter(index uint64) []reportedEntry {
	entries := []reportedEntry{}
	start, _ := r.store.search(index + 1)
	for i, e := range r.store.entries[start:] {
		if e.Index != index+1+uint64(i) {
			break
		}
		entry := reportedEntry{Term: e.Term, Data: e.Data}
		if e.Type == raft.LogConfiguration {
			entry = reportedEntry{Term: e.Term, Members: membersOf(raft.DecodeConfiguration(e.Data))}
		}
		entries = append(entries, entry)
	}
	return entries
}

func (r *reporter) snapshotSaved(meta raft.SnapshotMeta) {
	r.store.mu.Lock()
	defer r.store.mu.Unlock()
	if meta.Index > r.snapshot.Index {
		r.snapshot = meta
		r.store.unchanged = min(r.store.unchanged, meta.Index)
	}
}

func membersOf(c raft.Configuration) *members {
	m := &members{}
	for _, s := range c.Servers {
		if s.Suffrage == raft.Voter {
			m.Voters = append(m.Voters, s.ID)
		} else {
			m.Learners = append(m.Learners, s.ID)
		}
	}
	return m
}

// reportedLog reports the node's state before entries are appended, for example that it has become the leader.
type reportedLog struct {
	raft.LogStore
	reporter *reporter
}

func (l reportedLog) StoreLogs(entries []*raft.Log) error {
	l.reporter.report()
	return l.LogStore.StoreLogs(entries)
}

// reportedSnapshots notifies the reporter of each completed snapshot.
type reportedSnapshots struct {
	raft.SnapshotStore
	reporter *reporter
}

func (s reportedSnapshots) Create(
	version raft.SnapshotVersion, index, term uint64, config raft.Configuration, configIndex uint64, t raft.Transport,
) (raft.SnapshotSink, error) {
	s.reporter.report()
	sink, err := s.SnapshotStore.Create(version, index, term, config, configIndex, t)
	if err != nil {
		return nil, err
	}
	return reportedSink{sink, s.reporter, raft.SnapshotMeta{Index: index, Term: term, Configuration: config}}, nil
}

type reportedSink struct {
	raft.SnapshotSink
	reporter *reporter
	meta     raft.SnapshotMeta
}

func (s reportedSink) Close() error {
	if err := s.SnapshotSink.Close(); err != nil {
		return err
	}
	s.reporter.snapshotSaved(s.meta)
	return nil
}
