package main

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// terse leaves to the host all that it can: forced campaigns, the end of the Ready loop, and the leader.
type terse struct{ *core }

func (terse) Campaign() error { return errors.ErrUnsupported }

func (c terse) Ready(out *subject.Ready[*message]) bool {
	c.changed = true
	more := c.core.Ready(out)
	out.Leader = 0
	return more
}

func wrapCore(h habits, wrap func(*core) subject.Core[*message]) scenarios.Options {
	s := h.stepped()
	boot := s.New
	s.New = func(host *subject.Host) (subject.Core[*message], error) {
		c, err := boot(host)
		return wrap(c.(*core)), err
	}
	return scenarios.Options{Subject: s.Subject()}
}

func TestTerseAdapterGivesTheSameRuns(t *testing.T) {
	file, err := scenarios.Load("fuzz")
	require.NoError(t, err)
	for _, h := range []habits{0, preVote | votesForLeader | pipeline} {
		short := wrapCore(h, func(c *core) subject.Core[*message] { return terse{c} })
		for seed := uint64(1); seed <= 30; seed++ {
			got, want := file.Run(seed, short), file.Run(seed, scenarios.Options{Subject: h.stepped().Subject()})
			require.Equal(t, scenarios.Pass, got.Verdict, "seed %d: %s", seed, got.Line())
			require.Equal(t, want.Fingerprint, got.Fingerprint, "seed %d", seed)
		}
	}
}

func TestTerseAdapterRaisesNoAlarm(t *testing.T) {
	for _, h := range []habits{blockingWrites | voteRetry, fixedOptions | dropsConflict} {
		short := wrapCore(h, func(c *core) subject.Core[*message] { return terse{c} })
		requireNoAlarm(t, short.Subject, "fuzz", 20)
	}
}

// A candidate's repeated requests are not yet the campaign that the scenario asks for.
func TestForcedTimeoutTicksPastRetries(t *testing.T) {
	const file = `
duration: 100ms
timeline: [{at: 0s, partition: [n1, rest]}, {at: 10ms, timeout: n1}, {at: 20ms, timeout: n1}]
expect: {during: 0s..30ms, candidacies: == 2}`
	r := scenariotest.Play(t, file, wrapCore(voteRetry, func(c *core) subject.Core[*message] { return terse{c} }))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

func TestForcedTimeoutAddsNoTicksUnderALease(t *testing.T) {
	const file = `
duration: 100ms
cluster: {reads: lease, check_quorum: true}
timeline: [{at: 10ms, timeout: n1}]
expect: {during: 0s..30ms, candidacies: == 0}`
	r := scenariotest.Play(t, file, wrapCore(checkQuorum, func(c *core) subject.Core[*message] { return terse{c} }))
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

// Each bug imitates a habit that passes.
func TestUnsafeTwinsOfHabitsFail(t *testing.T) {
	for name, c := range map[string]struct {
		habits habits
		before func(*core, *message)
		want   string
	}{
		"drops the conflicting term": {dropsConflict | conflictTerm, func(c *core, m *message) {
			if m.Kind == raftdef.MsgAppendEntries && m.Term >= c.term && !c.matches(m.Index, m.LogTerm) {
				c.truncate(max(c.hint(m.Index), c.commit))
			}
		}, "truncation-without-conflict|dropped"},
		"commits a rejected append later": {durableCommit, func(c *core, m *message) {
			if m.Kind == raftdef.MsgAppendEntries && m.Term >= c.term && !c.matches(m.Index, m.LogTerm) {
				c.announced = max(c.announced, min(m.Commit, c.last()))
			}
		}, "commit|applied"},
		"grants a pre-vote despite its unnamed leader": {hidesLeader | fixedOptions, func(c *core, m *message) {
			if m.Kind == raftdef.MsgRequestPreVote && c.role == raftdef.Follower && c.host.ID%2 == 1 {
				c.leader = 0
			}
		}, "despite-leader"},
	} {
		t.Run(name, func(t *testing.T) {
			b := bug{before: func(core *core, m *message) bool {
				c.before(core, m)
				return false
			}}
			o := wrapCore(c.habits, func(c *core) subject.Core[*message] { return buggyCore{c, b} })
			file, err := scenarios.Load("fuzz")
			require.NoError(t, err)
			r := file.Run(1, o)
			for seed := uint64(2); seed <= 500 && r.Verdict == scenarios.Pass; seed++ {
				r = file.Run(seed, o)
			}
			require.Regexp(t, c.want, r.Code, r.Line())
		})
	}
}

// An adapter cannot tell raftsim that a message has only a part of a snapshot.
func TestLongTransferInChunksIsNotSlow(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 20s
cluster: {nodes: 3, election_timeout: 150ms..300ms, snapshot_every: 20}
network: {latency: 15ms}
clients: {count: 1, rate: 0/s, keys: 256, mix: {put: 100%}, value_size: 1KiB}
timeline:
  - {during: 0s..6s, crash: n3}
  - {at: 1s, burst: 80}
expect: [{always: safety}, {by: 20s, lag: 0}]`,
		scenarios.Options{Subject: (chunkedSnapshots | pipeline).stepped().Subject()})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.Deviations)
}
