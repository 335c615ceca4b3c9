// Package activity lets a progress line show what the running simulations are doing. It measures real time, and no run
// ever reads it.
package activity

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// window is the least real time over which the busiest host is chosen.
const window = time.Second

// Meter collects the activity of any number of simulations. All methods do nothing on a nil Meter.
type Meter struct {
	mu    sync.Mutex
	phase string
	// now is the virtual time of the simulation that ran last.
	now   time.Duration
	hosts []*host
	// busiest was chosen at the time chosen.
	busiest string
	chosen  time.Time
	// runs holds the runs in progress, the oldest first.
	runs     []*Run
	firstRun time.Time
	notices  notices
	// hint is the current advice, and taken lists the advice that has been shown.
	hint  string
	taken []string
}

// Run identifies a run in progress.
type Run struct {
	Path string
	Seed uint64
	// Text returns the scenario. It is nil if loading Path gives that scenario.
	Text  func() []byte
	begun time.Time
}

// host accumulates the real time of all hosts with one name.
type host struct {
	name string
	// running counts the simulations that are executing the host. used is up to date as of since.
	running int
	used    time.Duration
	since   time.Time
}

func (h *host) update(now time.Time) {
	h.used += time.Duration(h.running) * now.Sub(h.since)
	h.since = now
}

type key struct{}

// With returns a context that carries a meter.
func With(ctx context.Context, m *Meter) context.Context { return context.WithValue(ctx, key{}, m) }

// From returns the meter of a context, or nil.
func From(ctx context.Context) *Meter {
	m, _ := ctx.Value(key{}).(*Meter)
	return m
}

// SetPhase names the current step, such as "waiting for a leader". An empty name ends it.
func (m *Meter) SetPhase(name string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.phase = name
}

// SetHint records why the current step may not end, or "" once that no longer holds.
func (m *Meter) SetHint(text string) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.hint = text
}

// TakeHint returns the current hint, or "" if it has returned that before.
func (m *Meter) TakeHint() string {
	if m == nil {
		return ""
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if slices.Contains(m.taken, m.hint) {
		return ""
	}
	m.taken = append(m.taken, m.hint)
	return m.hint
}

// Begin records the start of a run. The result must be called at its end.
func (m *Meter) Begin(scenario string, seed uint64) (end func()) {
	return Begin(m, Run{Path: scenario, Seed: seed})
}

// Begin is like [Meter.Begin], for a run whose scenario may have no name.
func Begin(m *Meter, run Run) (end func()) {
	if m == nil {
		return func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r := new(run)
	r.begun = time.Now()
	if m.firstRun.IsZero() {
		m.firstRun = r.begun
	}
	m.runs = append(m.runs, r)
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.runs = slices.DeleteFunc(m.runs, func(other *Run) bool { return other == r })
	}
}

// Slowest returns the run that has been in progress the longest and its age, or "" and 0.
func (m *Meter) Slowest() (name string, age time.Duration) {
	r, running := Oldest(m)
	if !running {
		return "", 0
	}
	return fmt.Sprintf("%s seed %d", r.Path, r.Seed), time.Since(r.begun)
}

// Oldest returns the run that has been in progress the longest, if there is any.
func Oldest(m *Meter) (_ Run, running bool) {
	if m == nil {
		return Run{}, false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.runs) == 0 {
		return Run{}, false
	}
	return *m.runs[0], true
}

// Enter records that a host starts to run at a virtual time. The result must be called when it stops.
func (m *Meter) Enter(name string, now time.Duration) (leave func()) {
	if m == nil {
		return func() {}
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	i := slices.IndexFunc(m.hosts, func(h *host) bool { return h.name == name })
	if i < 0 {
		i, m.hosts = len(m.hosts), append(m.hosts, &host{name: name})
	}
	h := m.hosts[i]
	h.update(time.Now())
	h.running++
	m.now = now
	return func() {
		m.mu.Lock()
		defer m.mu.Unlock()
		h.update(time.Now())
		h.running--
	}
}

// Describe returns the phase, the virtual time and the host that has lately used the most CPU time. It returns "" if
// nothing is going on.
func (m *Meter) Describe() string {
	if m == nil {
		return ""
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if now := time.Now(); m.busiest == "" || now.Sub(m.chosen) >= window {
		m.chooseBusiest(now)
	}
	var parts []string
	if m.phase != "" {
		parts = append(parts, m.phase)
	}
	if m.busiest != "" {
		parts = append(parts, fmt.Sprintf("t=%v, busiest: %s", m.now.Truncate(10*time.Millisecond), m.busiest))
	}
	return strings.Join(parts, ", ")
}

func (m *Meter) chooseBusiest(now time.Time) {
	m.busiest, m.chosen = "", now
	var most time.Duration
	for _, h := range m.hosts {
		h.update(now)
		if h.used > most {
			m.busiest, most = h.name, h.used
		}
		h.used = 0
	}
}
