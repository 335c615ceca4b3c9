package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/progress"
	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
	wirecheck "raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const (
	// maxFailures bounds the distinct failures of a run. The next one ends the run.
	maxFailures = 100
	// maxRestarts bounds how often a node is restarted after it has stopped by itself.
	maxRestarts = 3
)

// continuation decides whether a run continues after a failure, and which checks remain valid if it does.
//
// A run continues after an assertion, after the failures that [Options].Continue lists, and after any failure but the
// selected one if there is a selection. The test of a rule also continues after a failure that would mask it.
// Continuing does not change the events before it, so all runs of one seed agree up to where the shorter one ends.
type continuation struct {
	r *Run
	// selection is [Options].Failure, or else the failure that the scenario names by its code.
	selection string
	// passed lists the distinct failures after which the run has continued, and keys their identities.
	passed []Failure
	keys   []failureKey
	// deviations holds the first warning or wrong timer of each code.
	deviations []Failure
	// optional is set once the run has continued after a failure that would end it without options.
	optional bool
	// The following fields hold the ID of the failure that has invalidated a group of checks, or "".
	availability, state, logs, answers, commits, applies string
	restarts                                             [sim.MaxNodes + 1]uint8
	// suspension replaces availability for the checks of progress, which can resume. Deadlines and counts cannot.
	suspension suspension
	// looped marks the nodes that were found in a snapshot loop, even if an earlier failure kept that unreported.
	looped [sim.MaxNodes + 1]bool
	test   ruleTest
	// disproved stays empty unless a failure that the options do not tolerate has masked a rule. The run then fails
	// anyway, so leaving out the possible effects of that failure cannot lead to a pass.
	disproved premises
}

// failureKey tells the distinct failures of one run apart, as a file of known failures does.
type failureKey struct{ property, code, reason, site, libraryBug, codesWas string }

func (c *continuation) keyOf(f *observe.Finding) failureKey {
	bug, _ := c.r.watch.LibraryBug(f)
	reason := signature.Reason(f.Property, f.Fields.Reason)
	codesWas := strings.Join(f.Fields.CodesWas, " ")
	return failureKey{f.Property, f.Code, reason, signature.Site(f.Stack, false), bug, codesWas}
}

// failureID returns "check/code", followed by "#2" and so on if earlier failures have the same check and code.
func failureID(f *observe.Finding, earlier []Failure) string {
	id, n := cmp.Or(f.Property, string(Error)), 1
	if f.Code != "" {
		id += "/" + f.Code
	}
	for i := range earlier {
		if earlier[i].Property == f.Property && earlier[i].Code == f.Code {
			n++
		}
	}
	if n > 1 {
		id = fmt.Sprintf("%s#%d", id, n)
	}
	return id
}

func (c *continuation) init(r *Run) {
	c.r, c.selection = r, cmp.Or(r.opts.Failure, expectedFailure(r.scenario))
}

// expectedFailure returns the ID of the failure that a scenario expects, or "" if it names no code.
func expectedFailure(sc *script.Scenario) string {
	for i := range sc.Expect {
		if v, ok := sc.Expect[i].Want.(script.Violates); ok && v.Code != "" {
			return v.Property + "/" + v.Code
		}
	}
	return ""
}

func (c *continuation) selects(id, property string) bool {
	return c.selection != "" && (c.selection == id || c.selection == property)
}

// tolerates reports whether the options ask to continue after a failure that would otherwise end the run.
func (c *continuation) tolerates(f *observe.Finding) bool {
	if c.selection != "" {
		return !c.selects(failureID(f, c.passed), f.Property)
	}
	listed := c.r.opts.Continue
	if want := c.r.scenario.Violates(); f.Property == want || failure.WasNamed(&f.Fields, want) {
		return false
	}
	// A failure that only resembles a library's bug is still reported, but does not end the test of the application.
	_, evidence := c.r.watch.LibraryBug(f)
	if evidence != "" && slices.Contains(listed, library.All) {
		return true
	}
	return slices.ContainsFunc(listed, func(name string) bool {
		return name == f.Property || name == f.Property+"/"+f.Code || failure.WasNamed(&f.Fields, name)
	})
}

// continues implements [observe.Config].Continues.
func (c *continuation) continues(f *observe.Finding) bool {
	c.r.classifyFinding(f)
	if f.Kind == observe.Faulty || c.r.watch == nil {
		return false
	}
	c.r.citeExpectation(f)
	if ignore := c.r.opts.ignore; ignore != nil && ignore(f) {
		return true
	}
	if f.Warning || f.Origin == failure.FromTimer {
		return c.mayBeEffect(f) || c.deviates(f)
	}
	if !c.passes(f) {
		return false
	}
	c.noteInTest(f)
	if c.disproved != 0 && f.Origin == failure.FromWire { // an effect has effects of its own
		c.disproved |= disproved(f)
	}
	return true
}

// passes reports whether the run continues after a failure, and records it unless it repeats or follows from another.
func (c *continuation) passes(f *observe.Finding) bool {
	if progress.IsSnapshotLoop(f) {
		c.looped[f.Fields.Node] = true
	}
	if earlier := c.invalidatedBy(f); earlier != "" {
		if checksProgress(f.Property) {
			c.suspension.hiding = cmp.Or(c.suspension.hiding, earlier)
		}
		return true
	}
	key := c.keyOf(f)
	if i := slices.Index(c.keys, key); i >= 0 {
		if _, evidence := c.r.watch.LibraryBug(f); evidence != "" && mayStall(f) {
			c.suspendProgress(f, c.passed[i].ID)
		}
		return true
	}
	if c.mayBeEffect(f) {
		c.invalidate(f, c.passed[0].ID)
		return true
	}
	if f.Origin == failure.FromAbort || len(c.passed) == maxFailures || c.selects(failureID(f, c.passed), f.Property) {
		return false
	}
	if f.Origin != failure.FromReport {
		if !c.tolerates(f) {
			if !c.masks(f) {
				return false
			}
			c.disproved |= disproved(f)
		}
		c.optional = true
	}
	one := c.r.newFailure(f, c.passed)
	c.passed, c.keys = append(c.passed, one), append(c.keys, key)
	c.invalidate(f, one.ID)
	if notify := c.r.opts.Continued; notify != nil {
		notify(one)
	}
	c.r.watch.Note("the run continues after %s: %s", f.Property, f.Detail)
	return true
}

// invalidate ends the checks whose premises a failure has disproved. A cluster that has lost a node or broken an
// invariant may be unable to make progress, and a stall would fail most later expectations.
func (c *continuation) invalidate(f *observe.Finding, id string) {
	if f.Origin == failure.FromService {
		c.applies = cmp.Or(c.applies, id)
		return
	}
	if c.masks(f) && wirecheck.BreaksAnswers(f.Property, f.Code) {
		c.answers = cmp.Or(c.answers, id)
		if !wirecheck.BreaksCommits(f.Property, f.Code) {
			return // an early answer leaves the cluster as it is
		}
		c.commits = cmp.Or(c.commits, id)
	}
	if f.Origin == failure.FromState {
		c.state = cmp.Or(c.state, id)
	}
	if f.Origin == failure.FromState || f.Origin == failure.FromWire && wirecheck.BreaksLogs(f.Property, f.Code) {
		c.logs = cmp.Or(c.logs, id)
	}
	if mayStall(f) {
		c.availability = cmp.Or(c.availability, id)
		c.suspendProgress(f, id)
	}
}

// mayStall reports whether a failure may keep the cluster from making progress.
func mayStall(f *observe.Finding) bool {
	return f.Origin != failure.FromReport && f.Origin != failure.FromOutcome || f.Property == script.Progress
}

// checksProgress reports whether a check waits for the cluster to recover, however long it was unavailable before.
func checksProgress(property string) bool {
	return property == script.Progress || property == script.ReplicasAgree
}

// invalidatedBy returns the ID of the earlier failure that has invalidated a finding's check, or "".
func (c *continuation) invalidatedBy(f *observe.Finding) string {
	kind := failure.Lookup(f.Property, f.Code)
	switch {
	case f.Origin == failure.FromReport:
	case c.followsEarlyAnswer(f):
		return c.answers
	case c.applies != "" && needsApplies(f.Property) && !aboutElections(f):
		return c.applies
	case c.commits != "" && (f.Property == script.ReplicasAgree || wirecheck.NeedsCommits(f.Property, f.Code)):
		return c.commits
	case f.Origin == failure.FromWire:
		if wirecheck.NeedsLogs(f.Property, f.Code) {
			return c.logs
		}
	case slices.Contains(availabilityChecks, f.Property), kind != nil && kind.About&failure.Stall != 0:
		if checksProgress(f.Property) {
			return c.suspension.cause()
		}
		return c.availability
	case needsState(f.Property):
		return c.state
	}
	return ""
}

// followsEarlyAnswer reports whether a finding may be the loss of a write that was acknowledged too early.
func (c *continuation) followsEarlyAnswer(f *observe.Finding) bool {
	return c.answers != "" && (f.Property == script.Linearizability || wirecheck.NeedsAnswers(f.Property, f.Code))
}

// needsApplies reports whether a check relies on the state machines or on their answers.
func needsApplies(property string) bool {
	return property == script.Linearizability || property == script.ReplicasAgree ||
		slices.Contains(availabilityChecks, property)
}

// passedLoop reports whether the run has continued after the snapshot loop of a node. Such a loop is expensive to
// simulate, and no further stall would be reported, so the checks do not wait for it to end.
func (c *continuation) passedLoop(id raftdef.NodeID) bool {
	return c.looped[id] && c.suspension.cause() != ""
}

// needsState reports whether a check relies on the checker's model of the nodes, which ends at its first violation.
func needsState(property string) bool {
	return property == script.Promises || property == script.Contradiction ||
		slices.Contains(checker.Properties(), property)
}

// incomplete lists the checks that ended early because of a failure, each as "name: reason".
func (c *continuation) incomplete(checked []string) (lines []string) {
	for _, name := range checked {
		switch {
		case c.applies != "" && needsApplies(name):
			lines = append(lines, name+": after the failure "+c.applies)
		case checksProgress(name):
			if id := c.suspension.gap(); id != "" {
				lines = append(lines, name+": availability after the failure "+id)
			}
		case c.availability != "" && slices.Contains(availabilityChecks, name):
			lines = append(lines, name+": availability after the failure "+c.availability)
		case c.answers != "" && name == script.Linearizability:
			lines = append(lines, name+": after the failure "+c.answers)
		case c.state != "" && needsState(name):
			lines = append(lines, name+": after the failure "+c.state)
		case c.logs != "" && needsState(name):
			lines = append(lines, name+": rules about logs after the failure "+c.logs)
		case c.answers != "" && wirecheck.ChecksLosses(name):
			lines = append(lines, name+": lost entries after the failure "+c.answers)
		}
	}
	return lines
}

// endedBy names the run's checks that a failure ends, wholly or in part, if it is accepted as known.
func (c *continuation) endedBy(f *observe.Finding) (names []string) {
	if f.Warning || f.Origin == failure.FromTimer {
		return nil
	}
	after, caps := continuation{r: c.r, test: c.test}, c.r.watch.Capabilities()
	after.invalidate(f, failureID(f, nil))
	for _, name := range script.Properties() {
		// The list leaves out the scenario's own expectations, so that it is the same for all runs with this failure.
		general := isInvariant(name) || name == script.Promises || name == script.Progress || name == script.Linearizability
		if general && !caps.Check(name).Open() && (f.Origin == failure.FromAbort || after.incomplete([]string{name}) != nil) {
			names = append(names, name)
		}
	}
	return names
}

// exited implements [sim.Hooks].Exited. If the run continues, the node is restarted, as a supervisor would do.
func (c *continuation) exited(f *sim.Failure) bool {
	r := c.r
	found := r.findingOf(f)
	found.Origin = failure.FromExit
	if r.watch.Finding() != nil || !r.watch.Judges(found.Property) || !c.continues(&found) {
		return false
	}
	c.restart(f.Node)
	return true
}

func (c *continuation) restart(id raftdef.NodeID) {
	if c.restarts[id] == maxRestarts {
		return
	}
	c.restarts[id]++
	w := c.r.play.World
	boots := w.Boots(id)
	w.At(w.Now()+c.r.scenario.Cluster.ElectionTimeout.Max, func() {
		if w.Boots(id) == boots {
			w.Revive(id)
		}
	})
}
