package narrative

import (
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// apiViolation shows the event in which a client saw a broken guarantee of a server's API, and the latest snapshot that
// each node involved had received. The failure's own text has the requests. It returns the place of that event.
func apiViolation(f *finder, v *Violation) int {
	at := len(f.Events) - 1
	if len(v.Fields.Events) > 0 && f.Place(v.Fields.Events[0]) >= 0 {
		at = f.Place(v.Fields.Events[0])
	}
	f.add(at, itself)
	f.note(at, "the violation is detected; --log lists the requests, responses and watch events")
	for _, id := range []raftdef.NodeID{v.Fields.Node, v.Fields.Peer} {
		f.add(f.lastEvent(-1, at-1, func(e *event) bool { return e.Kind == recording.Snapshot && e.Node == id }), cause)
	}
	return at
}

// assertion explains a failed assertion of a program.
func assertion(f *finder, v *Violation, x *Explanation) Diagnosis {
	if v.Fields.OtherText != "" {
		x.output = strings.Split(v.Fields.OtherText, "\n")
	}
	if v.Code == failure.TestFailed.Code {
		f.cluster(v.at)
	} else {
		x.Advice = append(x.Advice, "replay with --log to see the output of all programs in order")
	}
	if f.Place(v.Event) < 0 {
		return Diagnosis{}
	}
	v.at = f.Place(v.Event)
	if v.Fields.Node == raftdef.None { // the message that last woke its host says nothing about the assertion
		f.add(v.at, itself)
		return Diagnosis{}
	}
	f.follow(v.at, itself)
	return invariant(f, v)
}
