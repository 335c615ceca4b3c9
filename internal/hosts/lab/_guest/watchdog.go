package main

import (
	"cmp"
	"fmt"
	"path"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
)

const (
	// Waits are counted in ticks, so that a pause or a clock jump counts once. maxTicks outlasts a lost call.
	tick, maxTicks = 500 * time.Millisecond, 8
	// maxHandlers is the number of RPC handlers in a row that may block. A few are no worse than lost messages.
	maxHandlers = 10
)

// watchdog reports a call into the solution that does not return.
type watchdog struct {
	mu    sync.Mutex
	ticks int
	// calls holds the service's calls in progress, and handlers the RPCs that began after the last one returned.
	calls, handlers []*call
}

type call struct {
	name  string
	began int
}

func (w *watchdog) begin(list *[]*call, name string) *call {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := &call{name, w.ticks}
	*list = append(*list, c)
	return c
}

func (w *watchdog) run(name string, f func()) {
	c := w.begin(&w.calls, name)
	f()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.calls = slices.DeleteFunc(w.calls, func(other *call) bool { return other == c })
}

func (w *watchdog) runHandler(name string, f func()) {
	w.begin(&w.handlers, name)
	f()
	w.mu.Lock()
	defer w.mu.Unlock()
	w.handlers = nil
}

// probe reveals a lock that is never released on a node that gets no requests. It also reports each term that the node
// claims to lead twice in a row, because one call may read the term and the role at different times.
func (w *watchdog) probe(r raft) {
	var previous, claims int
	for range time.Tick(2 * tick) {
		var term int
		var leads bool
		w.run("GetState", func() { term, leads = r.GetState() })
		if !leads || term != previous {
			previous, claims = term, 0
		}
		if leads {
			claims++
		}
		if claims == 2 {
			report("GetState claims term %d", term)
		}
	}
}

// watch reports a blocked call at every tick, because the monitor does not count the time for which raftsim has stalled
// a thread. Time on a slow disk or apply channel does not count either, because the course's tests have neither.
func (w *watchdog) watch(d *disk, l *lag) {
	for range time.Tick(tick) {
		if d.saving.Load() || l.waiting.Load() > 0 {
			continue
		}
		if name, ticks := w.advance(); name != "" {
			reportGoroutines("")
			report("blocked in %s for %d ms", name, (time.Duration(ticks) * tick).Milliseconds())
		}
	}
}

// advance counts a tick. It returns the name of a blocked call, or "", and the whole ticks since that call began.
func (w *watchdog) advance() (name string, ticks int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ticks++
	for _, list := range [][]*call{w.calls, w.handlers[min(maxHandlers, len(w.handlers)):]} {
		if len(list) > 0 && w.ticks-list[0].began > max(maxTicks, ticks) {
			name, ticks = list[0].name, w.ticks-list[0].began-1
		}
	}
	return name, ticks
}

// reportGoroutines prints one line for each distinct stack, with only the solution's frames. only is the ID of a
// goroutine, or "" for all.
func reportGoroutines(only string) {
	dump := make([]byte, 8<<20)
	var stacks []string
	for _, goroutine := range strings.Split(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		goroutine, _, _ = strings.Cut(goroutine, "\ncreated by ")
		lines := strings.Split(goroutine, "\n")
		var frames []string
		for i := 2; i < len(lines); i += 2 {
			place, _, _ := strings.Cut(strings.TrimSpace(lines[i]), " +0x")
			if strings.HasPrefix(place, module+"/") && !strings.Contains(place, "_gen.go:") {
				function := path.Base(lines[i-1][:max(0, strings.LastIndex(lines[i-1], "("))])
				_, method, _ := strings.Cut(function, ").")
				frames = append(frames, fmt.Sprintf("%s (%s)", cmp.Or(method, function), path.Base(place)))
			}
		}
		if frames != nil && strings.HasPrefix(goroutine, only) {
			state := strings.FieldsFunc(lines[0], func(r rune) bool { return strings.ContainsRune("[,]", r) })[1]
			if strings.Contains(goroutine, "raftsimPace") { // the sleep is the harness's
				state = "spinning"
			}
			stacks = append(stacks, strings.Replace(state, "IO wait", "Call", 1)+" in "+strings.Join(frames, " from "))
		}
	}
	slices.Sort(stacks)
	for _, stack := range slices.Compact(stacks) {
		report("waiting: %s", stack)
	}
}

// elapsed returns the time that the watchdog has counted.
func (w *watchdog) elapsed() time.Duration {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Duration(w.ticks) * tick
}

// goroutineID returns the start of the calling goroutine's entry in a dump of the stacks.
func goroutineID() string {
	var header [32]byte
	id, _, _ := strings.Cut(string(header[:runtime.Stack(header[:], false)]), "[")
	return id
}
