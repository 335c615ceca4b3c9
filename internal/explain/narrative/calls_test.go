package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// withTraffic returns a run of two nodes with one event per second, in each of which each returns the messages.
func withTraffic(seconds int, each func(second int) []recording.Transmission) *finder {
	up := []recording.State{{Up: true, Decoded: true}}
	r := &recording.Run{Nodes: []recording.Track{{ID: 1, States: up}, {ID: 2, States: up}}}
	recording.AddCommitted(r, 0, &raftdef.Configuration{Voters: []raftdef.Member{{ID: 1}, {ID: 2}}})
	for i := range seconds + 2 {
		at := time.Duration(i) * time.Second
		r.Events = append(r.Events, recording.Event{At: at})
		for _, t := range each(i) {
			t.Event, t.At = i, at
			r.Traffic = append(r.Traffic, t)
		}
	}
	return newFinder(r)
}

// call returns a request from n1 that reaches n2, followed by n2's replies.
func call(kind wire.Kind, replies ...recording.Transmission) []recording.Transmission {
	all := []recording.Transmission{{Kind: kind, From: 1, To: 2}, {Kind: kind, From: 1, To: 2, Delivered: true}}
	for _, r := range replies {
		r.Kind, r.From, r.To = kind+1, 2, 1
		all = append(all, r)
	}
	return all
}

func TestFailingCalls(t *testing.T) {
	ok, failed := call(wire.Append, recording.Transmission{}), call(wire.Append, recording.Transmission{Error: "bad"})
	for name, c := range map[string]struct {
		early, late []recording.Transmission
		want        []string
	}{
		"errors": {ok, failed, []string{
			`n2 has answered 16 AppendEntries calls from n1 since 15s with an error, most recently "bad"`,
		}},
		"silence": {ok, call(wire.Append), []string{
			"n2 has answered none of the 16 AppendEntries calls from n1 that reached it since 15s",
		}},
		"recovered":           {failed, ok, nil},
		"long ago":            {failed, nil, nil},
		"replies not decoded": {call(wire.Append), call(wire.Append), nil},
	} {
		f := withTraffic(30, func(second int) []recording.Transmission {
			if second < 15 {
				return c.early
			}
			return c.late
		})
		require.Equal(t, c.want, failingCalls(f.query, 30), name)
	}
}

func TestOpenCallIsListedOnlyWhileItsCallerWaits(t *testing.T) {
	answered := call(wire.Vote, recording.Transmission{})
	f := withTraffic(30, func(second int) []recording.Transmission {
		return map[int][]recording.Transmission{1: answered, 2: call(wire.Vote)}[second]
	})
	require.Empty(t, openCalls(f.query, time.Second, 30), "a follower waits for no reply")
	f.Nodes[0].States[0].Role = raftdef.Candidate
	require.Equal(t, []string{"n1's RequestVote call to n2 at 2s has not returned"}, openCalls(f.query, time.Second, 30))
}

func TestSharedCandidateID(t *testing.T) {
	f := withTraffic(0, func(int) (all []recording.Transmission) {
		for i, id := range []string{"0", "0", "c"} {
			all = append(all, recording.Transmission{Kind: wire.Vote, From: raftdef.NodeID(i + 1), Term: 7, CandidateID: id})
		}
		return all
	})
	q := f.query
	require.Equal(t, []string{"0", "", ""}, []string{sharedID(q, 1, 2, 7), sharedID(q, 1, 3, 7), sharedID(q, 1, 2, 6)})
}

func TestLateAppendIsAStepOfADeletion(t *testing.T) {
	appendUpTo := func(end raftdef.Index) []recording.Transmission {
		messages := call(wire.Append, recording.Transmission{})
		for i := range messages {
			messages[i].Append = recording.Append{Term: 1, Prev: 1, End: end}
		}
		return messages
	}
	f := withTraffic(5, func(second int) []recording.Transmission {
		return map[int][]recording.Transmission{1: appendUpTo(2), 2: appendUpTo(3), 3: appendUpTo(2)}[second]
	})
	v := &Violation{at: 2}
	v.Fields.Node, v.Fields.Index = 2, 3
	lateAppendSince(f, v)
	require.Empty(t, f.notes)
	v.at = 5
	require.Equal(t, 3*time.Second, lateAppendSince(f, v).Damage.At)
	require.Contains(t, f.notes[3], "this append ends at index 2, and arrives after n2 has acknowledged entry 3")
}

func TestSilentNodeIsExplainedByThePanicThatItSurvived(t *testing.T) {
	f := withTraffic(30, func(int) []recording.Transmission { return nil })
	for _, text := range []string{
		"http: panic serving 127.0.1.2:4: runtime error: index out of range [75]", "net/http.(*conn).serve.func1()",
		"\tnet/http/server.go:1897 +0xbd", "panic({0x8, 0x1})", "\truntime/panic.go:860 +0x13a", "main.onAppend()",
		"\t/src/kv/raft.go:186 +0xbe5", "main.handle()", "\t/src/kv/main.go:62 +0x157",
	} {
		f.Output = append(f.Output, recording.Line{Event: 15, Node: 2, Text: text})
	}
	require.Regexp(t, "^; at 15.*s it logged `runtime error: index out of range \\[75]` from raft.go:186$",
		survivedPanic(f.query, 2, 15, 30))
	require.Empty(t, survivedPanic(f.query, 2, 16, 30), "it has answered calls since")
	require.Empty(t, survivedPanic(f.query, 1, 15, 30))
}
