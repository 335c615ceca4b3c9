package judge

import (
	"slices"

	"raftsim/scenarios/subject"
	"raftsim/scenarios/watch"
)

const disklessAdvice = "the program never writes to disk, so a crash lost a node's data; " +
	"persist its state, or leave crashes out with --node-in-memory or fuzz --skip-faults crash"

// warnDiskless explains a run in which a node restarted although no node has a file. Whether the lost state matters is
// left to the checks, because the node may have been a stateless proxy.
func (r *Run) warnDiskless(res *Result) {
	s := r.opts.Subject
	if s == nil || !s.Plain || !s.Survives(subject.FaultCrash) || r.watch == nil {
		return
	}
	restarted := func(n *watch.Node) bool { return n.Boot > 1 }
	hasFiles := func(n *watch.Node) bool { return len(r.play.World.Files(n.ID)) > 0 }
	counters := r.play.World.Counters()
	wrote := counters.Syncs+counters.LostNames > 0 || slices.ContainsFunc(r.watch.Nodes(), hasFiles)
	if wrote || !slices.ContainsFunc(r.watch.Nodes(), restarted) {
		return
	}
	if res.Verdict == Violation {
		res.Detail += "; " + disklessAdvice
	} else {
		res.NotExercised = append(res.NotExercised, "recovery: "+disklessAdvice)
	}
}
