package subject_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// silent is a small Raft whose messages do not tell what they promise.
type silent struct {
	subject.Core[*small.Message]
	subject.Persister
}

func newSilent(h *subject.Host) (subject.Core[*small.Message], error) {
	core, err := small.New(h)
	return silent{core, core.(subject.Persister)}, err
}

// fixed is what a core needs to be started on a node that has lost its disk, though it changes no members.
type fixed struct{}

func (fixed) ChangeMembers([]subject.MemberChange) error { return errors.New("not now") }
func (fixed) Match(uint64) raftdef.Index                 { return 0 }

// followsN1 names its leader, which the host cannot derive from unexplained messages, so that clients are redirected.
type followsN1 struct {
	silent
	fixed
}

func (f followsN1) Ready(out *smallReady) bool {
	out.Leader = 1
	return f.silent.Ready(out)
}

// n2 has saved an entry and said so, and loses its disk while the answer is on its way. The leader counts that answer, as it has to, and nobody
// is accused: neither the leader, who commits what one disk has, nor the next node called n2, which does not know what was promised.
func TestAWipedNodeAccusesNobody(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 800ms
cluster: {nodes: 3, election_timeout: 2s, heartbeat: 50ms}
network: {latency: 1ms}
clients: {count: 1, rate: 0/s, mix: {put: 100%}}
timeline:
  - at: 0s
    timeout: n1
  - during: 300ms..600ms
    cut: {from: n1, to: n3}
  - during: 300ms..400ms
    hold: {from: n2, to: n1}
  - at: 310ms
    burst: 1
  - during: 350ms..380ms
    wipe: n2
expect:
  - always: safety
  - history: linearizable
  - during: 300ms..399ms
    commits: "== 0"
  - during: 399ms..600ms
    commits: "== 1"
`)
	for name, boot := range map[string]func(*subject.Host) (subject.Core[*small.Message], error){
		"small": func(h *subject.Host) (subject.Core[*small.Message], error) {
			core, err := small.New(h)
			return struct {
				*small.Raft
				fixed
			}{core.(*small.Raft), fixed{}}, err
		},
		"silent": func(h *subject.Host) (subject.Core[*small.Message], error) {
			core, err := newSilent(h)
			return followsN1{silent: core.(silent)}, err
		},
	} {
		under := subject.Stepped[*small.Message]{Name: name, New: boot}.Subject()
		for seed := range uint64(3) {
			r := f.Run(seed, scenarios.Options{Subject: under})
			require.Equal(t, scenarios.Pass, r.Verdict, "%s, seed %d: %s", name, seed, r.Line())
		}
	}
}
