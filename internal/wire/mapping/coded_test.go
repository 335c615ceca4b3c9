package mapping

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func voteCall(reply string) []string {
	return []string{
		`> R.RequestVote {"Term":1,"CandidateId":2,"LastLogIndex":0,"LastLogTerm":0}`, "< R.RequestVote {" + reply + "}",
	}
}

func appendCall(previous int, entries, reply string) []string {
	const request = `> R.AppendEntries {"Term":1,"PrevLogIndex":%d,"PrevLogTerm":%[1]d,"Entries":[%s],"LeaderCommit":0}`
	return []string{fmt.Sprintf(request, previous, entries), "< R.AppendEntries {" + reply + "}"}
}

func outcomeOfCall(t *testing.T, m *Mapper, call []string) string {
	switch messages := feed(t, m, record.NetRPC, call...); {
	case len(messages) < 2:
		return "lost"
	case !messages[1].Has.All(wire.HasOK):
		return "unknown"
	default:
		return fmt.Sprint(messages[1].OK)
	}
}

func TestOutcomesWithoutLearning(t *testing.T) {
	for reply, want := range map[string]string{
		`"Term":1,"VotedFor":2`:                      "true",
		`"Term":1,"VotedFor":1`:                      "false",
		`"Term":2,"VotedFor":2`:                      "false",
		`"Term":1,"VotedFor":2,"VoteState":3`:        "unknown",
		`"Term":0,"VotedFor":2`:                      "unknown",
		`"Term":1,"VotedFor":2,"Agrees":false`:       "unknown",
		`"Term":0,"VoteGranted":false,"Abort":true`:  "lost",
		`"Term":0,"VoteGranted":false,"Abort":false`: "false",
		`"Term":2,"VoteGranted":false,"Abort":true`:  "false",
	} {
		require.Equal(t, want, outcomeOfCall(t, New(Options{}), voteCall(reply)), reply)
	}
}

func TestCodesAreLearnedFromTheirEffects(t *testing.T) {
	for _, c := range []struct{ first, idle, later, vote, append string }{
		{`"State":0`, `"State":0`, `"Term":1,"State":0`, "true", "true"},
		{`"State":0`, `"State":0`, `"Term":1,"State":3`, "unknown", "unknown"},
		{`"State":0`, `"State":0`, `"Term":2,"State":0`, "false", "false"},
		{`"Err":"OK"`, `"Err":"OK"`, `"Term":1,"Err":"OK"`, "true", "true"},
		{`"Err":"OK"`, `"Err":"OK"`, `"Term":1,"Err":"OK","Hint":4`, "unknown", "unknown"},
		{`"Result":7,"Next":1`, `"Result":7,"Next":3`, `"Term":1,"Result":7,"Next":9`, "true", "true"},
		{`"Status":0,"Next":1`, `"Status":0,"Next":3`, `"Term":1,"Status":0,"Next":9`, "unknown", "unknown"},
		{`"Info":"fine"`, `"Info":"fine"`, `"Term":1,"Info":"fine"`, "true", "true"},
		{`"Info":"fine"`, `"Info":"fine"`, `"Term":0,"Info":"fine"`, "true", "true"},
		{`"Info":"fine"`, `"Info":"fine"`, `"Term":1,"Info":"late"`, "unknown", "unknown"},
		{`"Zone":5`, `"Zone":5`, `"Term":1,"Zone":5`, "unknown", "unknown"},
		{`"Accept":2`, `"Accept":2`, `"Term":1,"Accept":2`, "unknown", "true"}, // 2 is the candidate
	} {
		m := New(Options{})
		feed(t, m, record.NetRPC, voteCall(`"Term":1,`+c.first)...)
		feed(t, m, record.NetRPC, appendCall(0, `{"Term":1}`, `"Term":1,`+c.first)...)
		m.MarkIdle()
		feed(t, m, record.NetRPC, appendCall(1, "", `"Term":1,`+c.idle)...)
		m.MarkSettled(1)
		leadership{2, 3, 1}.feed(t, m, strings.Replace(c.first, `"Accept":2`, `"Accept":LEADER`, 1), c.first)
		v, err := m.Vocabulary()
		require.NoError(t, err)
		stored, err := json.Marshal(new(v.Learned()))
		require.NoError(t, err)
		var learned Learned
		require.NoError(t, json.Unmarshal(stored, &learned))
		require.Equal(t, c.vote, outcomeOfCall(t, learned.NewMapper(Options{}), voteCall(c.later)), c)
		require.Equal(t, c.append, outcomeOfCall(t, learned.NewMapper(Options{}), appendCall(1, "", c.later)), c)
	}
}

// leadership is an election, an entry and a heartbeat between two nodes.
type leadership struct{ term, leader, follower int }

// feed maps the calls with these fields in the replies, and returns the replies. IDs are one above the nodes' numbers.
func (r leadership) feed(t *testing.T, m *Mapper, grant, ack string) (replies []*wire.Message) {
	values := strings.NewReplacer(`"Term":1`, fmt.Sprint(`"Term":`, r.term), "TERM", fmt.Sprint(r.term),
		`"CandidateId":2`, fmt.Sprint(`"CandidateId":`, r.leader+1), "LEADER", fmt.Sprint(r.leader+1),
		"FOLLOWER", fmt.Sprint(r.follower+1), "COUNTER", fmt.Sprint(r.term+10))
	grant, ack = `"Term":1,`+grant, `"Term":1,`+ack
	link := Link{Conn: 1, From: raftdef.NodeID(r.leader), To: raftdef.NodeID(r.follower)}
	for _, line := range slices.Concat(voteCall(grant), appendCall(0, `{"Term":1}`, ack), appendCall(1, "", ack)) {
		parts := strings.SplitN(values.Replace(line), " ", 3)
		body, err := record.ParseJSON([]byte(parts[2]))
		require.NoError(t, err)
		isReply := parts[0] == "<"
		messages, err := m.Map(link, &record.Record{Protocol: record.NetRPC, Method: parts[1], Reply: isReply, Body: body})
		require.NoError(t, err)
		if isReply {
			replies = append(replies, messages...)
		}
		link.From, link.To = link.To, link.From
	}
	return replies
}

func TestCodesMustHoldUnderAnotherLeader(t *testing.T) {
	several := []leadership{{2, 2, 3}, {3, 1, 3}}
	for name, c := range map[string]struct {
		yes, nearMiss string
		later         []leadership
		learned       bool
	}{
		"another leader": {`"Status":1`, `"Status":2`, several[:1], true},
		"one election":   {`"Status":1`, `"Status":2`, nil, false},
		"same leader":    {`"Status":1`, `"Status":2`, []leadership{{2, 1, 3}}, false},
		"same follower":  {`"Status":1`, `"Status":2`, []leadership{{2, 3, 2}}, false},
		"leader's ID":    {`"Status":1,"Asker":LEADER`, `"Status":1,"Asker":2`, several, true},
		"follower's ID":  {`"Status":1,"Me":FOLLOWER`, `"Status":1,"Me":3`, several, true},
		"term":           {`"Status":1,"Asked":TERM`, `"Status":1,"Asked":1`, several, true},
		"counter":        {`"Status":1,"N":COUNTER`, `"Status":2,"N":0`, several, false},
		"counter or ID":  {`"Status":1,"N":COUNTER`, `"Status":2,"N":0`, several[:1], false},
		"ID as the code": {`"Result":LEADER`, `"Result":2`, several, false},
		"0 for yes":      {`"Success":0`, `"Success":1`, several, true},
		"term for yes":   {`"Success":TERM`, `"Success":1`, several, false},
	} {
		m := New(Options{})
		leadership{1, 1, 2}.feed(t, m, c.yes, c.yes)
		m.MarkSettled(1)
		for _, r := range c.later {
			r.feed(t, m, c.yes, c.yes)
		}
		v, err := m.Vocabulary()
		require.NoError(t, err)
		unseen := leadership{9, 5, 4}
		replies := unseen.feed(t, v.NewMapper(), c.yes, c.yes)
		require.Len(t, replies, 3, name)
		for _, reply := range replies {
			require.Equal(t, c.learned, reply.OK, name)
			require.Equal(t, c.learned, v.Dialect().Fields[reply.Kind].All(wire.HasOK), name)
		}
		for _, reply := range unseen.feed(t, v.NewMapper(), c.nearMiss, c.nearMiss) {
			require.False(t, reply.Has.All(wire.HasOK), name)
		}
	}
}

func TestOutvotedRefusalIsNoCodeForYes(t *testing.T) {
	m := New(Options{})
	grant, refusal := voteCall(`"Term":0,"VoteGranted":1`), voteCall(`"Term":1,"VoteGranted":0`)
	feed(t, m, record.NetRPC, slices.Concat(refusal, grant, appendCall(0, `{"Term":1}`, `"Term":1,"Success":true`))...)
	m.MarkSettled(1)
	v, err := m.Vocabulary()
	require.NoError(t, err)
	require.Equal(t, "true", outcomeOfCall(t, v.NewMapper(), grant))
	require.Equal(t, "false", outcomeOfCall(t, v.NewMapper(), refusal))
}

func TestDeferredSnapshotIsNotAcknowledged(t *testing.T) {
	call := []string{`> R.InstallSnapshot {"Term":1}`, `< R.InstallSnapshot {"Term":1,"Success":true}`}
	require.Equal(t, "true", outcomeOfCall(t, New(Options{}), call))
	require.Equal(t, "unknown", outcomeOfCall(t, New(Options{DefersSnapshots: true}), call))
}
