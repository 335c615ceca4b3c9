package mapping

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
)

func TestNestedMessages(t *testing.T) {
	const (
		ballot = `"vote":{"leader_id":{"term":2,"node_id":1}}`
		beat   = `{"term":2,"prev_log_index":5,"prev_log_term":1,"leader_commit":4}`
		sent   = "AppendEntries term 2 prev 5:t1 commit 4"
		two    = `> append {` + ballot + `,"prev_log_id":null,"leader_commit":null,` +
			`"entries":[{"term":0,"index":0},{"term":2,"index":1}]}`
		twoSent = "AppendEntries term 2 prev -1:t0 2 entries commit -1; "
	)
	for name, test := range map[string]struct {
		lines []string
		want  string
	}{
		"empty log and partial success": {
			[]string{two, `< append {"rejected_by":null,"conflict":false,"last_log_id":{"term":0,"index":0}}`},
			twoSent + "AppendEntriesReply accepted match 0 (to term 2 index -1)"},
		"higher vote": {
			[]string{two, `< append {"rejected_by":{"leader_id":{"term":3}},"conflict":false}`},
			twoSent + "AppendEntriesReply term 3 rejected (to term 2 index -1)"},
		"snapshot": {
			[]string{`> snapshot {"meta":{` + ballot + `,"last_log_id":{"term":1,"index":9}}}`},
			"InstallSnapshot term 2 last 9:t1"},
		"failed call": {
			[]string{"> append " + beat, `< append {"term":0,"success":false,"errorResponse":{"errorCode":16}}`}, sent},
		"status may be a receipt": {
			[]string{"> append " + beat, `< append {"term":2,"status":"ok"}`},
			sent + "; AppendEntriesReply term 2 (to term 2 index 5)"},
		"result beside a boolean": {
			[]string{"> append " + beat, `< append {"term":2,"result":"ok","yea":false}`},
			sent + "; AppendEntriesReply term 2 (to term 2 index 5)"},
		"call IDs of two groups": {[]string{
			`> append {"group":1,"callId":1,"term":2,"prev_log_index":5}`,
			`> append {"group":2,"callId":1,"term":2,"prev_log_index":8}`,
			`< append {"group":2,"callId":1,"term":2,"success":true}`,
		}, "AppendEntries term 2 prev 5; AppendEntries term 2 prev 8; " +
			"AppendEntriesReply term 2 accepted (to term 2 index 8)"},
		"raftpb as JSON": {[]string{
			`> /raft [{"type":"MsgHeartbeat","term":2,"logTerm":0,"index":0,"commit":4,"reject":false,"rejectHint":0}]`,
		}, "Heartbeat term 2 commit 4"},
		"raftpb in base64": {[]string{`> /raft {"data":"CAgQAhgBIAJABA=="}`}, "Heartbeat term 2 commit 4"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Equal(t, test.want, show(feed(t, New(Options{}), record.HTTP, test.lines...)))
		})
	}
}

func TestSeveralLeadersPerTermAreNotChecked(t *testing.T) {
	m := New(Options{})
	feed(t, m, record.HTTP, `> /vote {"vote":{"leader_id":{"term":2,"node_id":1}},`+
		`"last_log_id":{"leader_id":{"term":1,"node_id":3},"index":4}}`)
	_, err := m.Vocabulary()
	require.ErrorContains(t, err, "several leaders")
}

// The paper's RequestVote with term 3 is also a valid raftpb.Message, of the type MsgApp.
func TestUndescribedIntegersAreNotRaftpb(t *testing.T) {
	r := &record.Record{
		Method: "/R/RequestVote", Problem: "no descriptor", Undescribed: true,
		Body: record.String("\x08\x03\x10\x01\x18\x02\x20\x01"),
	}
	_, err := New(Options{}).Map(Link{From: 1, To: 2}, r)
	require.ErrorContains(t, err, "no descriptor")
}

func FuzzRaftpb(f *testing.F) {
	f.Add("\x08\x03\x10\x01\x18\x02\x20\x01\x3a\x04\x10\x01\x18\x01\x50\x00\x58\x00", true)
	f.Add("\x08\x00\x00\x00\x08\x08\x10\x01\x18\x02\x20\x01", false)
	f.Fuzz(func(t *testing.T, data string, undescribed bool) {
		r := &record.Record{Body: record.String(data), Undescribed: undescribed}
		if messages, err := New(Options{}).Map(Link{From: 1, To: 2}, r); err == nil {
			for _, m := range messages {
				require.NotZero(t, m.Term)
			}
		}
	})
}
