package narrative_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// counterRun writes a run in which n1 leads, and one client uses counter1.
type counterRun struct{ *recording.Run }

func (r counterRun) add(e recording.Event) int {
	i := len(r.Events)
	e.ID, e.At, e.Text = uint64(i+1), r.Events[i-1].At+1, r.Texts.Phrase("an event")
	r.Events, r.Last = append(r.Events, e), e.ID
	return i
}

func (r counterRun) asks(op kv.Op) {
	r.add(recording.Event{Kind: recording.Request, Node: 1, Client: 1, Request: &kv.Request{Op: op, Key: "counter1"}})
}

func (r counterRun) answers(written bool) {
	r.add(recording.Event{Kind: recording.Answer, From: 1, Client: 1, Written: written})
}

func (r counterRun) sends(index raftdef.Index, term raftdef.Term, command string) {
	r.Commands = append(r.Commands, recording.Command{
		Event: r.add(recording.Event{Kind: recording.Sync, Node: 1}), From: 1, Index: index, Term: term,
		Value: new(record.String(command)),
	})
}

func (r counterRun) installs() {
	i := r.add(recording.Event{Kind: recording.Message, Node: 1, From: 2})
	r.Traffic = append(r.Traffic,
		recording.Transmission{Event: i, Kind: wire.Snapshot, From: 2, To: 1, Delivered: true},
		recording.Transmission{Event: i, Kind: wire.SnapshotReply, From: 1, To: 2})
}

func TestCausesOfAWrongCount(t *testing.T) {
	const repeated, lost = "increment-repeated", "increment-lost"
	restarts := func(r counterRun) { r.add(recording.Event{Kind: recording.Boot, Node: 1}) }
	for _, test := range []struct {
		name, code string
		// between happens after an acknowledged increment with entry 5 of term 1, and before the wrong read.
		between func(counterRun)
		cause   string
	}{
		{"retry", repeated, func(r counterRun) { r.sends(7, 2, "inc counter1") }, "request-retried"},
		{"retry of a replaced entry", repeated, func(r counterRun) { r.sends(5, 2, "inc counter1") }, ""},
		{"retry after a truncation", repeated, func(r counterRun) {
			r.sends(4, 2, "noop")
			r.sends(7, 2, "inc counter1")
		}, ""},
		{"another counter", repeated, func(r counterRun) { r.sends(7, 2, "inc counter10") }, ""},
		{"read through the log", repeated, func(r counterRun) {
			r.asks(kv.Get)
			r.sends(7, 2, "get counter1")
			r.answers(false)
		}, ""},
		{"omitted requests", repeated, func(r counterRun) {
			r.add(recording.Event{Kind: recording.Gap})
			r.sends(7, 2, "inc counter1")
		}, ""},
		{"snapshot with later entries", repeated, counterRun.installs, "snapshot-restored"},
		{"log applied again", repeated, restarts, "log-replayed"},
		{"snapshot without the counter", lost, counterRun.installs, "snapshot-restored"},
		{"correct read after the snapshot", lost, func(r counterRun) {
			r.installs()
			r.asks(kv.Get)
			r.answers(false)
		}, ""},
	} {
		boot := happens{kind: recording.Boot, node: 1, now: []raftdef.Status{follower(1, 1, 1, 1)}}
		r := counterRun{decodedRun(boot, n1Becomes(raftdef.Leader, 1, 1))}
		r.asks(kv.Increment)
		r.sends(5, 1, "inc counter1")
		r.answers(true)
		test.between(r)
		r.asks(kv.Get)
		fields := failure.Fields{Node: 1, Key: "counter1", Count: 2, Limit: 1, From: r.Events[len(r.Events)-1].At}
		if test.code == lost {
			fields.Count = 0
		}
		r.answers(false)
		x := narrative.Explain(r.Run, &narrative.Violation{
			Property: "linearizability", Code: test.code, Event: r.Last, Fields: fields,
		})
		require.Equal(t, test.cause, x.Diagnosis.Name, test.name)
	}
}
