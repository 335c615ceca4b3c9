package narrative

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// rejectedAppend returns an append of term 3, and its rejection in replyTerm.
func rejectedAppend(prev raftdef.Index, prevTerm, replyTerm raftdef.Term) []recording.Transmission {
	messages := call(wire.Append, recording.Transmission{Rejected: true, Term: replyTerm})
	for i := range messages {
		messages[i].Append = recording.Append{Term: 3, Prev: prev, PrevTerm: prevTerm, End: prev + 1}
	}
	return messages
}

func TestIneffectiveSnapshotIsNotBlamedOnAnUnrelatedFileError(t *testing.T) {
	installs, accepts := call(wire.Snapshot, recording.Transmission{}), call(wire.Append, recording.Transmission{})
	loop := slices.Concat(installs, rejectedAppend(16, 3, 3))
	type traffic = map[int][]recording.Transmission
	const snapshot, fileError = "kept accepting a snapshot", "had failed"
	for name, c := range map[string]struct {
		traffic traffic
		errorAt sim.EventID
		want    string
	}{
		"loop":                     {traffic{2: loop, 4: loop}, 1, snapshot},
		"one installation":         {traffic{2: loop}, 1, fileError},
		"error in an installation": {traffic{2: loop, 4: loop}, 2, fileError},
		"other index":              {traffic{2: installs, 4: installs, 5: rejectedAppend(17, 3, 3)}, 1, fileError},
		"recovered":                {traffic{2: loop, 4: loop, 5: accepts}, 1, fileError},
		"after the restart":        {traffic{2: installs, 7: loop, 8: loop}, 1, fileError},
	} {
		f := withTraffic(9, func(second int) []recording.Transmission { return c.traffic[second] })
		for i := range f.Events {
			f.Events[i].ID, f.Events[i].Node, f.Events[i].Kind = uint64(i), 2, recording.Timer
		}
		f.Events[6].Kind = recording.Boot
		f.FileErrors = []sim.FileError{{Node: 2, Event: c.errorAt}}
		v := &Violation{
			Code: "entry-forgotten", kind: failure.Lookup("durable-promises", "entry-forgotten"), at: 9,
			Fields: failure.Fields{Node: 2, Index: 16, Events: []uint64{2}},
		}
		require.Contains(t, forgottenState(f, v).Text, c.want, name)
		v.Fields.LibraryBug = "hashicorp/conflicting-entries"
		require.NotContains(t, forgottenState(f, v).Text, fileError, name)
	}
}
