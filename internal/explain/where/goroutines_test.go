package where

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/linux/source"
	"raftsim/raft/raftdef"
)

// series returns the samples of nodes that are separated by semicolons. A goroutine is written "function:wait", and
// "a|b" alternates between two states.
func series(text string) []sample {
	inside := map[string][]string{
		"send": {"runtime.gopark", "runtime.chansend"}, "select": {"runtime.gopark", "runtime.selectgo"},
		"lock": {"runtime.gopark", "sync.runtime_SemacquireMutex"},
		"pace": {"runtime.gopark", "time.Sleep", "raft.raftsimPace.func1"},
	}
	all := make([]sample, samplesPerPeriod)
	for n, node := range strings.Split(text, ";") {
		p := &goProcess{node: raftdef.NodeID(n + 1), table: exampleTable}
		for task, states := range strings.Fields(node) {
			for i, state := range slices.Repeat(strings.Split(states, "|"), len(all))[:len(all)] {
				name, state, _ := strings.Cut(state, ":")
				frames := []source.Frame{{Line: source.Line{File: "a.go", Number: 1}, Function: name}}
				g := source.Goroutine{Task: uint64(task), Frames: frames, Inside: inside[state]}
				all[i][n+1] = append(all[i][n+1], goroutine{g, p})
			}
		}
	}
	return all
}

// n1 leads, and n2 lags.
func TestOnlyUnusualGoroutinesAreShown(t *testing.T) {
	for name, c := range map[string]struct{ before, during, want string }{
		"deadlock":            {"", ";b:lock a:send b:lock;", "n2: chan send in a; n2 (2 goroutines): mutex in b"},
		"busy mutex":          {"", ";a:lock|a:select;", ""},
		"mutex, seen earlier": {"a:lock", ";a:lock;", "n2: mutex in a"},
		"idle like a peer":    {"", ";a:select;a:select", ""},
		"idle unlike a peer":  {";a:select", ";a:select;b:select", "n2: select in a"},
		"idle leader":         {"a:select", "a:select", ""},
		"both followers":      {"", ";a:send;a:send", "n2, n3: chan send in a"},
		"spin":                {"", ";a:run|a:run|a:lock;", "n2: spinning in a"},
		"paced spin":          {"", ";a:pace;", "n2: spinning in a"},
		"all poll":            {"a:pace;a:pace;a:pace", "a:pace;a:pace;a:pace", ""},
		"ended": {
			"", "a:select b:select;b:select;a:select b:select", "n2: no goroutine in a, unlike every other node",
		},
		"only one peer has it": {"", "b:select;b:select;a:select b:select", ""},
	} {
		s := &samples{before: series(c.before), during: series(c.during)}
		lines := describeGroups(s.stuckGroups(&narrative.Onset{Node: 2, Leader: 1}), &source.Finder{})
		require.Equal(t, c.want, strings.ReplaceAll(strings.Join(lines, "; "), " (a.go:1)", ""), name)
	}
}

func TestHolderOfAMutexMustFitTheSamples(t *testing.T) {
	sender := &group{state: onSend}
	sender.process, sender.Frames = &goProcess{node: 1}, []source.Frame{{Function: "main.applier"}}
	q := &inquiry{finder: &source.Finder{}, holding: &passage{}, blocked: []*group{sender}, steady: []*group{sender}}
	require.True(t, q.stillHolds(&Line{Function: "applier", Number: 5}))
	require.False(t, q.stillHolds(&Line{Function: "broadcast", Number: 5}))
	q.blocked, q.steady = nil, nil
	require.True(t, q.stillHolds(&Line{Function: "broadcast", Number: 5}), "it has returned with the mutex")

	waiter := &group{goroutine: sender.goroutine, state: onMutex}
	always := func(_, _ *group) bool { return true }
	require.Len(t, without([]*group{sender, waiter}, []*group{sender}, always), 2)
	require.Empty(t, without([]*group{sender}, []*group{sender}, always))
}
