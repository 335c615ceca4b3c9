package subprocess

import (
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
	"raftsim/sim"
)

func TestMain(m *testing.M) {
	if Wanted() {
		patience := time.Minute // of processor time: a stack takes some to overflow
		if fault := os.Getenv("FAULT"); strings.HasSuffix(fault, "loops") || strings.HasSuffix(fault, "waits") {
			patience = time.Second
		}
		serveProcess(under(os.Getenv("FAULT")), patience)
	}
	os.Exit(m.Run())
}

// faulty is a small Raft that does something at its fifth tick that Go cannot undo.
type faulty struct {
	*small.Raft
	ticks int
	fault func()
}

func (f *faulty) Tick() {
	if f.ticks++; f.ticks == 5 && f.fault != nil {
		f.fault()
	}
	f.Raft.Tick()
}

var faults = map[string]func(){
	"loops": func() {
		for k := 0; ; k++ {
			_ = k
		}
	},
	"recurses": recurse,
	"exits":    func() { os.Exit(7) },
}

// recurse has large frames, because the runtime walks all of them to grow the stack and to print it.
func recurse() {
	var frame [1 << 10]byte
	//lint:ignore SA5007 the stack is to overflow
	recurse()
	runtime.KeepAlive(&frame)
}

// under is the small Raft with a fault on n2, for odd seeds only.
func under(fault string) *subject.Subject {
	if fault, ok := strings.CutPrefix(fault, "asserts, "); ok {
		return asserting(faults[fault])
	}
	return subject.Stepped[*small.Message]{Name: "small", New: func(h *subject.Host) (subject.Core[*small.Message], error) {
		core, err := small.New(h)
		f := &faulty{Raft: core.(*small.Raft)}
		if h.ID == 2 && h.Draw("faulty", 2) == 1 {
			f.fault = faults[fault]
		}
		return f, err
	}}.Subject()
}

func players(t *testing.T, fault string) *Players {
	t.Setenv("FAULT", fault)
	p := New(under(fault), nil)
	t.Cleanup(p.Close)
	return p
}

// What takes its process down, or never ends, is a violation of one run that says which sentence of the contract was broken, and the sweep goes on.
func TestFatalRuns(t *testing.T) {
	file, err := scenarios.Parse("calm.yaml", []byte("name: calm\nduration: 1s\n"))
	require.NoError(t, err)
	for fault, says := range map[string]string{
		"loops":    `^no-panic: the core broke the contract of subject.Core, "Every method returns, and none panics.": a node has not returned from an event for [0-9.]+m?s \(t=0.\d00s, event \d+\)$`,
		"recurses": `the worker process exited: exit status 2`,
		"exits":    `the worker process exited: exit status 7`,
	} {
		t.Run(fault, func(t *testing.T) {
			o := scenarios.Options{Subject: under(fault), Elsewhere: players(t, fault).Play}
			passed, failed := 0, 0
			for seed := uint64(1); passed == 0 || failed == 0; seed++ {
				r := file.Run(seed, o)
				if r.Verdict == scenarios.Pass {
					passed++
					continue
				}
				failed++
				require.Equal(t, scenarios.Violation, r.Verdict)
				require.Equal(t, script.NoPanic, r.Property)
				require.True(t, r.Fatal)
				require.Equal(t, "calm", r.Scenario)
				require.Regexp(t, says, r.Line())
				require.Empty(t, file.Explain(seed, o).Lines, "it is not played here")
				if fault != "exits" {
					require.Contains(t, r.Stack, "subprocess.")
					site := map[string]string{"loops": "subprocess.(*faulty).Tick", "recurses": "subprocess.recurse"}[fault]
					require.Equal(t, site, signature.Site(r.Stack, r.Fatal), r.Stack)
				}
			}
		})
	}
}

// A run comes to the same elsewhere as here, whatever kind of file it is of.
func TestPlayedElsewhere(t *testing.T) {
	o := scenarios.Options{Subject: under("")}
	failing, err := scenarios.Parse("failing.yaml", []byte("name: failing\nduration: 2s\nclients: {count: 2}\nexpect: {commits: \"> 1000\"}\n"))
	require.NoError(t, err)
	files := []scenarios.File{failing}
	for _, name := range []string{"leader-failure", scenarios.Fuzz, scenarios.FuzzFaults + ":0a03fa320a03c832"} {
		file, err := scenarios.Load(name)
		require.NoError(t, err)
		files = append(files, file)
	}
	for _, file := range files {
		var here, there []uint64
		o.Abstract, o.Elsewhere = func(s uint64) { here = append(here, s) }, nil
		want := file.Run(3, o)
		o.Abstract, o.Elsewhere = func(s uint64) { there = append(there, s) }, players(t, "").Play
		got := file.Run(3, o)
		require.Equal(t, here, there)
		if want.Verdict != scenarios.Pass { // nobody asks for that of a run that passed
			require.NotEmpty(t, want.History.Operations())
			require.Equal(t, want.History.Operations(), got.History.Operations())
		}
		want.History, want.Linearizability, want.Wall = got.History, nil, got.Wall
		require.Equal(t, want, got)
	}
}

// asserting fails an assertion as n1 and n2 boot, and calls fault, if it is set, 100 ms into the run.
func asserting(fault func()) *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		world := env.(interface{ World() *sim.World }).World()
		if id < 3 {
			kind := &failure.Kind{Check: script.Assertion, Code: id.String(), Detail: "{node} has booted"}
			world.Report(kind, failure.Fields{Node: id})
		} else if fault != nil {
			world.At(100*time.Millisecond, fault)
		}
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "asserting", Boot: boot}
}

func TestWorkerReturnsEveryFailure(t *testing.T) {
	file, err := scenarios.Parse("x.yaml", []byte("name: x\nduration: 1s\ncluster: {nodes: 3}\n"))
	require.NoError(t, err)
	t.Run("of a run that ends", func(t *testing.T) {
		const fault = "asserts, ends"
		for selection, others := range map[string]int{"": 1, "assertion/n1": 0, "assertion/n2": 1} {
			o := scenarios.Options{Subject: under(fault), Failure: selection}
			want := file.Run(1, o)
			require.Len(t, want.Others, others)
			o.Elsewhere = players(t, fault).Play
			got := file.Run(1, o)
			want.History, want.Linearizability, want.Wall = got.History, nil, got.Wall
			require.Equal(t, want, got)
		}
	})
	for _, fault := range []string{"asserts, exits", "asserts, loops"} {
		t.Run(fault, func(t *testing.T) {
			o := scenarios.Options{Subject: under(fault), Continue: []string{script.NoPanic}}
			o.Elsewhere = players(t, fault).Play
			r := file.Run(1, o)
			require.True(t, r.Fatal, r.Line())
			require.Equal(t, []string{"assertion/n1", "assertion/n2"}, r.After)
			require.Len(t, r.Others, 2)

			o.Failure = r.Others[1].Selector
			r = file.Run(1, o)
			require.False(t, r.Fatal)
			require.Equal(t, "n2 has booted", r.Detail)
		})
	}
}
