package assess

import (
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/probe"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/cmdline"
	"raftsim/scenarios/subject"
)

// This file adds a gap for each case, rule, activity and stage that has not been tested in full.

// testGap returns the gap of a row's test, and reports whether it has one.
func (r *Row) testGap() (triage.Gap, bool) {
	if r.Case == nil {
		return triage.Gap{}, false
	}
	line := r.Line()
	g := triage.NewGap(triage.TestGap, line.Title, line.Text, line.Remedy)
	g.Scenario, g.Brief.What = r.Name, r.title()
	if line.State == obligation.NotApplicable {
		g.State, g.HiddenBy = line.State, triage.RuledOut.If(!r.ruleIsWaived())
	}
	return g, line.Label() == g.State.String() || r.limited && line.State == obligation.Shown
}

// lacksSnapshots reports whether the subject is declared to take no snapshots.
func (r *Runner) lacksSnapshots() bool { return !r.subject().Survives(subject.FaultSnapshot) }

// excludes reports whether the subject is declared not to have what a row tests.
func (r *Runner) excludes(row *Row) bool {
	caps := r.subject().Capabilities()
	if row.IsActivity() && row.Line().Outcome == rule.NotCheckable {
		return true // Omissions has the operations that the user can add
	}
	return row.IsRule() && caps.Unfinished(row.Case.Rule).Open() ||
		row.topic() == snapshotTopic && r.lacksSnapshots()
}

// AwaitsReplication reports whether a remedy asks for a client, although the subject cannot replicate a write yet.
func (a *Assessment) AwaitsReplication(remedy string) bool {
	return remedy == capability.AddClient && slices.Contains(a.Unimplemented, capability.PartReplication)
}

// addAbsentTests adds the tests that have not taken place at all. If no rule of a test's topic has taken place either,
// the short result names the topic instead.
func (r *Runner) addAbsentTests(l *gapList) {
	caps := r.subject().Capabilities()
	for _, row := range r.Rows {
		g, open := row.testGap()
		if !open || row.tookPlace() {
			continue
		}
		topic := row.topic()
		testsTopic := func(other *Row) bool { return other.topic() == topic && other.tookPlace() }
		if topic != "" && !slices.ContainsFunc(r.Rules(), testsTopic) && row.Line().absent {
			g.Brief.What = topic
		}
		covered := l.shows(topic)
		switch {
		case row.Skipped == TooLittleEffort:
			const what = "random faults, faults at each step of an operation, and the other long tests"
			g.Brief = triage.Brief{What: what, Remedy: "use --effort normal"}
		case g.Remedy == "":
			if row.IsRule() && row.NeedsMoreSeeds() || row.Case.Basic() {
				g.Brief.Command = moreSeeds(row.File.Path)
			}
		case r.AwaitsReplication(g.Remedy):
			covered = true
			g.Remedy = ""
			g.Brief.Remedy = ""
		case g.Remedy == caps.Need(capability.Reads).Remedy:
			covered = covered || l.shows(readTopic)
		case g.Remedy == probe.SnapshotRemedy(caps) && g.Brief.What == snapshotTopic:
			g.Brief.Why = "none was sent"
		}
		l.add(g, triage.RuledOut.If(r.Default && r.excludes(row)), triage.InLargerGap.If(covered))
	}
}

func moreSeeds(path string) cmdline.Command {
	return cmdline.Command{Verb: "run", Scenario: path, Seeds: cmdline.FirstSeeds(20)}
}

// addPartialTests adds the tests that have taken place in part. Those that the user has named keep their whole reason.
func (r *Runner) addPartialTests(l *gapList) {
	larger := *l
	for _, row := range r.Rows {
		g, open := row.testGap()
		if !open || !row.tookPlace() {
			continue
		}
		g.Brief = triage.Brief{What: "a part of " + row.title(), Remedy: g.Remedy, Part: row.missingPart()}
		switch {
		case row.Named:
			g.Brief.Why = g.Reason
		case row.limited:
			g.Brief.Why, g.Brief.Remedy = "the runs reached their limit of system calls", r.moreEffort()
		case g.Remedy != "":
			g.HiddenBy = triage.RuledOut.If(g.Remedy == probe.SnapshotRemedy(r.subject().Capabilities()) && r.lacksSnapshots())
		case !row.IsRule() || !row.NeedsMoreSeeds():
		case row.stage != nil:
			g.Brief.Command = moreSeeds(row.File.Path)
		default:
			g.Brief.Command = moreSeeds(cases.RuleGroup)
		}
		l.add(g, triage.InLargerGap.If(larger.advises(g.Remedy)))
	}
}

func (r *Row) missingPart() string {
	if missing := r.Evidence.Missing(); len(missing) > 0 {
		return "no " + strings.ReplaceAll(missing[0].What, "(s)", "s")
	}
	return ""
}
