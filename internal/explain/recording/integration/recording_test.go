package integration_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// record plays a run and records it.
func record(t *testing.T, name string, seed uint64, k recording.Keep, o scenarios.Options) (*recording.Recorder, scenarios.Result) {
	t.Helper()
	f, err := scenarios.Load(name)
	require.NoError(t, err)
	rec := recording.NewRecorder(k)
	end := o.AtEnd
	o = rec.Listen(o)
	ended := o.AtEnd
	o.AtEnd = func(r *scenarios.Run) {
		ended(r)
		if end != nil {
			end(r)
		}
	}
	return rec, f.Run(seed, o)
}

// What is recorded of a node after an event is what the node was then, also where other events are left out.
func TestTheStatesAreThoseOfTheNodes(t *testing.T) {
	for _, keep := range []recording.Keep{{}, {From: 3000, To: 4200}} {
		for _, at := range []uint64{1, 300, 3500, 4000} {
			var nodes []scenarios.NodeView
			_, _ = record(t, scenarios.Chaos, 3, keep, scenarios.Options{StopAtEvent: at, AtEnd: func(r *scenarios.Run) { nodes = r.Nodes() }})
			rec, _ := record(t, scenarios.Chaos, 3, keep, scenarios.Options{StopAtEvent: at + 200})
			if keep != (recording.Keep{}) && at < keep.From {
				continue // it shows with the next event that was kept
			}
			for _, n := range nodes {
				if n.Boots == 0 {
					continue
				}
				s := rec.Nodes[n.ID-1].At(rec.Place(at))
				require.Equal(t, n.Up, s.Up, "%v after event %d", n.ID, at)
				require.Equal(t, n.Status, s.Status, "%v after event %d", n.ID, at)
			}
		}
	}
}

// The terms of the logs are the entries', whatever was overwritten on the way.
func TestTheTermsAreThoseOfTheLogs(t *testing.T) {
	for _, run := range []struct {
		scenario string
		seed     uint64
		end      uint64
	}{
		{scenarios.Chaos, 1, 5000}, {scenarios.Chaos, 2, 5000}, {scenarios.Chaos, 3, 5000},
		{"sessions", 1, 3500}, // a snapshot has taken the place of a whole log, and its last term went on
	} {
		var nodes []scenarios.NodeView
		rec, _ := record(t, run.scenario, run.seed, recording.Keep{}, scenarios.Options{StopAtEvent: run.end, AtEnd: func(r *scenarios.Run) { nodes = r.Nodes() }})
		for _, n := range nodes {
			if !n.Up {
				continue
			}
			var want []raftdef.Term
			for _, e := range n.Tail {
				want = append(want, e.Term)
			}
			require.Equal(t, want, terms(&rec.Nodes[n.ID-1], len(want)), "%v with seed %d of %s", n.ID, run.seed, run.scenario)
		}
	}
}

// terms are those of the last entries of a node's log.
func terms(t *recording.Track, many int) []raftdef.Term {
	var all []raftdef.Term
	for i := t.Now.LastIndex - raftdef.Index(many) + 1; i <= t.Now.LastIndex; i++ {
		term := raftdef.Term(0)
		for _, run := range t.Runs {
			if run.First <= i {
				term = run.Term
			}
		}
		all = append(all, term)
	}
	return all
}

func FuzzTexts(f *testing.F) {
	for _, s := range []string{"", "n1 gets the vote of n2 in term 3", "007", "12345678901234567890", "c1-17…", "0.50%"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, text string) {
		require.Equal(t, strings.ReplaceAll(strings.ToValidUTF8(text, "\uFFFD"), "\x00", ""), again(text))
	})
}

// again is a sentence after it was taken apart and put together.
func again(text string) string {
	t := recording.NewTexts()
	return t.Text(t.Phrase(text))
}

// A core that is told of ticks has no heartbeat timer, and followers have none in any case.
func TestTicksAreNoHeartbeats(t *testing.T) {
	rec, _ := record(t, "basic-election", 1, recording.Keep{}, scenarios.Options{
		Subject:     subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject(),
		StopAtEvent: 300,
	})
	var all strings.Builder
	for i := range rec.Events {
		all.WriteString(rec.Sentence(i) + "\n")
	}
	require.Contains(t, all.String(), "n1 ticks\n")
	require.Contains(t, all.String(), "'s election timer fires: becomes candidate in term 1")
	require.NotContains(t, all.String(), "heartbeat timer")
}
