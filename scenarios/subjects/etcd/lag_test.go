package etcd

import (
	"testing"

	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const lagThroughChanges = `
name: lag
duration: 6s
cluster: {check_quorum: true, pre_vote: true, snapshot_every: 4, snapshot_keep: 20}
clients: {count: 1, rate: 20/s}
timeline:
  - {during: 0s..700ms, partition: [[n3], rest]}
  - {at: 0s, apply: 120ms, on: n3}
  - {at: 1500ms, join: n4}
  - {during: 3s..3500ms, crash: leader}
  - {at: 4s, join: n5}
  - {during: 5s..5100ms, crash: n3}
expect: [{history: linearizable}, {by: end, members: [n1, n2, n3, n4, n5], replicas: identical}]
`

// lagWatch counts the changes that a slow node applies after their commit, and how far its library was behind then.
type lagWatch struct {
	*core
	late, behind *int
}

func (c lagWatch) Applied(index raft.Index) (*subject.Members, error) {
	status := c.BasicStatus()
	members, err := c.core.Applied(index)
	if members != nil && status.Applied < toIndex(index) {
		*c.late++
		*c.behind = max(*c.behind, int(get(status.Commit)-status.Applied))
	}
	return members, err
}

func TestLibrarySeesASlowStateMachine(t *testing.T) {
	f, err := scenarios.Parse("lag.yaml", []byte(lagThroughChanges))
	if err != nil {
		t.Fatal(err)
	}
	for m, shipped := range map[mode]*subject.Subject{modeSync: Sync, modeBlocking: Blocking, modeAsync: Async} {
		var late, behind int
		under := stepped{
			Name: "etcd", Blocking: m == modeBlocking, Unjudged: shipped.Unjudged,
			New: func(host *subject.Host) (subject.Core[message], error) {
				c, err := newCore(host, m)
				return lagWatch{c, &late, &behind}, err
			},
		}.Subject()
		for seed := range uint64(20) {
			expectPass(t, under, f.Run(seed+1, scenarios.Options{Subject: under}))
		}
		if m != modeBlocking && (late < 20 || behind < 5) {
			t.Errorf("mode %d: %d changes were applied late, at most %d entries behind", m, late, behind)
		}
	}
}
