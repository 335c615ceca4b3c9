package verdict

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// disklessAdvice names only the flags that apply to the subject.
func disklessAdvice(s *subject.Subject) string {
	flags := "fuzz --skip-faults crash"
	if !s.Capabilities().Has(capability.ServerFile) { // the --node flags do not apply to a server file
		flags = "--node-in-memory or " + flags
	}
	return "the program never writes to disk, and a node has restarted; " +
		"persist its state, or leave crashes out with " + flags
}

// restartedDiskless reports whether a node has restarted although no node has a file. Whether the lost state matters is
// left to the checks, because the node may have been a stateless proxy.
func (r *Run) restartedDiskless() bool {
	return r.diskless() && slices.ContainsFunc(r.watch.Nodes(), func(n *observe.Node) bool { return n.Boot > 1 })
}

// diskless reports whether no node has written a file, although the subject is not declared to run in memory.
func (r *Run) diskless() bool {
	s := r.opts.Subject
	if s.Capabilities().Has(capability.Sessions) || !s.Survives(subject.FaultCrash) || r.watch == nil {
		return false
	}
	hasFiles := func(n *observe.Node) bool { return len(r.play.World.Files(n.ID)) > 0 }
	counters := r.play.World.Counters()
	wrote := counters.Syncs+counters.LostNames > 0 || slices.ContainsFunc(r.watch.Nodes(), hasFiles)
	return !wrote
}

// unrelatedToCrashes reports whether lost state cannot explain a failure: it breaks a rule that holds whatever a node
// has forgotten, or a history's impossible operation returned before any crash.
func (r *Run) unrelatedToCrashes(f *observe.Finding) bool {
	if f.Origin == failure.FromWire {
		kind := failure.Lookup(f.Property, f.Code)
		return kind != nil && kind.About&failure.Disk == 0
	}
	return f.Property == script.Linearizability && f.Fields.To > 0 &&
		!slices.ContainsFunc(r.play.Started(), func(e timeline.Started) bool {
			_, crash := r.scenario.Timeline[e.Entry].Action.(script.Crash)
			return crash && e.At < f.Fields.To
		})
}

// adviseDiskless adds the advice to a violation that the lost state may have caused.
func (r *Run) adviseDiskless(f *Failure) {
	if r.restartedDiskless() && !r.unrelatedToCrashes(f.Finding) {
		f.Detail += "; " + disklessAdvice(r.opts.Subject)
	}
}

// warnDiskless adds the advice to a result whose violation, if any, does not have it.
func (r *Run) warnDiskless(res *Result) {
	if r.restartedDiskless() && (res.Verdict != Violation || r.unrelatedToCrashes(res.Finding)) {
		r.effect(noeffect.Recovery, "").Miss(disklessAdvice(r.opts.Subject), "")
	}
}
