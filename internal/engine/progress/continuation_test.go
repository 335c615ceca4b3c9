package progress_test

import (
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/library"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/scenarios"
	"raftsim/sim"
)

// runAfterLibraryBug shows some messages at 5 ms, while n2 accepts the appends of n1 in term 1 up to a time.
func runAfterLibraryBug(t *testing.T, acceptsUntil time.Duration, messages ...*wire.Message) scenarios.Result {
	o := exchanging(func(now time.Duration) []exchange {
		if now > acceptsUntil {
			return nil
		}
		return []exchange{{wire.Append, 20, true}}
	}, func(time.Duration, *wire.Message) {})
	modules := []*debug.Module{{Path: "github.com/hashicorp/raft", Version: "v1.7.3"}}
	o.Subject.Declared.Library, o.Continue = library.Recognize(modules, record.Hashicorp), []string{library.All}
	start := o.Start
	o.Start = func(w *sim.World) {
		start(w)
		w.At(5500*time.Microsecond, func() {
			tap := w.Process(1).(wire.Source).WireTap()
			for _, m := range messages {
				m.Has |= tap.Dialect().Fields[m.Kind]
				if m.Arrival == 0 {
					tap.Sent(m)
				}
				tap.Delivered(m)
			}
		})
	}
	const text = "duration: 100ms\ncluster: {nodes: 2}\norigin: fuzz"
	return scenariotest.Play(t, text, scenariotest.Only(o, "monotonic", "durable-promises"))
}

func progressUnchecked(r scenarios.Result) bool {
	return slices.ContainsFunc(r.NotJudged, func(line string) bool { return strings.HasPrefix(line, "progress: avail") })
}

// deposed has n1 receive an append of term 2, and then send entries of the given terms in term 1.
func deposed(terms ...int64) []*wire.Message {
	messages := []*wire.Message{{Kind: wire.Append, From: 2, To: 1, Term: 2, Index: 21, LogTerm: 1, Arrival: 1}}
	for _, term := range terms {
		messages = append(messages, &wire.Message{Kind: wire.Append, From: 1, To: 2, Term: 1, Index: 21, LogTerm: term})
	}
	return messages
}

func TestDeposedLeaderHidesNoStall(t *testing.T) {
	r := runAfterLibraryBug(t, time.Hour, deposed(2, 2)...)
	require.Equal(t, []string{"monotonic/sent-entry-from-later-term"}, scenariotest.FailureIDs(r))
	require.False(t, progressUnchecked(r))

	r = runAfterLibraryBug(t, 5*time.Millisecond, deposed(2)...)
	require.Equal(t, []string{"monotonic/sent-entry-from-later-term", "progress/no-campaign"}, scenariotest.FailureIDs(r))
}

func TestLibraryBugHidesNoOtherCauseOfItsCode(t *testing.T) {
	r := runAfterLibraryBug(t, time.Hour, deposed(2, 7)...)
	require.Equal(t, "hashicorp/deposed-leader", r.Fields.LibraryBug)
	require.Len(t, r.Others, 1)
	require.Equal(t, "monotonic/sent-entry-from-later-term#2", r.Others[0].ID)
	require.Empty(t, r.Others[0].Fields.LibraryBug)
}

func TestProgressIsCheckedOnceTheNodeHasRecovered(t *testing.T) {
	fallsBack := func() []*wire.Message {
		snapshot := &wire.Message{Kind: wire.Snapshot, From: 1, To: 2, Term: 1, Index: 21, LogTerm: 1}
		next := &wire.Message{Kind: wire.Append, From: 1, To: 2, Term: 1, Index: 21, LogTerm: 1}
		return []*wire.Message{
			snapshot, {Kind: wire.SnapshotReply, From: 2, To: 1, Term: 1, OK: true, Request: snapshot},
			next, {Kind: wire.AppendReply, From: 2, To: 1, Term: 1, Has: wire.HasLastIndex, LastIndex: 20, Request: next},
		}
	}
	r := runAfterLibraryBug(t, 5*time.Millisecond, fallsBack()...)
	require.Equal(t, "hashicorp/own-snapshot", r.Fields.LibraryBug, r.Line())
	require.NotContains(t, scenariotest.FailureIDs(r), "progress/no-campaign")
	require.True(t, progressUnchecked(r))

	r = runAfterLibraryBug(t, 6*time.Millisecond, fallsBack()...)
	require.Equal(t, []string{"durable-promises/entry-deleted", "progress/no-campaign"}, scenariotest.FailureIDs(r))
}
