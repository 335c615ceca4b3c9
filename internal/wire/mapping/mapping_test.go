package mapping

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// feed maps lines of the form "> METHOD JSON" for a record from n1, the client, to n2, and "< METHOD JSON" for the
// other direction. The method "-" is none. All lines are one stream on one connection.
func feed(t *testing.T, m *Mapper, protocol record.Protocol, lines ...string) []*wire.Message {
	var all []*wire.Message
	for _, line := range lines {
		parts := strings.SplitN(line, " ", 3)
		body, err := record.ParseJSON([]byte(parts[2]))
		require.NoError(t, err)
		r := record.Record{Protocol: protocol, Method: strings.Trim(parts[1], "-"), Reply: parts[0] == "<", Body: body}
		link := Link{Conn: 1, From: 1, To: 2}
		if r.Reply {
			link.From, link.To = 2, 1
		}
		messages, err := m.Map(link, &r)
		require.NoError(t, err)
		all = append(all, messages...)
	}
	return all
}

func show(messages []*wire.Message) string {
	var lines []string
	for _, m := range messages {
		line := m.String()
		if m.Request != nil {
			line += fmt.Sprintf(" (to term %d index %d)", m.Request.Term, m.Request.Index)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "; ")
}

func TestMessages(t *testing.T) {
	const (
		vote  = `{"term":2,"candidate_id":1,"last_log_index":5,"last_log_term":1}`
		asked = "RequestVote term 2 last 5:t1"
		beat  = `{"term":2,"leaderId":1,"prevLogIndex":5,"prevLogTerm":1,"entries":null,"leaderCommit":4}`
		sent  = "AppendEntries term 2 prev 5:t1 commit 4"
	)
	for _, test := range []struct {
		name     string
		protocol record.Protocol
		fields   map[string]string
		lines    []string
		want     string
	}{
		{"synonyms", record.GRPC, nil, []string{
			`> /p.R/RequestVote {"current_term":2,"lastLogIdx":5,"LAST_TERM":1}`,
			`< /p.R/RequestVote {"result":{"term":2,"verdict":true}}`,
		}, asked + "; RequestVoteReply term 2 granted (to term 2 index 5)"},
		{"a commit field that is never set", record.GRPC, nil, []string{
			`> /R/AppendEntries {"term":2,"prev_index":5,"prev_term":1,"entries":[],"leader_commit":0,"commit_index":4}`,
		}, sent},
		{"separate replies", record.GRPC, nil, []string{
			`> /R/RequestLog {"term":2,"prefix_len":5,"prefix_term":1,"commit_length":4,"suffix":[]}`, `< /R/RequestLog {}`,
			`> /R/HandleLogResponse {"term":2,"ack":5,"success":true}`, `< /R/HandleLogResponse {"acknowledged":true}`,
		}, sent + "; AppendEntriesReply term 2 accepted match 5"},
		{"acknowledged separate reply", record.HTTP, nil, []string{
			`> /vote_response {"term":2,"granted":false}`, `< /vote_response {"success":true}`,
		}, "RequestVoteReply term 2 denied"},
		{"acknowledged one-way request", record.HTTP, nil, []string{"> /request_vote " + vote, `< /request_vote {"ok":true}`},
			asked},
		{"shapes", record.JSON, nil, []string{
			"> - " + vote, `< - {"term":2,"success":true}`, `> - {"Data":` + beat + "}", `< - {"term":3,"success":false}`,
		}, asked + "; RequestVoteReply term 2 granted (to term 2 index 5); " + sent +
			"; AppendEntriesReply term 3 rejected (to term 2 index 5)"},
		{"two requests in flight", record.GRPC, nil, []string{
			"> Append " + beat, "> Append " + beat, `< Append {"term":2,"success":true}`,
		}, sent + "; " + sent + "; AppendEntriesReply term 2 accepted"},
		{"forwarded request in between", record.JSON, nil, []string{
			`> - {"type":"put","key":"a"}`, "> - " + beat, `< - {"term":2,"success":true}`,
		}, sent},
		{"pre-vote flag", record.NetRPC, nil, []string{
			`> R.RequestVote {"Term":2,"PreVote":true}`, `< R.RequestVote {"Term":1,"VoteGranted":true}`,
		}, "RequestPreVote term 2; RequestPreVoteReply term 1 granted (to term 2 index 0)"},
		{"other protocols", record.GRPC, nil, []string{
			`> /TwoPC/VoteRequest {"transaction_id":"a"}`, `< /TwoPC/VoteRequest {"success":true}`,
			"> /R/ForwardEntries " + beat, `> /R/Heartbeat {"term":2,"node":1}`,
		}, ""},
		{"numeric status", record.HTTP, nil, []string{"> /append " + beat, `< /append {"term":2,"status":1}`},
			sent + "; AppendEntriesReply term 2 (to term 2 index 5)"},
		{"overrides", record.JSON, map[string]string{"request_vote": "7", "term": "era", "last_log_term": "none"},
			[]string{`> - {"type":7,"era":2,"last_log_index":5,"last_log_term":1}`}, "RequestVote term 2 last 5"},
		{"reused message IDs", record.Maelstrom, nil, []string{
			`> - {"type":"request_vote","msg_id":1,"term":2}`, `> - {"type":"request_vote","msg_id":1,"term":3}`,
			`< - {"type":"request_vote_res","in_reply_to":1,"term":2,"vote_granted":true}`,
			`< - {"type":"request_vote_res","in_reply_to":1,"term":3,"vote_granted":false}`,
		}, "RequestVote term 2; RequestVote term 3; RequestVoteReply term 2 granted (to term 2 index 0); " +
			"RequestVoteReply term 3 denied"},
		{"etcd", record.Etcd, nil, []string{
			`> - {"type":8}`, `> - {"type":8,"term":2,"commit":4}`, `> - {"type":4,"term":2,"index":5}`,
			`> - {"type":4,"term":3}`, `> - {"type":2,"term":2}`,
		}, "Heartbeat term 2 commit 4; AppendEntriesReply term 2 accepted match 5; AppendEntriesReply term 3"},
		{"hashicorp", record.Hashicorp, nil, []string{
			`> AppendEntries {"Term":2}`, `< AppendEntries null`, `> AppendEntries {"Term":2,"PrevLogEntry":5,"PrevLogTerm":1}`,
			`< AppendEntries {"Term":2,"LastLog":9,"Success":true}`,
		}, "Heartbeat term 2; AppendEntries term 2 prev 5:t1 commit 0; " +
			"AppendEntriesReply term 2 accepted (to term 2 index 5)"},
		{"raftd", record.Raftd, nil, []string{
			`> - {"messages":[{"term":2,"request_vote":{"last_index":5,"last_term":1}},{"term":2,"read":{}},` +
				`{"term":2,"append_reply":{"success":true,"prev_index":3,"match":5}}]}`,
		}, asked + "; AppendEntriesReply term 2 accepted match 5"},
	} {
		t.Run(test.name, func(t *testing.T) {
			require.NoError(t, ValidateFields(test.fields))
			require.Equal(t, test.want, show(feed(t, New(Options{Fields: test.fields}), test.protocol, test.lines...)))
		})
	}
}

func TestDigestCoversOnlyTheCommand(t *testing.T) {
	entries := feed(t, New(Options{}), record.HTTP, `> /append {"term":1,"entries":[`+
		`{"term":1,"cmd":{"k":"a","v":1}},{"cmd":{"v":1.0,"x":null,"k":"a"},"committed":true,"index":2,"term":2},`+
		`{"term":1,"cmd":{"k":"a","v":2}}]}`)[0].Entries
	require.Equal(t, entries[0].Digest, entries[1].Digest)
	require.NotEqual(t, entries[0].Digest, entries[2].Digest)
}

func TestNumbering(t *testing.T) {
	vote := func(last int) string {
		return fmt.Sprintf(`> vote {"term":1,"last_log_index":%d,"last_log_term":0}`, last)
	}
	laterVote := func(last int) string {
		return fmt.Sprintf(`> vote {"term":2,"last_log_index":%d,"last_log_term":1}`, last)
	}
	add := func(prev, prevTerm, commit int, commands ...string) string {
		for i, c := range commands {
			commands[i] = fmt.Sprintf(`{"term":1,"command":%q}`, c)
		}
		return fmt.Sprintf(`> append {"term":1,"prev_log_index":%d,"prev_log_term":%d,"leader_commit":%d,"entries":[%s]}`,
			prev, prevTerm, commit, strings.Join(commands, ","))
	}
	const want = "AppendEntries term 1 prev 1:t1 1 entry commit 1"
	for name, test := range map[string]struct {
		lines []string
		// want is the last line in the paper's numbering.
		want string
	}{
		"from 1": {[]string{vote(0), add(0, 0, 0, "a"), add(1, 1, 1, "b")}, want},
		"from 0": {
			[]string{vote(-1), add(0, 0, -1), add(-404, -404, -404), add(-1, -1, -1, "a"), add(0, 1, 0, "b")}, want},
		"dummy entry": {[]string{vote(1), add(1, 0, 0, "a"), add(2, 1, 2, "b")}, want},
		"last index counts": {
			[]string{vote(0), add(0, 0, 0, "a", "b"), laterVote(2)}, "RequestVote term 2 last 2:t1"},
		"last index is from 0, but 0 for an empty log": {
			[]string{vote(0), add(0, 0, 0, "a", "b"), laterVote(1)}, "RequestVote term 2 last 2:t1"},
		"commit is a length": {
			[]string{vote(0), add(-1, 0, 0, "a", "b"), add(1, 1, 2), add(0, 1, 1, "b")}, want},
		"commit is unclear": {
			[]string{vote(0), add(-1, 0, 0, "a"), add(0, 1, 1, "b")}, want},
		"whole log": {
			[]string{vote(0), add(0, 0, 0), add(1, 1, 0, "a"), add(2, 1, 1, "a", "b")},
			"AppendEntries term 1 prev 0:t0 2 entries commit 1"},
		"positions without meaning": {
			[]string{vote(0), add(0, 0, 0, "a"), add(0, 0, 1, "b")}, "AppendEntries term 1 1 entry"},
	} {
		t.Run(name, func(t *testing.T) {
			m := New(Options{})
			feed(t, m, record.HTTP, test.lines...)
			v, err := m.Vocabulary()
			require.NoError(t, err)
			last := feed(t, v.NewMapper(), record.HTTP, test.lines[len(test.lines)-1])
			v.Dialect().Normalize(last[0])
			require.Equal(t, test.want, show(last))
		})
	}
}

func TestKnownProtocolHasVotesWithoutAnElection(t *testing.T) {
	m := New(Options{})
	feed(t, m, record.Hashicorp, `> AppendEntries {"Term":2,"PrevLogEntry":2,"PrevLogTerm":2}`)
	v, err := m.Vocabulary()
	require.NoError(t, err)
	require.True(t, v.Dialect().Fields[wire.VoteReply].All(wire.HasTerm|wire.HasOK))
	require.True(t, v.Dialect().Joins)
}

func TestDescribeGivesTheLineToAdd(t *testing.T) {
	m := New(Options{})
	feed(t, m, record.GRPC, `> /R/Vote {"term":1,"id":1,"tail":0,"lastTerm":0}`, `< /R/Vote {"term":1,"yea":true}`,
		`> /R/Push {"term":1,"stuff":[]}`)
	v, err := m.Vocabulary()
	require.NoError(t, err)
	text := strings.Join(v.Describe(), "\n")
	for _, want := range []string{
		"lastTerm as last_log_term", "`wire: {fields: {last_log_index: tail}}`", "`wire: {fields: {vote_granted: yea}}`",
		"`wire: {fields: {append_entries: \"/R/Push\"}}`",
	} {
		require.Contains(t, text, want)
	}

	m = New(Options{})
	feed(t, m, record.GRPC, `> /R/Vote {"era":1}`)
	_, err = m.Vocabulary()
	require.ErrorContains(t, err, "`wire: {fields: {term: era}}`")
	require.ErrorContains(t, ValidateFields(map[string]string{"prev_log_indx": "a"}), "did you mean prev_log_index")
}

func TestOnlyUndecodedRaftMessagesAreErrors(t *testing.T) {
	m := New(Options{})
	_, err := m.Map(Link{From: 1, To: 2}, &record.Record{Method: "/KV/Put", Problem: "no descriptor"})
	require.NoError(t, err)
	_, err = m.Map(Link{From: 1, To: 2}, &record.Record{Method: "/R/AppendEntries", Problem: "no descriptor"})
	require.ErrorContains(t, err, "/R/AppendEntries: no descriptor")
}

func TestSenderFromIDField(t *testing.T) {
	m := New(Options{Node: func(name string) raftdef.NodeID { return map[string]raftdef.NodeID{"c": 3}[name] }})
	messages, err := m.MapJSON(raftdef.None, 2, []byte(`{"body":{"type":"request_vote","term":1,"candidate_id":"c"}}`))
	require.NoError(t, err)
	require.EqualValues(t, 3, messages[0].From)
	_, err = m.MapJSON(raftdef.None, 2, []byte(`{"body":{"type":"request_vote","term":1,"candidate_id":"d"}}`))
	require.Error(t, err)
}

func FuzzMapper(f *testing.F) {
	f.Add(`{"type":"append_entries","term":1,"prev_log_index":0,"entries":[{"term":1}],"msg_id":1}` + "\n" +
		`{"in_reply_to":1,"term":1,"success":true}`)
	f.Fuzz(func(t *testing.T, lines string) {
		m := New(Options{})
		for i, line := range strings.Split(lines, "\n") {
			messages, err := m.MapJSON(raftdef.NodeID(1+i%2), raftdef.NodeID(2-i%2), []byte(`{"body":`+line+"}"))
			if err == nil && len(messages) > 0 && messages[0].Request != nil {
				require.Equal(t, messages[0].Request.Kind+1, messages[0].Kind)
			}
		}
		if v, err := m.Vocabulary(); err == nil {
			require.NotEmpty(t, v.Describe())
		}
	})
}
