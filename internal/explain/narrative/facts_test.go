package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func TestRefutedCauseIsWithdrawn(t *testing.T) {
	yes, no := recording.Transmission{Term: 1}, recording.Transmission{Term: 1, Rejected: true}
	for name, c := range map[string]struct {
		proposal  Diagnosis
		reply     recording.Transmission
		lastReply int
		stands    bool
	}{
		"no leader, but appends are accepted": {Diagnosis{Class: StaleLog}, yes, 30, false},
		"no leader, and appends are rejected": {Diagnosis{Class: StaleLog}, no, 30, true},
		"no leader any more":                  {Diagnosis{Class: StaleLog}, yes, 29, true},
		"a text without facts":                {Diagnosis{Text: "b"}, yes, 30, false},
		"accepted":                            {Diagnosis{Text: "a"}, yes, 30, true},
		"accepted, but rejected":              {Diagnosis{Text: "a"}, no, 30, false},
	} {
		f := withTraffic(30, func(second int) []recording.Transmission {
			if second > c.lastReply {
				return nil
			}
			delivered := c.reply
			delivered.Delivered = true
			return call(wire.Append, c.reply, delivered)
		})
		f.Events[30].Node, f.Events[30].From = 2, 1
		d := f.diagnose(&Violation{Patience: time.Second, at: 30, unled: true}, []proposer{{"guess", nil,
			func(f *finder, _ *Violation) Diagnosis {
				f.add(3, cause)
				if c.proposal.Text == "a" {
					f.claim(accepted{30})
				}
				return c.proposal
			}}})
		require.Equal(t, c.stands, d.Name == "guess", name)
		require.Equal(t, c.stands, len(f.steps) == 1, name)
	}
}

func TestFactsAreCheckedAgainstTheRun(t *testing.T) {
	ack := recording.Transmission{
		Kind: wire.AppendReply, From: 2, To: 1, Term: 3, Append: recording.Append{Term: 2, End: 5}, Delivered: true,
	}
	heartbeat := recording.Transmission{Kind: wire.Append, From: 1, To: 2, Term: 2}
	f := scripted(sent{
		1: {{Kind: wire.Vote, From: 1, To: 2, Term: 2}},
		2: {{Kind: wire.VoteReply, From: 2, To: 1, Term: 2, Delivered: true}, heartbeat},
		3: {{Kind: wire.AppendReply, From: 2, To: 1, Rejected: true}},
		6: {heartbeat},
		9: {ack},
	})
	f.Events[4].Kind, f.Events[4].Node = recording.Boot, 2
	f.Nodes[1].States[0].Up, f.Nodes[1].States[0].Shows = false, subject.ShowsAll
	n1 := func(role raftdef.Role, term raftdef.Term) state {
		return state{Status: raftdef.Status{ID: 1, Role: role, Term: term}}
	}
	for name, c := range map[string]struct{ holds, refuted fact }{
		"sender":       {some{kinds: leading, from: 1}, some{kinds: leading, from: 2}},
		"receiver":     {some{kinds: leading, to: 2}, some{kinds: leading, to: 1}},
		"delivery":     {some{kinds: voteReplies, delivered: true}, some{kinds: voteReplies}},
		"answer":       {some{kinds: appendReplies, says: saysNo}, some{kinds: appendReplies, says: saysYes}},
		"paired term":  {some{term: 2, delivered: true, since: 9}, some{term: 3, delivered: true}},
		"count":        {atLeast{2, messages{kinds: appends}}, atLeast{3, messages{kinds: appends}}},
		"period":       {none{kinds: appends, since: 2, until: 6}, none{kinds: appends, since: 2, until: 7}},
		"no reply":     {noReplyTo(&f.Traffic[4]), noReplyTo(&f.Traffic[2])},
		"majority":     {quorum{true, messages{to: 1, reaching: 5}}, quorum{true, messages{to: 1, reaching: 6}}},
		"no majority":  {quorum{false, messages{to: 1, reaching: 6}}, quorum{false, messages{to: 1, reaching: 5}}},
		"idle":         {idle{[]raftdef.NodeID{2}, 0}, idle{[]raftdef.NodeID{2, 1}, 0}},
		"leader":       {hasRole{n1(raftdef.Leader, 2), 5}, hasRole{n1(raftdef.Leader, 3), 5}},
		"follower":     {hasRole{n1(raftdef.Follower, 3), 5}, hasRole{n1(raftdef.Follower, 3), 4}},
		"disconnected": {disconnected{5, 10}, disconnected{0, 10}},
		"unreachable":  {unreachable{2, 1}, unreachable{1, 2}},
		"restart":      {rebooted{2, 3, 4}, rebooted{2, 4, 9}},
		"event":        {occurred{4, recording.Boot}, occurred{5, recording.Boot}},
		"report":       {reported{2}, reported{1}},
		"election": {
			lostElection(f.query, new(n1(raftdef.Candidate, 1)), 10), lostElection(f.query, new(n1(raftdef.Candidate, 2)), 10),
		},
	} {
		v := &Violation{Patience: time.Second, at: 10}
		require.False(t, c.holds.refuted(f.query, v), name)
		require.True(t, c.refuted.refuted(f.query, v), name)
	}
}

func TestStallKeepsTheClassOfItsVerdict(t *testing.T) {
	// The inferred states show no leader, and n2 fails every append of n1.
	diagnose := func(fields failure.Fields) Diagnosis {
		f := withTraffic(30, func(int) []recording.Transmission {
			return call(wire.Append, recording.Transmission{Error: "bad"})
		})
		for i := range f.Nodes {
			f.Nodes[i].States = []state{{Up: true, Decoded: true, Status: raftdef.Status{ID: f.Nodes[i].ID}}}
		}
		return f.diagnoseStall(&Violation{Property: "progress", Fields: fields, Patience: time.Second, at: 30})
	}
	d := diagnose(failure.Fields{Stall: failure.StallBehind, Leader: 1, Node: 2})
	require.Equal(t, SlowLeader, d.Class)
	require.Contains(t, d.Text, "n2 has answered 31 AppendEntries calls from n1")
	for class, want := range map[failure.StallClass]Cause{
		failure.StallNoCampaign: NoCampaign, failure.StallNoWinner: NoWinner, failure.StallUnstable: NoWinner,
		failure.StallTermIgnored: ignoredTerm, failure.StallUnserved: Unexplained, failure.StallNodeDown: Unexplained,
	} {
		require.Equal(t, want, diagnose(failure.Fields{Stall: class}).Class, class)
	}
}

func TestJoinerThatHadFollowedIsNotBlamed(t *testing.T) {
	for acknowledged, want := range map[int]string{3: "stale-read", 7: ownClusterName} {
		f := scripted(sent{acknowledged: {{Kind: wire.AppendReply, From: 2, To: 1, Match: 4}}})
		for i := range f.Events {
			f.Events[i].ID = uint64(i + 1)
		}
		v := &Violation{Fields: failure.Fields{Joiner: 2, JoinerEvent: 6}, at: 10}
		require.Equal(t, want, blameJoiner(f, v, Diagnosis{Name: "stale-read"}).Name)
	}
}

func TestTimeoutNowMustHaveArrivedBeforeTheRead(t *testing.T) {
	request := recording.Transmission{Kind: wire.TimeoutNow, From: 1, To: 2, Term: 3}
	arrival := request
	arrival.Delivered = true
	row := proposer{find: func(f *finder, _ *Violation) Diagnosis { return handoverClause(f, 1, 3, 5) }}
	for arrived, want := range map[int]string{4: ", after n1 had sent TimeoutNow to n2", 6: ""} {
		f := scripted(sent{2: {request}, arrived: {arrival}})
		require.Equal(t, want, f.propose(row, &Violation{at: 10}).Text)
	}
}
