package assess

import (
	"maps"
	"regexp"
	"slices"
	"sync"

	"raftsim/internal/explain/where"
	"raftsim/internal/linux/source"
	"raftsim/scenarios"
)

// maxCoveredSites bounds the programs whose functions are followed. Every start of a process pays for the lines that
// have not run yet, and a large program has many that never will.
const maxCoveredSites = 20_000

// Functions lists the user's functions that no run has called.
type Functions struct {
	Total    int      `json:"total"`
	NeverRan []string `json:"never_ran"`
}

// WatchFunctions makes the runs record which of the user's functions they call, which changes no run.
func (r *Runner) WatchFunctions() { r.lines = &lineWatch{} }

// Functions returns the result of [Runner.WatchFunctions]. It is nil unless a program is small and has source lines.
func (r *Runner) Functions() *Functions {
	if r.lines == nil {
		return nil
	}
	profile, err := r.lines.counted.Profile(&source.Finder{})
	if err != nil || profile == nil { // --cover gives the reason
		return nil
	}
	return functionsOf(profile)
}

// lineWatch collects the source lines of the runs that count. Which other runs are made depends on the workers, so each
// run keeps its lines to itself until the runner counts it.
type lineWatch struct {
	counted source.Coverage
	// pending maps a RunID to its runLines.
	pending sync.Map
}

// runLines has the new lines of one run, by the program's listener in [lineWatch].counted.
type runLines map[source.Listener]*newLines

// newLines collects the sites that a run reaches, and that no counted run has.
type newLines struct {
	counted source.Listener
	hit     map[int]bool
}

func (l *newLines) Wants(site int) bool { return !l.hit[site] && l.counted.Wants(site) }

// Round lets the nodes drop their traps in batches, which costs less than hitting each.
func (l *newLines) Round() uint64 {
	const batch = 128
	return l.counted.Round() + uint64(len(l.hit)/batch)
}

func (l *newLines) Hit(site int, _ uint64) bool {
	l.hit[site] = true
	return false
}

// observe calls run with an observer, and holds its lines back for [lineWatch.count].
func (w *lineWatch) observe(id RunID, run func(source.Observer)) {
	lines := runLines{}
	run(func(node int, p source.Program) source.Listener {
		if p.Table == nil || len(p.Table.Sites) > maxCoveredSites {
			return nil
		}
		counted := w.counted.Observe(node, p)
		if counted == nil {
			return nil
		}
		if lines[counted] == nil {
			lines[counted] = &newLines{counted, map[int]bool{}}
		}
		return lines[counted]
	})
	w.pending.Store(id, lines)
}

// count adds the lines of a finished run to the coverage.
func (w *lineWatch) count(id RunID) {
	lines, found := w.pending.LoadAndDelete(id)
	if !found {
		return
	}
	// determinism: a union does not depend on the order
	for _, l := range lines.(runLines) {
		for _, site := range slices.Sorted(maps.Keys(l.hit)) {
			l.counted.Hit(site, 0)
		}
	}
}

// runWatched makes a run, and records its lines if they are wanted.
func (r *Runner) runWatched(file scenarios.File, seed uint64, o scenarios.Options) (result scenarios.Result) {
	simulate := r.Simulate
	if simulate == nil {
		simulate = scenarios.File.Run
	}
	if r.lines == nil {
		return simulate(file, seed, o)
	}
	r.lines.observe(RunID{file.Path, seed}, func(observer source.Observer) {
		o.Subject = where.Observed(o.Subject, observer)
		result = simulate(file, seed, o)
	})
	return result
}

func functionsOf(profile *source.Profile) *Functions {
	all := &Functions{NeverRan: []string{}}
	for _, name := range slices.Sorted(maps.Keys(profile.Files)) {
		file := profile.Files[name]
		for _, f := range file.SortedFunctions() {
			all.Total++
			if !file.Functions[f] {
				all.NeverRan = append(all.NeverRan, f.Name)
			}
		}
	}
	return all
}

// SuggestsRaft reports whether the name of a function suggests Raft's messages or files.
func SuggestsRaft(name string) bool {
	return raftFunction.MatchString(name) && !accessor.MatchString(name)
}

// A function's name is the only evidence of its purpose if it has never run.
var (
	raftFunction = regexp.MustCompile(`(?i)vote|elect(ion|ed)|campaign|candidate|heartbeat|append|replicat|entries|` +
		`commit|snapshot|install|compact|truncat|conflict|step_?down|timeout_?now|transfer|read_?index|` +
		`persist|save|restore|recover|replay|load|sync|flush|(^|[._])wal`)
	accessor = regexp.MustCompile(`\.(String|Error|Reset|Size|Get[A-Z]\w*)$`)
)
