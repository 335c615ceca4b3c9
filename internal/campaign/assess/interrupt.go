package assess

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file runs the sweep of interrupted activities, and sums it up in a line for each activity.

// The numbers of trials with a fault, for all activities together. A run of a program costs as much as a hundred
// runs of a core that raftsim steps.
var (
	programTrials = amount{quick: 40, normal: 175, thorough: 1500}
	// Without membership changes and transfers, a default run does not spend their share on the other activities.
	fixedClusterTrials = amount{normal: 116, thorough: 1000}
	coreTrials         = amount{quick: 40, normal: 5000, thorough: 20_000}
	// In a default run, walks and generated runs make better use of the time of the later trials.
	stagedCoreTrials = amount{normal: 2000, thorough: 20_000}
)

const (
	// firstBacklog and longBacklog exceed the usual limits of a message: 64 or 100 entries, and 1,000 or 1,024.
	firstBacklog, longBacklog = 130, 1100
	// minBacklog is beyond a lowered snapshot threshold. maxBacklog is the most that every activity can afford.
	minBacklog, maxBacklog = 20, firstBacklog
)

// ActivityRecord is what the sweep has tried of one activity.
type ActivityRecord struct {
	// Steps lists the steps that the activity has shown, and Tried those at which a fault was tested.
	Steps []string `json:"steps"`
	Tried []string `json:"tried"`
	// Possible counts the combinations of step, fault and load, and Tested those whose probes have all run.
	Possible int `json:"possible"`
	Tested   int `json:"tested"`
	// Backlog is the largest with which a fault was tested.
	Backlog int `json:"backlog"`
	// Incomplete counts the runs in which the fault or a probe was left out. Reason is that of the first.
	Incomplete int    `json:"incomplete"`
	Reason     string `json:"reason,omitempty"`

	// recordings holds the runs without a fault, and trials the other ones that count.
	recordings []recording
	trials     []interruption.Trial
	// stalled lists the lock sites of those trials.
	stalled []string
	// unfinished is the first run whose request could not be completed after its fault, or nil.
	unfinished *recording
	// possible holds the trials that the recordings allow.
	possible map[interruption.Trial]bool
}

type recording struct {
	*interruption.Report
	seed uint64
	// halted is set if a node has halted in the run. The cluster is then not healthy, so an unfinished request
	// does not implicate its handler.
	halted bool
}

// IsActivity reports whether the row stands for all trials of an activity.
func (r *Row) IsActivity() bool {
	return r.Case != nil && r.Case.Trial != nil && *r.Case.Trial == interruption.Trial{Activity: r.Case.Trial.Activity}
}

func (a *ActivityRecord) add(run *scenarios.Result) {
	one := recording{Report: run.Interruption, seed: run.Seed, halted: run.Property == script.NoPanic}
	switch report := one.Report; {
	case report == nil:
	case report.Fault == "":
		a.recordings = append(a.recordings, one)
		if report.Backlog > 0 && report.Reason != "" { // the trials with this backlog cannot even be planned
			a.noteIncomplete(fmt.Sprintf("with a backlog of %d, %s", report.Backlog, report.Reason))
		}
	case report.Unfinished:
		if !one.halted {
			a.unfinished = cmp.Or(a.unfinished, &one)
		}
		a.noteIncomplete(report.Reason)
	case report.Tested:
		a.Tried, a.trials = lists.AppendNew(a.Tried, report.Step), lists.AppendNew(a.trials, report.Trial)
		a.Tested, a.Backlog = len(a.trials), max(a.Backlog, report.Backlog)
		a.stalled = lists.AppendNew(a.stalled, report.StalledAt)
		a.noteIncomplete(report.Skipped)
	case report.Then == "": // a second activity is planned without knowing that there will be a second leader
		a.noteIncomplete(report.Reason)
	}
}

func (a *ActivityRecord) noteIncomplete(reason string) {
	if reason != "" {
		a.Incomplete++
		a.Reason = cmp.Or(a.Reason, reason)
	}
}

// offer records trials that could be run.
func (a *ActivityRecord) offer(trials ...interruption.Trial) {
	if a.possible == nil {
		a.possible = map[interruption.Trial]bool{}
	}
	for _, t := range trials {
		a.Steps, a.possible[t] = lists.AppendNew(a.Steps, t.Step), true
	}
	a.Possible = len(a.possible)
}

// recorded returns the recording of a completed activity with a seed and a backlog, or nil.
func (a *ActivityRecord) recorded(seed uint64, backlog int) *interruption.Report {
	for _, r := range a.recordings {
		if r.seed == seed && r.Backlog == backlog && len(r.Steps) > 0 {
			return r.Report
		}
	}
	return nil
}

// activityOutcome returns the outcome of an activity in which nothing has failed.
func (r *Row) activityOutcome() (outcome standing, text string) {
	a := &r.activity
	switch {
	case len(a.recordings) > 0 && a.recordings[0].Unsupported:
		return isNotCheckable, a.recordings[0].Reason
	case a.Tested == 0 && r.Missed != nil:
		return isNotTested, r.Missed.Reason
	case a.Tested == 0:
		return isNotRun, cmp.Or(r.Skipped, "no run was left at this effort; add --effort thorough").String()
	}
	text = fmt.Sprintf("%d of %s tried, with %d of %d possible faults",
		len(a.Tried), count(uint64(len(a.Steps)), "step"), a.Tested, a.Possible)
	if a.Backlog > 0 {
		text += fmt.Sprintf("; up to %d writes pending", a.Backlog)
	}
	if r.limited {
		text += "; reached the limit of system calls"
	}
	if r.cutShort() {
		text += "; " + r.whyCutShort()
	}
	if a.Incomplete > 0 {
		text += fmt.Sprintf("; in %s, %s", countRuns(uint64(a.Incomplete)), a.Reason)
	}
	if a.Incomplete > 0 || r.cutShort() {
		return isPartly, text
	}
	return isPassed, text
}

// unfinishedRequest describes an operator's request that the subject offers, and that a healthy cluster has not
// completed, or returns "". Either the request or the code is wrong.
func (r *Row) unfinishedRequest() string {
	if !r.IsActivity() {
		return ""
	}
	const advice = "; check the request and its handler"
	a, name := &r.activity, r.Case.Trial.Activity
	// A request that completes in an idle cluster must complete under load too, with some seed.
	stuck := slices.IndexFunc(a.recordings, func(one recording) bool {
		return !one.halted && !slices.ContainsFunc(a.recordings, func(other recording) bool {
			return other.Backlog == one.Backlog && !other.Unfinished
		})
	})
	circumstances := "without any fault"
	if stuck >= 0 && a.recordings[stuck].Backlog > 0 {
		circumstances += fmt.Sprintf(" and with a backlog of %d writes", a.recordings[stuck].Backlog)
	}
	switch {
	case a.unfinished != nil:
		return fmt.Sprintf("the %s could not be completed after the fault of %s --seed %d, even when asked again%s",
			name, a.unfinished.Path(), a.unfinished.seed, advice)
	case stuck < 0:
	case name == interruption.Transfer:
		return "the leader was asked to hand over " + circumstances + ", and never did" + advice
	case interruption.Named(name).ChangesMembers:
		return "the leader was asked for a " + name + " " + circumstances + ", and never completed it" + advice
	}
	return ""
}

// interruptActivities runs the trials of the activities that have been recorded. Names with different modifiers, such
// as two shapes of one activity, record different steps, so each set of modifiers has its own sweep.
func (r *Runner) interruptActivities(ctx context.Context) {
	rest := slices.DeleteFunc(r.rowsOf(r.stage), func(row *Row) bool { return !row.IsActivity() })
	for len(rest) > 0 {
		s := activitySweep{Runner: r}
		var seeds []uint64
		for _, row := range rest {
			if row.name.SameModifiers(rest[0].name) {
				s.rows = append(s.rows, row)
				for _, recorded := range row.activity.recordings {
					seeds = lists.AppendNew(seeds, recorded.seed)
				}
			}
		}
		for _, s.seed = range seeds {
			s.run(ctx)
		}
		rest = slices.DeleteFunc(rest, func(row *Row) bool { return slices.Contains(s.rows, row) })
	}
}

// stepped reports whether the subject is a core that raftsim steps.
func (r *Runner) stepped() bool {
	return r.subject().Capabilities().HasAny(capability.StateMachine | capability.Internals)
}

// activitySweep is the sweep with one seed. A trial repeats its recording up to the fault, so its step recurs.
type activitySweep struct {
	*Runner
	rows []*Row
	seed uint64
}

func (s *activitySweep) run(ctx context.Context) {
	backlog := s.findBacklog(ctx)
	var loaded []interruption.Trial
	var second []string
	operated := false
	for _, row := range s.rows {
		name := row.Case.Trial.Activity
		if row.activity.recorded(s.seed, 0) == nil {
			continue
		}
		if name != interruption.Formation && row.activity.recorded(s.seed, backlog) == nil {
			loaded = append(loaded, interruption.Trial{Activity: name, Backlog: backlog})
		}
		operated = operated || interruption.Named(name).Requested
		if interruption.Named(name).Requested && s.Effort == Thorough {
			second = append(second, name)
		}
	}
	s.try(ctx, loaded...)

	var recordings []*interruption.Report
	for _, row := range s.rows {
		for _, writes := range []int{0, backlog} {
			if recorded := row.activity.recorded(s.seed, writes); recorded != nil {
				recordings = append(recordings, recorded)
				row.activity.offer(interruption.Cross(recorded)...)
			}
		}
	}
	limit := programTrials
	switch {
	case s.stepped() && s.stage != nil:
		limit = stagedCoreTrials
	case s.stepped():
		limit = coreTrials
	case s.stage != nil && s.costly() && !operated:
		limit = fixedClusterTrials
	}
	trials := s.planTrials(recordings, second, int(limit.at(s.Effort)))
	for _, t := range trials {
		s.rowOf(t.Activity).activity.offer(t)
	}
	s.tryNewFirst(ctx, trials)
	s.tryRemainingLocks(ctx)
	s.tryLongCatchUp(ctx)
}

// tryLongCatchUp exceeds a batch that the first backlog has not. It comes last, because it can cost as much as all
// other trials together.
func (s *activitySweep) tryLongCatchUp(ctx context.Context) {
	row := s.rowOf(interruption.CatchUp)
	if row == nil {
		return
	}
	if recorded := row.activity.recorded(s.seed, firstBacklog); recorded != nil && recorded.Batch == 0 {
		s.try(ctx, interruption.Trial{Activity: interruption.CatchUp, Backlog: longBacklog})
	}
}

// findBacklog returns a backlog just beyond one batch of a catch-up, if every activity can afford that.
func (s *activitySweep) findBacklog(ctx context.Context) int {
	row := s.rowOf(interruption.CatchUp)
	if row == nil { // its result was not asked for
		catchUp := interruption.Trial{Activity: interruption.CatchUp, Backlog: firstBacklog}
		file := s.load(s.rows[0].name.WithSource(catchUp.Path()))
		if !s.proceeds(ctx) {
			return minBacklog
		}
		return beyondBatch(s.execute(ctx, place{rank: s.rank}, file, s.seed).Interruption)
	}
	if row.activity.recorded(s.seed, 0) == nil {
		return minBacklog
	}
	s.try(ctx, interruption.Trial{Activity: interruption.CatchUp, Backlog: firstBacklog})
	return beyondBatch(row.activity.recorded(s.seed, firstBacklog))
}

// beyondBatch returns the backlog for all activities. The report of the catch-up may be nil.
func beyondBatch(catchUp *interruption.Report) int {
	if catchUp == nil || catchUp.Batch >= maxBacklog {
		return minBacklog
	}
	return max(catchUp.Batch+2, minBacklog)
}

func (s *activitySweep) rowOf(activity string) *Row {
	if i := slices.IndexFunc(s.rows, func(row *Row) bool { return row.Case.Trial.Activity == activity }); i >= 0 {
		return s.rows[i]
	}
	return nil
}

// try runs some trials, each in the row of its activity.
func (s *activitySweep) try(ctx context.Context, trials ...interruption.Trial) {
	var all []work
	for _, t := range trials {
		row := s.rowOf(t.Activity)
		all = append(all, row.with(s.load(row.name.WithSource(t.Path())), s.seed))
	}
	s.sweep(ctx, all...)
}
