package sharing

import (
	"runtime"
	"slices"
	"strings"
)

// site is a stack in a profile.
type site struct {
	// functions has a name on each line, innermost first.
	functions string
	// file is that of the innermost function outside the runtime.
	file string
	// direct is set if the stack is that of the measured function, and not of another goroutine.
	direct bool
}

func siteOf(stack []uintptr) (s site) {
	for frames, more := runtime.CallersFrames(stack), true; more && !s.direct; {
		var f runtime.Frame
		f, more = frames.Next()
		s.functions += "\n" + f.Function
		s.direct = strings.HasSuffix(f.Function, "/util/sharing.profiled")
		if s.file == "" && !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "internal/") {
			s.file = f.File
		}
	}
	return s
}

// calls reports whether the stack has a function with one of some prefixes.
func (s site) calls(prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.Contains(s.functions, "\n"+p) })
}

// objects counts allocations, and those of them that have survived a collection.
type objects struct{ made, live int64 }

func (o objects) plus(other objects) objects {
	return objects{o.made + other.made, o.live + other.live}
}

type allocations map[site]objects

func (a allocations) sum(matches func(site) bool) (total objects) {
	// determinism: the sum does not depend on the order
	for s, o := range a {
		if matches(s) {
			total = total.plus(o)
		}
	}
	return total
}

// allocate empties every [sync.Pool], and records every allocation during some calls of f.
func allocate(f func(), calls int) (all allocations) {
	undisturbed(func() {
		runtime.GC() // a pool keeps its items for two collections
		all = allocationsOf(f, calls)
	})
	return all
}

func allocationsOf(f func(), calls int) allocations {
	before := allocationsSoFar()
	withoutSampling(f, calls)
	after, all := allocationsSoFar(), allocations{}
	// determinism: the sums do not depend on the order
	for stack, o := range after {
		if old := before[stack]; o.made > old.made {
			s := siteOf((&runtime.MemProfileRecord{Stack0: stack}).Stack())
			all[s] = all[s].plus(objects{o.made - old.made, o.live - old.live})
		}
	}
	return all
}

func withoutSampling(f func(), calls int) {
	// determinism: a rate of 1 makes the profile exact, and no run reads it
	setRate := func(rate int) { runtime.MemProfileRate = rate }
	defer setRate(runtime.MemProfileRate)
	setRate(1)
	for range calls {
		profiled(f)
		// determinism: it lets the goroutines of f start within the measurement
		runtime.Gosched()
	}
}

func allocationsSoFar() map[[32]uintptr]objects {
	runtime.GC() // publishes the profile
	all := map[[32]uintptr]objects{}
	for _, r := range records(func(p []runtime.MemProfileRecord) (int, bool) { return runtime.MemProfile(p, true) }) {
		all[r.Stack0] = all[r.Stack0].plus(objects{r.AllocObjects, r.InUseObjects()})
	}
	return all
}

func records[R any](read func([]R) (int, bool)) []R {
	var all []R
	for {
		n, ok := read(all)
		if ok {
			return all[:n]
		}
		all = make([]R, n+n/4)
	}
}

// profiled marks the stacks of f in a profile.
//
//go:noinline
func profiled(f func()) { f() }
