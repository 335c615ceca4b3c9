package subject_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"slices"

	"raftsim/raft"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// changing adds single-server membership changes to the small Raft, which reads its members from host.Voters.
type changing struct {
	*small.Raft
	host        *subject.Host
	log         *[]raft.Entry
	next, match *map[uint64]raft.Index
	applied     raft.Entry
}

func newChanging(host *subject.Host) (subject.Core[*small.Message], error) {
	// A node that joins replays every change, so it starts from the same members as the others.
	host.Voters = slices.Clone(host.Founders)
	core, err := small.New(host)
	if err != nil {
		return nil, err
	}
	return &changing{
		Raft:  core.(*small.Raft),
		host:  host,
		log:   subject.Field[[]raft.Entry](core, "log"),
		next:  subject.Field[map[uint64]raft.Index](core, "next"),
		match: subject.Field[map[uint64]raft.Index](core, "match"),
	}, nil
}

// ChangeMembers appends a change to the leader's log. After an error, the host asks again.
func (c *changing) ChangeMembers(changes []subject.MemberChange) error {
	entries := *c.log
	last := entries[len(entries)-1]
	if c.applied.Term != last.Term || slices.ContainsFunc(entries[c.applied.Index:], isChange) {
		return errors.New("an earlier change may still be in progress")
	}
	data, err := json.Marshal(changes[0])
	if err != nil {
		return err
	}
	if err := c.Propose(data); err != nil {
		return err
	}
	(*c.log)[len(entries)].Kind = raft.EntryConfiguration
	return nil
}

func isChange(e raft.Entry) bool { return e.Kind == raft.EntryConfiguration }

func (c *changing) Match(member uint64) raft.Index { return (*c.match)[member] }

// Ready makes each change when it is committed, and reports the new members.
func (c *changing) Ready(out *subject.Ready[*small.Message]) bool {
	if !c.Raft.Ready(out) {
		return false
	}
	for _, e := range out.Committed {
		c.applied = e
		if !isChange(e) {
			continue
		}
		var change subject.MemberChange
		if err := json.Unmarshal(e.Data, &change); err != nil {
			c.host.Fail(err)
			return false
		}
		c.apply(change, out.Role)
		out.Members = &subject.Members{Voters: c.host.Voters, Since: e.Index}
	}
	return true
}

func (c *changing) apply(change subject.MemberChange, role raft.Role) {
	c.host.Voters = slices.DeleteFunc(c.host.Voters, func(id uint64) bool { return id == change.ID })
	switch {
	case change.To == subject.Voter:
		c.host.Voters = append(c.host.Voters, change.ID)
		if role == raft.Leader {
			(*c.next)[change.ID] = 1
		}
	case change.ID == c.host.ID:
		c.host.Retire() // the small Raft would go on leading
	}
}

const replaceLeader = `
name: replace-leader
duration: 4s
clients: {count: 2, rate: 20/s}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 1s, join: n4}
  - {at: 2s, remove: n1}
expect:
  - {by: end, members: [n2, n3, n4], leader: elected, replicas: identical}
  - history: linearizable
`

// A core with the methods of Changer is tested with nodes that join and leave.
func ExampleChanger() {
	underTest := subject.Stepped[*small.Message]{
		Name: "changing", New: newChanging, Batches: true, SingleChanges: true,
		Lacks: []string{subject.Learners, subject.PreVote, subject.CheckQuorum, subject.FlowControl},
	}.Subject()

	file, err := scenarios.Parse("replace-leader.yaml", []byte(replaceLeader))
	if err != nil {
		log.Fatal(err)
	}
	result := file.Run(1, scenarios.Options{Subject: underTest})
	fmt.Println(result.Verdict)
	// Output: pass
}
