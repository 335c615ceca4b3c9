package mapping

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// relearned returns the mapper for a later run, by way of the cache's JSON.
func relearned(t *testing.T, m *Mapper) *Mapper {
	v, err := m.Vocabulary()
	require.NoError(t, err)
	data, err := json.Marshal(new(v.Learned()))
	require.NoError(t, err)
	var learned Learned
	require.NoError(t, json.Unmarshal(data, &learned))
	require.Equal(t, v.Learned(), learned, "the cache refuses a value that changes")
	return learned.NewMapper(m.options)
}

const fullAppend = `{"term":2,"leader_id":1,"prev_log_index":5,"prev_log_term":1,"entries":[],"leader_commit":4}`

func TestOmittedOutcome(t *testing.T) {
	const request = `> /append ` + fullAppend
	for name, test := range map[string]struct{ seen, is, want string }{
		"success":                {seen: `"success":true`, want: "rejected"},
		"reject":                 {seen: `"reject":true`},
		"an enum's first is yes": {seen: `"result":"REJECTED"`},
		"an enum's first is no":  {seen: `"result":"ACCEPTED"`, want: "rejected"},
		"a value that is 0":      {seen: `"code":3`, is: "0"},
		"a value that is not 0":  {seen: `"code":3`, is: "3", want: "rejected"},
	} {
		var options Options
		if test.is != "" {
			options = Options{Fields: map[string]string{"success": "code"}, Values: map[string]string{"success": test.is}}
		}
		m := New(options)
		feed(t, m, record.HTTP, request, `< /append {"term":2,`+test.seen+`}`)
		reply := feed(t, relearned(t, m), record.HTTP, request, `< /append {"term":2}`)[1]
		require.Equal(t, test.want != "", reply.Has.All(wire.HasOK), name)
		require.False(t, reply.OK, name)
	}
}

func TestOmittedFieldsOfRequests(t *testing.T) {
	m := New(Options{})
	feed(t, m, record.JSON, `> - `+fullAppend, `> - {"term":2,"candidate_id":1,"last_log_index":5,"last_log_term":1}`)
	for line, want := range map[string]string{
		`{"term":1,"candidate_id":2}`:                     "RequestVote term 1",
		`{"term":1,"leader_id":2}`:                        "AppendEntries term 1",
		`{"term":1,"leader_id":2,"entries":[{"term":1}]}`: "AppendEntries term 1 prev 0:t0 1 entry",
		`{"term":1}`:                          "",
		`{"term":1,"leader_id":2,"uptime":7}`: "",
	} {
		require.Equal(t, want, show(feed(t, relearned(t, m), record.JSON, "> - "+line)), line)
	}
}

func TestOmittedDone(t *testing.T) {
	const chunk = `> /InstallSnapshot {"term":2,"last_included_index":5`
	var partial []bool
	lines := []string{chunk + `}`, chunk + `,"offset":9}`, chunk + `,"done":true}`, chunk + `}`}
	for _, m := range feed(t, New(Options{}), record.HTTP, lines...) {
		partial = append(partial, m.Partial)
	}
	require.Equal(t, []bool{false, true, false, true}, partial)
}

func TestRepliesWithoutTerm(t *testing.T) {
	const request, termless = `> /append ` + fullAppend, `< /append {"success":true}`
	count := func(fields map[string]string, lines ...string) int {
		return len(feed(t, New(Options{Fields: fields}), record.HTTP, lines...))
	}
	require.Equal(t, 1, count(nil, request, termless), "it may be a receipt")
	require.Equal(t, 2, count(map[string]string{"success": "success"}, request, termless))
	require.Equal(t, 2, count(nil, request, `< /append {"success":true,"match_index":5}`))
	require.Equal(t, 2, count(nil, request, `> /append_reply {"success":true}`))
	require.Equal(t, 4, count(nil, request, `< /append {"term":2,"success":true}`, request, termless), "the term is 0")
}

func TestTermThatIsNeverSetIsStillChecked(t *testing.T) {
	m := New(Options{})
	lines := []string{`> /append {"term":2,"prevLogIndex":0,"entries":[]}`, `< /append {"term":0,"success":false}`}
	feed(t, m, record.GRPC, lines...)
	require.True(t, feed(t, relearned(t, m), record.GRPC, lines...)[1].Has.All(wire.HasTerm))
}

func TestReplyToSeveralGroupsIsAmbiguous(t *testing.T) {
	const named, unnamed = `> /vote {"term":2,"group":"b"}`, `> /vote {"term":2,"group":""}`
	const reply = `< /vote {"term":2,"vote_granted":true}`
	require.True(t, feed(t, New(Options{}), record.GRPC, named, unnamed, reply)[2].GroupAmbiguous)
	require.False(t, feed(t, New(Options{}), record.GRPC, unnamed, unnamed, reply)[2].GroupAmbiguous)
}

func TestEveryObservationIsStored(t *testing.T) {
	// A mapper with rankedLeaders has no vocabulary to store.
	require.Len(t, *new(observed).stored(), reflect.TypeFor[observed]().NumField()-1)
	require.Len(t, *new(observedKind).stored(), reflect.TypeFor[observedKind]().NumField())
}
