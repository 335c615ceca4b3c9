package judge

import (
	"slices"

	"raftsim/scenarios/internal/engine/capability"
	"raftsim/scenarios/play"
	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/watch"
)

// disklessAdvice names only the flags that apply to the subject.
func disklessAdvice(s *subject.Subject) string {
	flags := "fuzz --skip-faults crash"
	if !s.Capabilities().Has(capability.Streams) { // only Maelstrom nodes take the --node flags
		flags = "--node-in-memory or " + flags
	}
	return "the program never writes to disk, so a crash lost a node's data; " +
		"persist its state, or leave crashes out with " + flags
}

// warnDiskless explains a run in which a node restarted although no node has a file. Whether the lost state matters is
// left to the checks, because the node may have been a stateless proxy.
func (r *Run) warnDiskless(res *Result) {
	s := r.opts.Subject
	if s.Capabilities().Has(capability.Sessions) || !s.Survives(subject.FaultCrash) || r.watch == nil {
		return
	}
	restarted := func(n *watch.Node) bool { return n.Boot > 1 }
	hasFiles := func(n *watch.Node) bool { return len(r.play.World.Files(n.ID)) > 0 }
	counters := r.play.World.Counters()
	wrote := counters.Syncs+counters.LostNames > 0 || slices.ContainsFunc(r.watch.Nodes(), hasFiles)
	if wrote || !slices.ContainsFunc(r.watch.Nodes(), restarted) {
		return
	}
	// A history is checked after the run, so its impossible operation may have returned before any crash.
	early := res.Property == script.Linearizability && res.Fields.To > 0 &&
		!slices.ContainsFunc(r.play.Started(), func(e play.Started) bool {
			_, crash := r.scenario.Timeline[e.Entry].Action.(script.Crash)
			return crash && e.At < res.Fields.To
		})
	if res.Verdict == Violation && !early {
		res.Detail += "; " + disklessAdvice(s)
	} else {
		res.NotExercised = append(res.NotExercised, "recovery: "+disklessAdvice(s))
	}
}
