package main

import (
	"cmp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// In each timeline, n2 comes to lead an idle cluster after n1.
const (
	idleHead = `
name: idle
duration: 2s
cluster: {nodes: 3, election_timeout: 600ms..1200ms}
network: {latency: 1ms}
clients: {rate: 0/s, mix: {put: 100%}, timeout: 1m}
timeline:
- {at: 0s, timeout: n1}
- {at: 200ms, burst: 3}
- {at: 1500ms, timeout: n2}
`
	// n2 forgets its commit index, so the followers have applied more than their leader.
	forgottenCommit = "- {during: 1490ms..1499ms, crash: n2}\n"
	// n1 keeps entries beyond the end of n2's log.
	longerTail = "- {during: 1200ms..1999ms, partition: [[n1], rest]}\n- {at: 1210ms, burst: 3}\n"
	// n3 has missed some entries.
	shortFollower = forgottenCommit + "- {during: 300ms..1900ms, crash: n3}\n- {at: 400ms, burst: 3}\n"
	clientsCut    = "- {at: 1900ms, cut: {from: clients, to: all}}\n"
)

// idleBug is a core with a bug that begins in the second term.
type idleBug struct {
	*core
	name string
}

func (b idleBug) active(name string) bool { return b.name == name && b.term > 1 }

func (b idleBug) Propose(command []byte) error {
	if b.active("drops proposals") {
		return nil
	}
	return b.core.Propose(command)
}

func (b idleBug) Step(m *message) error {
	reply, request := m.Kind == raftdef.MsgAppendReply, m.Kind == raftdef.MsgAppendEntries
	switch {
	case b.active("needs two writes") && reply && !m.Refused && b.termAt(max(b.last(), 1)-1) < b.term,
		b.active("repairs only after a write") && reply && m.Refused && b.termAt(b.last()) < b.term:
		return nil
	case b.active("never truncates") && request && m.Index < b.last() && b.termAt(b.last()) < b.term:
		m.Entries = nil
	case b.active("ignores commits in heartbeats") && request && len(m.Entries) == 0:
		m.Commit = 0
	}
	return b.core.Step(m)
}

func TestIdleLeaderWithoutNoOp(t *testing.T) {
	for name, c := range map[string]struct {
		habits   habits
		timeline string
		expect   string
		noClient bool
		// twins maps bugs to their failures.
		twins map[string]string
	}{
		"forgotten commit": {habits: withoutNoOp, timeline: forgottenCommit, twins: map[string]string{
			"drops proposals":               "progress/not-committed",
			"needs two writes":              "progress/not-committed",
			"ignores commits in heartbeats": "replicas-identical/behind",
		}},
		"longer tail": {habits: lazyNoOp, timeline: longerTail, twins: map[string]string{
			"never truncates":  "replicas-identical/follower-conflicts",
			"needs two writes": "progress/not-committed",
		}},
		"short follower": {habits: withoutNoOp, timeline: shortFollower, twins: map[string]string{
			"repairs only after a write": "progress/follower-behind",
		}},
		"bare quorum": {
			habits: withoutNoOp, timeline: forgottenCommit + "- {at: 1900ms, partition: [[n1], rest]}\n",
			expect: "{always: safety}", twins: map[string]string{"needs two writes": "progress/not-committed"},
		},
		"clients cut off": {
			habits: withoutNoOp, timeline: shortFollower + clientsCut, noClient: true,
			twins: map[string]string{"repairs only after a write": "progress/follower-behind"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			expect := "expect: " + cmp.Or(c.expect, "{by: end, replicas: identical}")
			file, err := scenarios.Parse("idle.yaml", []byte(idleHead+c.timeline+expect))
			require.NoError(t, err)
			run := func(bug string, seed uint64) scenarios.Result {
				s := c.habits.stepped()
				s.New = func(h *subject.Host) (subject.Core[*message], error) {
					return idleBug{newCore(h, c.habits|volatileCommit), bug}, nil
				}
				return file.Run(seed, scenarios.Options{Subject: s.Subject()})
			}
			for seed := uint64(1); seed <= 5; seed++ {
				r := run("", seed)
				require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
				require.Equal(t, c.noClient, slices.Contains(r.Exemptions, "no-client"))
				for bug, want := range c.twins {
					r := run(bug, seed)
					require.Equal(t, want, r.ID, "%s: %s", bug, r.Line())
				}
			}
		})
	}
}

func TestBuiltInScenariosNeedNoNoOp(t *testing.T) {
	for _, h := range []habits{withoutNoOp, lazyNoOp} {
		for _, name := range []string{
			"3a-initial-election", "3b-backup", "3b-basic-agree", "3b-rejoin", "3b-follower-failure",
			"3b-leader-failure",
		} {
			requireNoAlarm(t, h.stepped().Subject(), "mit-6.5840/"+name, 5)
		}
	}
}
