package scripted

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func ovsdbFrame(method, fields string) string {
	return fmt.Sprintf(`{"id":null,"method":%q,"params":[{"from":"a","to":"b",%s}]}`, method, fields)
}

func TestOVSDB(t *testing.T) {
	const position, request = `"last_log_index":5,"last_log_term":1`, `"term":2,"prev_log_index":5,"prev_log_term":1`
	const reply = request + `,"n_entries":1,"log_end":4,"result":`
	l := newLink(t)
	l.expect(t, 1, ovsdbFrame("hello_request", `"address":"tcp:n1"`)+`{"id":"echo","method":"echo","params":[]}`)
	for _, step := range []struct{ method, fields, want string }{
		{"vote_request", `"term":1,"is_prevote":true,` + position, "RequestPreVote term 2 last 5:t1"},
		{"vote_request", `"term":2,` + position, "RequestVote term 2 last 5:t1"},
		{"vote_reply", `"term":2,"vote":"b"`, "RequestVoteReply term 2 granted"},
		{"vote_reply", `"term":2,"vote":"c"`, "RequestVoteReply term 2 denied"},
		{"append_reply", reply + `"OK"`, "AppendEntriesReply term 2 accepted match 6"},
		{"append_reply", reply + `"inconsistency"`, "AppendEntriesReply term 2 rejected prev 5 last 3"},
		{"append_reply", reply + `"I/O error"`, "AppendEntriesReply term 2 rejected"},
		{"install_snapshot_request", `"term":2,"last_index":5,"last_term":1,"data":"}"`, "InstallSnapshot term 2 last 5:t1"},
	} {
		l.expect(t, 1, ovsdbFrame(step.method, step.fields), step.want)
	}
	frame := ovsdbFrame("append_request",
		request+`,"leader_commit":4,"log":[{"term":2,"servers":{"b":"tcp:n2","a":"ssl:n1"}}]`)
	m := l.expect(t, 1, frame, "AppendEntries term 2 prev 5:t1 1 entry commit 4")[0]
	require.Equal(t, []raftdef.NodeID{1, 2}, m.Entries[0].Members.Voters)

	l.reconnect()
	records, err := l.conn.Feed(0, []byte(`{"method":"hello_request","params":[1]}`))
	require.NoError(t, err)
	require.Equal(t, record.JSON, records[0].Protocol, "another server's JSON-RPC")
}

// pickled is a value that is already encoded.
type pickled string

func pickle(v any) string {
	switch v := v.(type) {
	case string:
		return "X" + le32(len(v)) + v + "q\x01"
	case int:
		return "J" + le32(v)
	case bool:
		return map[bool]string{true: "\x88", false: "\x89"}[v]
	}
	return fmt.Sprint(v)
}

// syncObjFrame encodes a dict from its keys and values, or a single value.
func syncObjFrame(t testing.TB, values ...any) string {
	var body strings.Builder
	for _, v := range values {
		body.WriteString(pickle(v))
	}
	format := "\x80\x02}q\x00(%su."
	if len(values) == 1 {
		format = "\x80\x02%s."
	}
	data := compress(t, "zlib", fmt.Sprintf(format, body.String()))
	return le32(len(data)) + data
}

func TestPySyncObj(t *testing.T) {
	l := newLink(t)
	appends := func(term int, entries pickled) string {
		return syncObjFrame(t, "type", "append_entries", "term", term, "commit_index", 1, "entries", entries,
			"prevLogIdx", 4, "prevLogTerm", 1)
	}
	reply := func(next int, success bool) string {
		return syncObjFrame(t, "type", "next_node_idx", "next_node_idx", next, "reset", !success, "success", success)
	}
	entry := pickled("]c_codecs\nencode\n" + pickle("\x02x") + pickle("latin1") + "\x86RK\x05\x8a\x01\x02\x87a")
	l.expect(t, 1, syncObjFrame(t, "n1:7001"))
	l.expect(t, 1, syncObjFrame(t, "type", "request_vote", "term", 2, "last_log_index", 1, "last_log_term", 0),
		"RequestVote term 2 last 0:t0")
	l.expect(t, 2, syncObjFrame(t, "type", "response_vote", "term", 2), "RequestVoteReply term 2 granted")
	m := l.expect(t, 1, appends(2, entry), "AppendEntries term 2 prev 3:t1 1 entry commit 0")[0]
	require.True(t, m.Entries[0].Configuration)
	require.EqualValues(t, 2, m.Entries[0].Term)
	l.expect(t, 2, reply(5, true), "AppendEntriesReply term 2 accepted match 4")

	// The follower may have ignored the first of these heartbeats.
	l.expect(t, 1, appends(2, "]")+appends(4, "]"),
		"AppendEntries term 2 prev 3:t1 commit 0", "AppendEntries term 4 prev 3:t1 commit 0")
	l.expect(t, 2, reply(5, true), "AppendEntriesReply accepted match 3")
	l.expect(t, 2, reply(2, false), "AppendEntriesReply term 4 rejected")

	lastChunk := pickled(pickle("data") + "\x89\x88\x87")
	l.expect(t, 1, syncObjFrame(t, "type", "append_entries", "term", 4, "commit_index", 9, "serialized", lastChunk),
		"Heartbeat term 4")
	require.True(t, l.expect(t, 2, reply(10, true), "AppendEntriesReply term 4 accepted match 8")[0].SideFed)
}

// Later versions answer entries with the index after them, as they answer a heartbeat.
func TestPySyncObjThatNamesTheNextEntry(t *testing.T) {
	l := newLink(t)
	appends := func(previous, index int) string {
		entry := pickled("]c_codecs\nencode\n" + pickle("x") + pickle("latin1") + "\x86R" + pickle(index) + "K\x02\x87a")
		return syncObjFrame(t, "type", "append_entries", "term", 2, "commit_index", 1, "entries", entry,
			"prevLogIdx", previous, "prevLogTerm", 2)
	}
	reply := func(next int) string {
		return syncObjFrame(t, "type", "next_node_idx", "next_node_idx", next, "reset", false, "success", true)
	}
	l.expect(t, 1, syncObjFrame(t, "n1:7001"))
	l.expect(t, 1, appends(4, 5)+appends(5, 6),
		"AppendEntries term 2 prev 3:t2 1 entry commit 0", "AppendEntries term 2 prev 4:t2 1 entry commit 0")
	l.expect(t, 2, reply(6), "AppendEntriesReply term 2 accepted match 4")
	l.expect(t, 2, reply(7), "AppendEntriesReply term 2 accepted match 5")
}
