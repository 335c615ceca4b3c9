package assess

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/scenarios/subject"
)

// This file selects the gaps of a pass that matter to the user, and orders them. The rows have all the others.

// Gap is something that the runs have not tested.
type Gap struct {
	What []string
	// Why may be empty. Remedy is a change that closes the gap, and Command a command that may.
	Why, Remedy string
	Command     cmdline.Command
	// Part names the first situation that a rule lacks. It is empty if the gap is about several tests.
	Part string
}

type gapList []Gap

// add merges a gap into an earlier one that the same step closes.
func (l *gapList) add(what string, g Gap) {
	for i := range *l {
		own := &(*l)[i]
		if own.Remedy == g.Remedy && own.Command == g.Command && own.Why == g.Why {
			own.What, own.Part = lists.AppendNew(own.What, what), ""
			return
		}
	}
	g.What = []string{what}
	*l = append(*l, g)
}

func (l gapList) has(what string) bool {
	return slices.ContainsFunc(l, func(g Gap) bool { return slices.Contains(g.What, what) })
}

// advises reports whether an earlier, larger gap has a remedy already.
func (l gapList) advises(remedy string) bool {
	return remedy != "" && slices.ContainsFunc(l, func(g Gap) bool { return g.Remedy == remedy })
}

// Gaps lists what the runs have not tested, the largest gap first. It leaves out what cannot exist for the subject, and
// the single situations of a rule that no seed or setting can bring about.
func (r *Runner) Gaps() []Gap {
	var l gapList
	if gap := r.UncheckedReads(); gap != nil && r.Default {
		l.add(readTopic, Gap{Why: "a stale read or a lost write can go unnoticed", Remedy: gap.Remedy})
	}
	caps := r.subject().Capabilities()
	for _, part := range r.Unimplemented {
		if r.Default && slices.Contains(caps.Uncallable, part) {
			l.add(TopicOf(string(part)), Gap{Why: "the interface differs from the lab's"})
		} else if r.Default {
			l.add(TopicOf(string(part)), Gap{Why: "not implemented yet"})
		}
	}
	for _, row := range r.Rows {
		r.addAbsentTest(&l, row)
	}
	r.addSkippedStages(&l)
	r.addScenarioGaps(&l)
	l.addMissingChecks(r.Account(), !r.OnlyCases())
	l.addWeakenedChecks(r.Account())
	if !slices.ContainsFunc(r.Rows, (*Row).mayHaveClients) {
		l.add("client reads and writes", Gap{Remedy: "add clients: {count: 2, rate: 20/s}"})
	}
	r.addOmissions(&l)
	for _, row := range r.Rows {
		r.addPartialTest(&l, row)
	}
	if locks := r.lockSites(); locks != nil && locks.Stalled < locks.Found && r.Effort != Thorough {
		what := fmt.Sprintf("thread races at %d of the %d places that take a lock", locks.Found-locks.Stalled, locks.Found)
		l.add(what, Gap{Remedy: "add --effort thorough"})
	}
	return l
}

func (r *Row) mayHaveClients() bool {
	return r.Case != nil || r.File.Source == nil || r.File.Scenario.Clients.Count > 0 ||
		slices.Contains(r.Account.Checked(), script.Linearizability)
}

// excludes reports whether the subject is declared not to have what a row tests.
func (r *Runner) excludes(row *Row) bool {
	caps := r.subject().Capabilities()
	if row.IsActivity() && row.Line().Outcome == rule.NotCheckable {
		return true // Omissions has the operations that the user can add
	}
	return row.IsRule() && caps.Unfinished(row.Case.Rule).Open() ||
		row.topic() == snapshotTopic && !r.subject().Survives(subject.FaultSnapshot)
}

// addAbsentTest adds a test that has not taken place at all, or its topic if no other test of that has.
func (r *Runner) addAbsentTest(l *gapList, row *Row) {
	if row.Case == nil || row.Runs == 0 || row.tookPlace() || row.Line().State != obligation.NotShown ||
		r.Default && r.excludes(row) || l.has(row.topic()) || row.Named && r.Decide().Outcome != obligation.Pass {
		return
	}
	line, what := row.Line(), row.topic()
	if what == "" || slices.ContainsFunc(r.Rules(), func(x *Row) bool { return x.topic() == what && x.tookPlace() }) {
		what = row.title()
	}
	g := Gap{Why: line.Text, Remedy: line.Remedy}
	switch caps := r.subject().Capabilities(); {
	case g.Remedy == "":
	case g.Remedy == caps.Need(capability.Reads).Remedy && l.has(readTopic):
		return
	case g.Remedy == probe.SnapshotRemedy(caps) && what == snapshotTopic:
		g.Why = "none was sent"
	}
	if g.Remedy == "" && (row.IsRule() && row.NeedsMoreSeeds() || row.Case.Basic()) {
		g.Command = moreSeeds(row.File.Path)
	}
	l.add(what, g)
}

func moreSeeds(path string) cmdline.Command {
	return cmdline.Command{Verb: "run", Scenario: path, Seeds: cmdline.FirstSeeds(20)}
}

func (r *Runner) addSkippedStages(l *gapList) {
	if slices.ContainsFunc(r.Rows, func(row *Row) bool { return row.Skipped == TooLittleEffort }) {
		const what = "random faults, faults at each step of an operation, and the other long tests"
		l.add(what, Gap{Remedy: "use --effort normal"})
	}
}

// addScenarioGaps adds the parts of the user's scenarios that had no effect.
func (r *Runner) addScenarioGaps(l *gapList) {
	for _, row := range r.Rows {
		if row.Case != nil {
			continue
		}
		prefix := ""
		if len(r.Rows) > 1 {
			prefix = row.Name + ", "
		}
		l.addUnexercised(prefix, &row.Account)
		for _, state := range row.States {
			if state.Excuse != "" {
				l.add(prefix+"the state "+state.State, Gap{Why: "no run reached it"})
			}
		}
	}
}

// GapsOfCampaign is like [Runner.Gaps], for the runs of a fuzz campaign.
func GapsOfCampaign(all *triage.Account) []Gap {
	var l gapList
	l.addUnexercised("", all)
	l.addMissingChecks(all, !all.Generated)
	l.addWeakenedChecks(all)
	return l
}

func (l *gapList) addUnexercised(prefix string, a *triage.Account) {
	for _, u := range a.Unexercised(nil) {
		if u.Missed < a.Passed {
			u.Title += fmt.Sprintf(" in %d of %d runs", u.Missed, a.Passed)
		}
		l.add(prefix+u.Title, Gap{Why: u.Reason, Remedy: u.Remedy})
	}
}

// addMissingChecks adds the main checks that no run could make, and the expectations of written scenarios.
func (l *gapList) addMissingChecks(all *triage.Account, written bool) {
	checked := all.Checked()
	for _, c := range all.Counts {
		if c.Kind == obligation.Effect && c.Name == verdict.StateChanges && c.Shown == 0 && !l.advises(c.Remedy) {
			l.add(c.Name, Gap{Why: c.Reason, Remedy: c.Remedy})
		}
		if c.Check == "state-machine-safety" && slices.Contains(checked, "log-matching") {
			continue // messages never show the applied entries, so no setting of a server closes this gap
		}
		major := slices.Contains(figure3, c.Check) || c.Check == script.Linearizability && !l.has(readTopic)
		asked := c.Kind == obligation.Expectation && written
		if (major || asked) && c.Missed > 0 && !slices.Contains(checked, c.Check) &&
			!(c.Check == script.Linearizability && l.advises(c.Remedy)) {
			l.add(cmp.Or(c.Check, c.Name), Gap{Why: c.Reason, Remedy: c.Remedy})
		}
	}
}

// addWeakenedChecks adds the exemptions that can hide a bug in every run: the guesses about the subject, and its
// waivers. It adds some others if most runs have had them.
func (l *gapList) addWeakenedChecks(all *triage.Account) {
	for _, caveat := range failure.Caveats() {
		i := slices.IndexFunc(all.Counts, func(c obligation.Count) bool {
			return c.Kind == obligation.Exemption && c.Name == caveat.Name
		})
		if i < 0 {
			continue
		}
		runs := all.Counts[i].Runs()
		if slices.Contains(failure.Exemptions(), caveat) || slices.Contains(lastingLimits, caveat.Name) ||
			slices.Contains(commonLimits, caveat.Name) && 2*runs > all.Runs {
			l.add(fmt.Sprintf("%d of %s %s (%s)", runs, countRuns(all.Runs), caveat.Effect, caveat.Name), Gap{
				Command: cmdline.Command{Verb: "docs", Scenario: caveat.Name},
			})
		}
	}
}

var (
	lastingLimits = []string{
		"waived", "stale-reads", "writes-only-accepted", "several-groups", "unstable-snapshots", "unordered-snapshots",
		"no-model", "clock-limited",
	}
	commonLimits = []string{"no-quorum", "data-lost", "fault-in-effect", "tight-timeouts", "leader-guessed"}
)

func (r *Runner) addOmissions(l *gapList) {
	if !r.Default {
		return
	}
	for _, o := range r.Omissions() {
		for _, what := range o.What {
			if !slices.Contains(o.minor, what) {
				l.add(what, Gap{Remedy: o.Remedy})
			}
		}
	}
}

// addPartialTest adds a rule that lacks a situation which a setting or another seed can bring about. A test that the
// user has named is added in any case.
func (r *Runner) addPartialTest(l *gapList, row *Row) {
	if row.Case == nil || !row.tookPlace() {
		return
	}
	switch line := row.Line(); {
	case !line.Incomplete() || line.warned || line.State != obligation.NotShown || l.advises(line.Remedy):
	case row.Named:
		l.add("a part of "+row.title(), Gap{Why: line.Text, Remedy: line.Remedy})
	case line.Remedy != "":
		if line.Remedy != probe.SnapshotRemedy(r.subject().Capabilities()) || r.subject().Survives(subject.FaultSnapshot) {
			l.add("a part of "+row.title(), Gap{Remedy: line.Remedy, Part: row.missingPart()})
		}
	case row.IsRule() && row.NeedsMoreSeeds():
		path := cases.RuleGroup
		if row.stage != nil {
			path = row.File.Path
		}
		l.add("a part of "+row.title(), Gap{Command: moreSeeds(path), Part: row.missingPart()})
	}
}

func (r *Row) missingPart() string {
	if missing := r.Evidence.Missing(); len(missing) > 0 {
		return "no " + strings.ReplaceAll(missing[0].What, "(s)", "s")
	}
	return ""
}
