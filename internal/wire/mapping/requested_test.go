package mapping

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

func TestUnmatchedFields(t *testing.T) {
	lines := []string{
		`> /vote {"term":1,"who":"a"}`, `< /vote {"term":1,"outcome":"YES"}`,
		`> /Push {"term":1,"at":{"i":0,"t":0,"x":0},"entries":[{"round":1}],"leader_commit":0}`,
		`< /Push {"term":1,"fine":true}`,
	}
	const untested = "is untested"
	for line, want := range map[string]string{
		"prev_log_index: at.i":         "",
		"prev_log_index: i":            "",
		"prev_log_index: at.j":         "the fields are term, entries, leader_commit, at.i, at.t, at.x",
		"prev_log_index: at/i":         "no AppendEntries has such a field",
		"prev_log_index: $.at.i":       "no AppendEntries has such a field",
		"prev_log_index: entries":      "no AppendEntries has such a field of that type",
		"prev_log_index: none":         "",
		"leader_commit: done":          "no AppendEntries has such a field",
		"entry_term: round":            "",
		"entry_term: rund":             "the fields are round",
		"success: fine":                "",
		"vote_granted: fine":           "no RequestVoteReply has such a field",
		"candidate_id: who":            "",
		"candidate_id: whom":           untested,
		"last_log_term: omitted":       untested,
		"last_included_index: upto":    untested,
		"install_snapshot: Send":       untested,
		"request_vote: Ask":            "the names are /vote, /Push",
		"append_entries_reply: Pushed": "no message is called that",
	} {
		key, name, _ := strings.Cut(line, ": ")
		m := New(Options{Fields: map[string]string{"append_entries": "Push", key: name}})
		feed(t, m, record.HTTP, lines...)
		switch notes, err := m.UnmatchedFields(); want {
		case "":
			require.NoError(t, err, line)
			require.Empty(t, notes, line)
		case untested:
			require.NoError(t, err, line)
			require.Contains(t, strings.Join(notes, "\n"), key+" in wire.fields "+untested)
		default:
			require.ErrorContains(t, err, want, line)
		}
	}
}

func mapJSON(t *testing.T, m *Mapper, r record.Record, body string) (err error) {
	r.Body, err = record.ParseJSON([]byte(body))
	require.NoError(t, err)
	_, err = m.Map(Link{Conn: 1, From: 1, To: 2}, &r)
	return err
}

func TestFirstSnapshotTestsItsFields(t *testing.T) {
	r := record.Record{Protocol: record.HTTP, Method: "/snapshot"}
	options := Options{Fields: map[string]string{"last_included_index": "upto"}}
	require.NoError(t, mapJSON(t, New(options), r, `{"term":1,"upto":5}`))
	require.ErrorContains(t, mapJSON(t, New(options), r, `{"term":1,"until":5}`), "the fields are term, until")
}

func TestRecordsOfInexactDecoders(t *testing.T) {
	r := record.Record{Protocol: "own", Scripted: true}
	m := New(Options{Node: func(name string) raftdef.NodeID { return map[string]raftdef.NodeID{"n1": 1, "n2": 2}[name] }})
	require.ErrorContains(t, mapJSON(t, m, r, `{"type":"RequestVote","trem":1}`), "RequestVote has no term")
	const withVoter = `{"type":"AppendEntries","term":1,"entries":[{"term":1,"voters":["n2","VOTER"]}]}`
	require.ErrorContains(t, mapJSON(t, m, r, withVoter), `has an entry with the voter "VOTER"`)
	require.NoError(t, mapJSON(t, m, r, strings.Replace(withVoter, "VOTER", "n1", 1)))
	require.Equal(t, []raftdef.NodeID{1, 2}, m.sample.messages[0].Entries[0].Members.Voters)
}

func TestValueIgnoresCase(t *testing.T) {
	options := Options{Fields: map[string]string{"vote_granted": "v"}, Values: map[string]string{"vote_granted": "Yes"}}
	m := New(options)
	replies := feed(t, m, record.JSON, `> - {"type":"VoteReply","term":1,"v":"YES"}`,
		`> - {"type":"VoteReply","term":1,"v":"YESTERDAY"}`)
	require.Equal(t, "RequestVoteReply term 1 granted; RequestVoteReply term 1 denied", show(replies))
	require.Contains(t, m.correction(voteGranted), `its values were ["YES" "YESTERDAY"]`)
}
