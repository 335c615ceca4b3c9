package narrative

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/linux/drive"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// sent maps an event to the transmissions in it.
type sent = map[int][]recording.Transmission

// scripted returns a run of two nodes and twelve events, one a second, whose IDs are their places plus 100.
func scripted(traffic sent) *finder {
	f := withTraffic(10, func(second int) []recording.Transmission { return traffic[second] })
	f.Texts = recording.NewTexts()
	for i := range f.Events {
		f.Events[i].ID, f.Events[i].Text = uint64(100+i), f.Texts.Phrase("an event")
	}
	for i := range f.Nodes {
		s := recording.State{Up: true, Decoded: true, Shows: subject.ShowsNothing, Status: raftdef.Status{ID: f.Nodes[i].ID}}
		f.Nodes[i].States = []recording.State{s}
	}
	return f
}

func TestEarlierProposalWins(t *testing.T) {
	propose := func(event int, d Diagnosis) func(*finder, *Violation) Diagnosis {
		return func(f *finder, _ *Violation) Diagnosis {
			f.add(event, cause)
			f.claim(fromVerdict{})
			return d
		}
	}
	f := scripted(nil)
	d := f.diagnose(&Violation{}, []proposer{
		{"nothing", nil, propose(1, Diagnosis{})},
		{"excluded", led, propose(2, because("excluded"))},
		{"first", nil, propose(3, because("first"))},
		{"loser", nil, propose(4, because("second"))},
		{"class", nil, propose(5, stalled(NoWinner, "third", "a rule"))},
		{"unreached", nil, propose(6, Diagnosis{Headline: "late"})},
	})
	want := Diagnosis{Name: "first", Class: NoWinner, Text: "first", Rule: "a rule", Evidence: []uint64{103, 105}}
	require.Equal(t, want, d)
	require.Equal(t, []int{1, 3, 4, 5}, f.cited)
}

func TestTriggerIsTheRequestThatWasAnswered(t *testing.T) {
	f := scripted(sent{
		2: {{Kind: wire.Vote, From: 1, To: 2, Delivered: true}},
		3: {{Kind: wire.Append, From: 1, To: 2, Delivered: true}},
		5: {{Kind: wire.VoteReply, From: 2, To: 1}},
	})
	f.Events[2].Node, f.Events[3].Node, f.Events[5].Node = 2, 2, 2
	v := Violation{Code: "some-code", Event: 105, Fields: failure.Fields{Node: 2}, at: 5}.resolved()
	d := locate(f.query, v, Diagnosis{})
	require.Equal(t, []Moment{{102, 2 * time.Second, 2}, {105, 5 * time.Second, 2}}, []Moment{d.Trigger, d.Action})
}

func TestActingNodeOfADisagreementIsAccused(t *testing.T) {
	accused := func(k *failure.Kind, acting raftdef.NodeID) raftdef.NodeID {
		f := scripted(nil)
		f.Events[5].Node = acting
		v := Violation{Property: k.Check, Code: k.Code, Event: 105, Fields: failure.Fields{Node: 1, Peer: 2}, at: 5}
		return locate(f.query, v.resolved(), Diagnosis{}).Node
	}
	for _, k := range []*failure.Kind{failure.AppliedDifferent, failure.TwoLeaders, failure.EntriesDiffer} {
		require.EqualValues(t, 1, accused(k, 1), k.Code)
		require.EqualValues(t, 2, accused(k, 2), k.Code)
	}
	require.EqualValues(t, 1, accused(failure.VoteForStaleLog, 2), "its peer has only received the vote")
}

func TestRepliesAreBlamedOnlyIfTheyCompleteAMajority(t *testing.T) {
	reply := func(from raftdef.NodeID, term raftdef.Term, end raftdef.Index) sent {
		a := recording.Append{Term: term, End: end}
		return sent{4: {{Kind: wire.AppendReply, From: from, To: 1, Delivered: true, Append: a}}}
	}
	// n2 acknowledges the entry in events 2 and 5, and the leader announces a commit index in another.
	announced := func(event int, commit raftdef.Index) sent {
		s, copied := reply(3, 4, 7), reply(2, 4, 8)[4]
		s[2], s[5] = copied, copied
		a := recording.Append{Term: 4, Commit: commit}
		s[event] = []recording.Transmission{{Kind: wire.Append, From: 1, To: 2, Append: a, HasCommit: true}}
		return s
	}
	const short = "the replies from n3 covered its log only up to index 7"
	unpaired := sent{4: {{Kind: wire.AppendReply, From: 3, To: 1, Delivered: true, Term: 1, Match: 9}}}
	for _, c := range []struct {
		traffic sent
		group   []raftdef.NodeID
		want    string
	}{
		{reply(3, 2, 9), []raftdef.NodeID{1, 2}, "it had also received late replies from n3, to appends of term 2"},
		{reply(3, 4, 7), []raftdef.NodeID{1, 2}, short},
		{announced(3, 7), []raftdef.NodeID{1, 2}, short},
		{announced(1, 7), []raftdef.NodeID{1, 2}, ""},
		{announced(6, 8), []raftdef.NodeID{1, 2}, ""},
		{unpaired, []raftdef.NodeID{1, 2}, "it had also received late replies from n3, to appends of term 1"},
		{reply(3, 2, 9), []raftdef.NodeID{1}, ""},
		{reply(2, 2, 9), []raftdef.NodeID{1, 2}, ""},
	} {
		fields := failure.Fields{Node: 1, Term: 4, Index: 8, Group: c.group, Voters: []raftdef.NodeID{1, 2, 3, 4, 5}}
		d := miscountedReplies(scripted(c.traffic), &Violation{Fields: fields, at: 9})
		require.Equal(t, c.want, d.Text)
		require.Equal(t, c.want != "", d.Damage.Event == 104)
	}
}

// missedRead lets n1 acknowledge a write in event 3, and miss it in the read that it answers in event 9.
func missedRead(f *finder) *Violation {
	for _, i := range []int{3, 9} {
		f.Events[i].Kind, f.Events[i].From, f.Events[i].Client = recording.Answer, 1, 1
	}
	return &Violation{Property: "linearizability", Contradicting: []checker.Operation{
		{Client: 1, Call: time.Second, Return: 3 * time.Second, Op: kv.Put, Key: "k", Value: "a"},
		{Client: 1, Call: 8 * time.Second, Return: 9 * time.Second, Op: kv.Get, Key: "k"},
	}}
}

func TestWrongReadNamesTheSnapshotSinceTheWrite(t *testing.T) {
	install := func(event int, to raftdef.NodeID, rejected bool) sent {
		return sent{event: {
			{Kind: wire.Snapshot, From: 3 - to, To: to, Delivered: true},
			{Kind: wire.SnapshotReply, From: to, To: 3 - to, Rejected: rejected},
		}}
	}
	explain := func(traffic sent, edit func(*finder, *Violation)) Diagnosis {
		f := scripted(traffic)
		v := missedRead(f)
		if edit != nil {
			edit(f, v)
		}
		return Explain(f.Run, v).Diagnosis
	}
	d := explain(install(5, 1, false), nil)
	require.Equal(t, "n1 installed a snapshot from n2 at 5s", d.Text)
	require.Equal(t, uint64(105), d.Damage.Event)

	d = explain(nil, func(f *finder, _ *Violation) {
		f.Events[6].Kind, f.Events[6].Node = recording.Boot, 1
		f.Restores = []recording.Line{{Event: 7, Node: 1, Text: "restored from snapshot"}}
	})
	require.Equal(t, "n1 restored a snapshot when it restarted at 6s", d.Text)

	d = explain(install(5, 2, false), func(f *finder, _ *Violation) { f.Events[9].Redirected = 2 })
	require.Equal(t, "n2 installed a snapshot from n1 at 5s", d.Text)
	require.Equal(t, raftdef.NodeID(2), d.Node)

	seenLater := func(_ *finder, v *Violation) {
		v.After = []checker.Operation{{Call: time.Minute, Op: kv.Get, Key: "k", Result: kv.Result{Value: "a"}}}
	}
	for name, d := range map[string]Diagnosis{
		"before the write": explain(install(2, 1, false), nil),
		"at another node":  explain(install(5, 2, false), nil),
		"rejected":         explain(install(5, 1, true), nil),
		"value seen later": explain(install(5, 1, false), seenLater),
	} {
		require.Equal(t, "stale-read", d.Name, name)
	}
}

func TestUnpromisedLossIsNoCause(t *testing.T) {
	fits := func(reply recording.Transmission, event int, irrelevant bool) bool {
		reply.From, reply.To = 2, 1
		f := scripted(sent{event: {reply}})
		lost := []drive.Loss{{Kind: drive.Write, At: 2 * time.Second}}
		f.PowerFailures = []sim.PowerFailure{{Node: 2, Event: 105, At: 5 * time.Second, Lost: slices.Clone(lost)}}
		v := missedRead(f)
		v.LossesIrrelevant = irrelevant
		return Explain(f.Run, v).LossesFit
	}
	ack := recording.Transmission{Kind: wire.AppendReply, Append: recording.Append{Term: 1, Prev: 1, End: 2}}
	require.True(t, fits(ack, 4, false))
	require.False(t, fits(ack, 4, true), "the failure also occurs without the loss")
	require.False(t, fits(ack, 1, false), "the acknowledgement preceded the write")
	require.False(t, fits(ack, 6, false), "the acknowledgement followed the crash")
	require.False(t, fits(recording.Transmission{Kind: wire.HeartbeatReply}, 4, false))
}

func TestAnswerForAReplacedEntryIsNoEarlyCommit(t *testing.T) {
	for term, want := range map[raftdef.Term]string{
		1: "a majority had the entry, but it is of term 1, and n1 leads term 3",
		2: "an entry of term 2 had replaced that entry of term 1 in its log",
	} {
		f := scripted(sent{
			2: {{Kind: wire.Append, From: 1, To: 2, Term: 1, Append: recording.Append{Term: 1, Prev: 1, End: 2}}},
			8: {{Kind: wire.AppendReply, From: 2, To: 1, Delivered: true, Append: recording.Append{Term: 3, End: 3}}},
		})
		n1 := &f.Nodes[0]
		n1.States[0].Role, n1.States[0].Term = raftdef.Leader, 3
		n1.Logs = []recording.LogChange{{Event: 5, From: 2, Runs: []recording.Terms{{First: 2, Term: term}}}}
		v := &Violation{Fields: failure.Fields{Node: 1, Index: 2, Events: []uint64{102}}, at: 9, kind: &failure.Kind{}}
		require.Equal(t, want, prematureAnswer(f, v).Text)
	}
}

func TestCrashBetweenEventsIsShownInsteadOfThePacketBeforeIt(t *testing.T) {
	f := scripted(nil)
	f.Events[4].Segment = true
	f.Events[5].ID, f.Events[5].Kind = f.Events[4].ID, recording.Script
	require.Equal(t, 5, f.PlaceOfCrash(&sim.PowerFailure{Event: 104, At: f.Events[5].At}))
	require.Equal(t, 4, f.PlaceOfCrash(&sim.PowerFailure{Event: 104, At: f.Events[4].At}))
	f.follow(f.Place(104), itself)
	require.Equal(t, map[int]weight{5: itself}, f.steps)
}

func TestGrantedTermMayNeverHaveBeenAdopted(t *testing.T) {
	for replyTerm, want := range map[raftdef.Term]string{8: "none of its own messages has carried term 9", 9: ""} {
		f := scripted(sent{
			2: {{Kind: wire.Vote, From: 1, To: 2, Term: 9, Delivered: true}},
			3: {{Kind: wire.VoteReply, From: 2, To: 1, Term: replyTerm}},
		})
		v := &Violation{Fields: failure.Fields{Node: 2, OtherTerm: 9, Events: []uint64{103}}, at: 5}
		require.Equal(t, want, f.propose(proposer{find: termNeverShown}, v).Text)
	}
}
