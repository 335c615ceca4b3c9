package etcd

import (
	"slices"
	"testing"

	pb "go.etcd.io/raft/v3/raftpb"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

type stepped = subject.Stepped[*pb.Message]

// changeLog records the membership changes that the host asks for.
type changeLog struct {
	*core
	calls *[][]subject.MemberChange
}

func (c changeLog) ChangeMembers(changes []subject.MemberChange) error {
	*c.calls = append(*c.calls, changes)
	return c.core.ChangeMembers(changes)
}

// changesFor runs a timeline, which must end with the given members, and returns the changes without retries.
func changesFor(t *testing.T, s stepped, timeline, members string) [][]subject.MemberChange {
	t.Helper()
	var calls [][]subject.MemberChange
	s.Name = "etcd"
	s.New = func(host *subject.Host) (subject.Core[*pb.Message], error) {
		c, err := newCore(host, modeAsync)
		return changeLog{c, &calls}, err
	}
	f, err := scenarios.Parse("test.yaml", []byte("name: test\nduration: 4s\ncluster: {check_quorum: true}\n"+
		"timeline: ["+timeline+"]\nexpect: {by: end, members: ["+members+"]}"))
	if err != nil {
		t.Fatal(err)
	}
	under := s.Subject()
	expectPass(t, under, f.Run(1, scenarios.Options{Subject: under}))
	return slices.CompactFunc(calls, slices.Equal)
}

func TestIDIsReusedOnlyIfTolerated(t *testing.T) {
	for _, tolerates := range [][]subject.Fault{nil, {subject.FaultReusedID}} {
		calls := changesFor(t, stepped{Tolerates: tolerates}, "{at: 1s, remove: n3}, {at: 2s, join: n3}", "n1, n2, n3")
		if reused := calls[len(calls)-1][0].ID == 3; reused != (tolerates != nil) {
			t.Errorf("with Tolerates %v, the changes are %v", tolerates, calls)
		}
	}
}

func TestMembershipSteps(t *testing.T) {
	const out, learner, voter = subject.Stranger, subject.Learner, subject.Voter
	const swap = "{at: 1s, join: {nodes: n4, instead_of: n3}}"
	type steps = [][]subject.Standing
	for _, c := range []struct {
		host              stepped
		timeline, members string
		want              steps
	}{
		{stepped{}, "{at: 1s, wipe: n3}, {at: 2s, join: n3}", "n1, n2, n3", steps{{out}, {learner}, {voter}}},
		{stepped{}, swap, "n1, n2, n4", steps{{learner}, {voter, out}}},
		{stepped{SingleChanges: true}, swap, "n1, n2, n4", steps{{learner}, {voter}, {out}}},
		{stepped{Lacks: []string{subject.Learners}}, swap, "n1, n2, n4", steps{{voter}, {out}}},
	} {
		var got steps
		for _, call := range changesFor(t, c.host, c.timeline, c.members) {
			var step []subject.Standing
			for _, change := range call {
				step = append(step, change.To)
			}
			got = append(got, step)
		}
		if !slices.EqualFunc(got, c.want, slices.Equal) {
			t.Errorf("%s: got the steps %v, want %v", c.timeline, got, c.want)
		}
	}
}
