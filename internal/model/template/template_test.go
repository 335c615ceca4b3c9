package template

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/sim"
)

// fakeHosts runs commands that take up to three seconds. Their names say how they end.
type fakeHosts struct {
	world   *sim.World
	running []*fakeProcess
	// starts lists each command with those that were running when it started.
	starts   [][]string
	killed   int
	failures []string
}

type fakeProcess struct {
	hosts *fakeHosts
	name  string
}

func (*fakeHosts) Listening() bool { return true }

func (h *fakeHosts) Start(c *Command, exited func(Exit)) Process {
	p, names := &fakeProcess{h, c.Name}, []string{c.Name}
	for _, other := range h.running {
		names = append(names, other.name)
	}
	h.starts, h.running = append(h.starts, names), append(h.running, p)
	h.world.At(h.world.Now()+1+time.Duration(h.world.Draw("length", uint64(3*time.Second))), func() {
		switch {
		case strings.HasSuffix(c.Name, "hangs") || !p.end() || p.Lost():
		case strings.HasSuffix(c.Name, "fails"):
			exited(Exit{Problem: "exited with code 1"})
		default:
			exited(Exit{})
		}
	})
	return p
}

func (p *fakeProcess) end() bool {
	before := len(p.hosts.running)
	p.hosts.running = slices.DeleteFunc(p.hosts.running, func(q *fakeProcess) bool { return q == p })
	return len(p.hosts.running) < before
}

func (p *fakeProcess) Kill()        { p.end(); p.hosts.killed++ }
func (*fakeProcess) Output() string { return "" }
func (p *fakeProcess) Lost() bool {
	return strings.HasSuffix(p.name, "crashes") && !slices.Contains(p.hosts.running, p)
}

func (h *fakeHosts) started(kind Kind) (names []string) {
	for _, start := range h.starts {
		if KindOf(start[0]) == kind {
			names = append(names, start[0])
		}
	}
	return names
}

func run(seed uint64, names ...string) *fakeHosts {
	w := sim.New(sim.Config{Seed: seed})
	defer w.Close()
	h := &fakeHosts{world: w}
	plan := &Plan{Parallel: 3, Interval: time.Second, Timeout: time.Minute, Hosts: func(*sim.World) Hosts { return h }}
	for _, name := range names {
		group, name, _ := strings.Cut(name, "/")
		plan.Commands = append(plan.Commands, Command{Template: group, Name: name, Kind: KindOf(name)})
	}
	fail := func(k *failure.Kind, f failure.Fields, _ string) {
		h.failures = append(h.failures, k.Code+" "+f.Reason)
	}
	r := NewRunner(plan, Env{World: w, Note: func(string, ...any) {}, Fail: fail})
	wait := func() {
		if w.RunUntil(w.Now() + plan.Timeout); !r.Idle() {
			r.TimeOut()
		}
	}
	r.StartFirst()
	wait()
	r.StartDrivers()
	w.RunUntil(w.Now() + 20*time.Second)
	r.StopDrivers()
	if !strings.HasPrefix(names[len(names)-1], "t/eventually_at_once") {
		wait()
	}
	if r.HasLast() {
		r.StartLast()
		wait()
	}
	return h
}

func TestSchedulingRules(t *testing.T) {
	seen, widest := map[string]bool{}, 0
	for seed := range uint64(200) {
		h := run(seed, "t/anytime_a", "t/eventually_a", "t/finally_a", "t/finally_b", "t/first_a", "t/first_b",
			"t/parallel_driver_a", "t/parallel_driver_b", "t/serial_driver_a", "t/singleton_driver_a", "t/singleton_driver_b")
		require.Empty(t, h.failures)
		require.Len(t, h.started(First), 1)
		require.Equal(t, First, KindOf(h.starts[0][0]))
		require.Len(t, append(h.started(Eventually), h.started(Finally)...), 1)
		require.Contains(t, []Kind{Eventually, Finally}, KindOf(h.starts[len(h.starts)-1][0]))
		require.NotEmpty(t, h.started(Anytime))
		if len(h.started(Finally)) > 0 {
			require.Zero(t, h.killed)
		}
		repeated := len(h.started(Parallel)) + len(h.started(Serial))
		if singletons := len(h.started(Singleton)); singletons > 0 {
			require.Equal(t, [2]int{1, 0}, [2]int{singletons, repeated})
		} else {
			require.Greater(t, repeated, 3)
		}
		for _, together := range h.starts {
			seen[together[0]] = true
			others := slices.DeleteFunc(slices.Clone(together), func(name string) bool { return KindOf(name) == Anytime })
			widest = max(widest, len(others))
			for _, name := range others {
				switch KindOf(name) {
				case First, Eventually, Finally:
					require.Len(t, together, 1)
				case Serial, Singleton:
					require.Len(t, others, 1)
				}
			}
		}
	}
	require.Len(t, seen, 11, "some seed runs each command")
	require.Equal(t, 3, widest)
}

func TestRunUsesOneTemplate(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(20) {
		names := slices.Compact(run(seed, "a/parallel_driver_a", "b/parallel_driver_b").started(Parallel))
		require.Len(t, names, 1)
		seen[names[0]] = true
	}
	require.Len(t, seen, 2)
}

func TestFailedFirstCommandEndsTheWorkload(t *testing.T) {
	h := run(1, "t/first_fails", "t/parallel_driver_a", "t/finally_a")
	require.Equal(t, []string{"command-failed first_fails"}, h.failures)
	require.Len(t, h.starts, 1)
}

func TestLastCommand(t *testing.T) {
	h := run(1, "t/singleton_driver_fails", "t/finally_a")
	require.Equal(t, []string{"command-failed singleton_driver_fails"}, h.failures)
	require.Len(t, h.started(Finally), 1, "a command that fails has run to completion")

	h = run(1, "t/singleton_driver_hangs", "t/finally_a")
	require.Equal(t, []string{"command-hung singleton_driver_hangs"}, h.failures)
	require.Empty(t, h.started(Finally))

	h = run(1, "t/singleton_driver_hangs", "t/eventually_at_once")
	require.Empty(t, h.failures)
	require.Equal(t, []string{"eventually_at_once"}, h.starts[1])

	for seed := range uint64(10) {
		h = run(seed, "t/serial_driver_crashes", "t/eventually_a", "t/finally_a")
		require.Empty(t, h.failures)
		require.Len(t, h.started(Eventually), 1)
		require.Greater(t, len(h.started(Serial)), 1, "a lost driver is replaced")
	}
}

func TestMisspelled(t *testing.T) {
	for name, want := range map[string]Kind{
		"paralel_driver_a.py": Parallel, "parallel-driver-a": Parallel, "parallel_a.sh": Parallel, "Finally_a": Finally,
		"finaly_a": Finally, "finally.sh": Finally, "singleton_driver.py": Singleton, "eventualy_a": Eventually,
		"server.py": "", "client": "", "README.md": "", "entrypoint.sh": "",
	} {
		require.Equal(t, want, Misspelled(name), name)
	}
}

func TestPostpone(t *testing.T) {
	read := func(text string) *script.Scenario {
		s, err := script.Read("a.yaml", []byte("name: a\n"+text))
		require.NoError(t, err)
		return s
	}
	const text = `duration: 10s
timeline: [{during: 2s..4s, crash: n1}, {at: 5s, crash: n2}]
expect: [{during: 2s..4s, elections: "<= 2"}, {by: 6s, leader: elected}, {commits: ">= 1"}]
`
	original := read(text)
	s := Unshare(original)
	require.Zero(t, Postpone(s, 2*time.Second))
	require.Equal(t, 3*time.Second, Postpone(s, 5*time.Second))
	later := strings.NewReplacer("10s", "13s", "2s..4s", "5s..7s", "5s", "8s", "6s", "9s").Replace(text)
	require.Equal(t, string(script.Format(read(later))), string(script.Format(s)))
	require.Equal(t, read(text), original)

	require.Equal(t, 4*time.Second, Postpone(read("duration: 2s\nexpect: [{always: safety}]"), 5*time.Second))
	require.False(t, MayEndEarly(s))
	require.True(t, MayEndEarly(read("duration: 2s\nexpect: [{always: safety}, {liveness: core}]")))
}

func TestAddedEntryDoesNotChangeTheDelay(t *testing.T) {
	added := script.Entry{Trigger: script.Trigger{Kind: script.At, From: time.Second}, Activity: script.WhatIf}
	s := &script.Scenario{Duration: 8 * time.Second, Timeline: []script.Entry{added}}
	require.Equal(t, time.Second, Postpone(s, 5*time.Second))
	require.Equal(t, 2*time.Second, s.Timeline[0].Trigger.From)
}
