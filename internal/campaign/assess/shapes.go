package assess

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/progress"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file runs the pairs of test and shape, and sums them up in one line.

// The numbers of interruptions with an odd node, for all pairs together.
var (
	shapedProgramTrials = amount{normal: 8, thorough: 60}
	shapedCoreTrials    = amount{normal: 1000, thorough: 5000}
)

// shapeRecord is what the runs have shown of the pairs.
type shapeRecord struct {
	pairs []*pairRecord
	// unsupported lists the shapes that the subject cannot have, by their gap.
	unsupported []shapeGap
	// faults counts the interruptions whose probes have all run.
	faults int
}

type shapeGap struct {
	capability.Gap
	names []string
}

// pairRecord is one run of [shape.Pairs], which covers a pair for each name of its shape.
type pairRecord struct {
	shape.Pair
	file scenarios.File
	// shown lists the names that have had an effect in a run whose test took place. reason explains any other.
	shown  []string
	reason string
	// moot is set if the subject cannot run the test in any shape. The test's own line says why.
	moot bool
	// runsPlain is set if the test has taken place with equal nodes, so that it cannot be moot.
	runsPlain bool
	// steps is the report of the latest run of an activity, or nil.
	steps *interruption.Report
}

// IsShapes reports whether the row stands for all pairs of test and shape.
func (r *Row) IsShapes() bool { return r.Case != nil && r.Case.AllShapes() }

func (s *shapeRecord) exclude(name string, gap capability.Gap) {
	i := slices.IndexFunc(s.unsupported, func(g shapeGap) bool { return g.Gap == gap })
	if i < 0 {
		i, s.unsupported = len(s.unsupported), append(s.unsupported, shapeGap{Gap: gap})
	}
	s.unsupported[i].names = lists.AppendNew(s.unsupported[i].names, name)
}

func (s *shapeRecord) add(run *scenarios.Result) {
	trial := run.Interruption
	if i := slices.IndexFunc(s.pairs, func(p *pairRecord) bool { return p.file.Path == run.File }); i >= 0 {
		s.pairs[i].add(run)
	} else if trial != nil && trial.Fault != "" && trial.Tested && !wasHurried(run) {
		s.faults++
	}
}

// wasHurried reports whether the odd node of a run has stopped being slow before the end of its test.
func wasHurried(run *scenarios.Result) bool {
	return run.Obligations.Find(obligation.Exemption, string(progress.SlowNode)) != nil
}

// missingWithShape returns the reason why a situation that only the run's shape allows has not arisen, or "".
func missingWithShape(run *scenarios.Result) string {
	for i := range run.Rules {
		for _, missing := range run.Rules[i].Missing() {
			if missing.NeedsShape {
				return cmp.Or(missing.Reason, "the situation of this shape did not arise")
			}
		}
	}
	return ""
}

func (p *pairRecord) add(run *scenarios.Result) {
	p.steps = run.Interruption
	switch missed := MissedTest(run); {
	case run.Verdict != scenarios.Pass:
		p.steps = nil
	case p.steps != nil && p.steps.Unsupported, len(run.Rules) > 0 && !run.Rules[0].Checkable && !p.runsPlain:
		p.moot = true
	// Two nodes elect no successor, as their cases expect. They show that neither goes on alone, and that they recover.
	case missed != nil && (p.Nodes != 2 || p.steps != nil || run.Excused() != ""):
		p.reason = missed.Reason
	case wasHurried(run):
		p.reason = "a deadline was missed until the odd node got its full speed"
	case missingWithShape(run) != "":
		p.reason = missingWithShape(run)
	default:
		for _, name := range p.Names() {
			i := slices.IndexFunc(run.Obligations, func(o obligation.Obligation) bool { return o.Key == verdict.TraitKey(name) })
			if i >= 0 && run.Obligations[i].State != obligation.Shown {
				p.reason = run.Obligations[i].Reason
			} else {
				p.shown = lists.AppendNew(p.shown, name)
			}
		}
	}
}

// open reports whether a pair of the run has yet to be shown.
func (p *pairRecord) open() bool { return !p.moot && len(p.shown) < len(p.Names()) }

// shapesOutcome returns the outcome of the pairs if nothing has failed.
func (r *Row) shapesOutcome() (outcome standing, text string) {
	s, shown, total, moot := &r.shapes, 0, 0, 0
	for _, p := range s.pairs {
		if p.moot {
			moot += len(p.Names())
		} else {
			shown, total = shown+len(p.shown), total+len(p.Names())
		}
	}
	outcome, text = isPassed, fmt.Sprintf("%d of %d pairs of test and shape", shown, total)
	if s.faults > 0 {
		text += ", and " + count(uint64(s.faults), "interruption")
	}
	if i := slices.IndexFunc(s.pairs, (*pairRecord).open); i >= 0 {
		text += fmt.Sprintf("; %s: %s", s.pairs[i].file.Path, cmp.Or(s.pairs[i].reason, "it did not run"))
	}
	if moot > 0 {
		text += fmt.Sprintf("; without %s whose test the subject cannot run", count(uint64(moot), "pair"))
	}
	if shown < total || total == 0 || r.cutShort() {
		outcome = isPartly
		outcome.absent = shown == 0
	}
	for _, g := range s.unsupported {
		text += fmt.Sprintf("; without %s, because %s", strings.Join(g.names, " and "), g.Reason)
		if g.Remedy != "" {
			text += " (" + g.Remedy + ")"
		}
	}
	return outcome, text
}

// crossShapes runs the pairs for which a row stands.
func (r *Runner) crossShapes(ctx context.Context, row *Row) {
	s := shapeSweep{Runner: r, row: row}
	s.planPairs(ctx)
	for seed := range row.Seeds.All() {
		if !s.continues(ctx) {
			break
		}
		s.runPairs(ctx, seed, func(p *pairRecord) bool { return !p.moot })
		s.interruptPairs(ctx, seed)
		s.runPairs(ctx, seed+retryOffset, func(p *pairRecord) bool { return p.open() && p.reason != "" })
	}
}

// retryOffset gives a pair that has not taken place a seed that no other run of the command has.
const retryOffset = 1000

type shapeSweep struct {
	*Runner
	row *Row
}

func (s *shapeSweep) continues(ctx context.Context) bool { return !s.row.limited && s.proceeds(ctx) }

// shaped returns a test in a shape, with the modifiers of the row's name.
func (s *shapeSweep) shaped(test string, form shape.Shape) scenarios.File {
	name := s.row.name.WithSource(test)
	name.Shape = form
	return s.load(name)
}

func (s *shapeSweep) planPairs(ctx context.Context) {
	record, supported := &s.row.shapes, shape.All
	for _, row := range shape.Table() {
		if gap := cases.TraitGap(s.subject(), s.row.name.Faults, row.Trait); gap.Open() {
			supported &^= row.Trait
			record.exclude(row.Name, gap)
		}
	}
	sizes := map[int]capability.Gap{2: s.twoNodesGap(ctx), 4: cases.SizeGap(s.subject(), 4)}
	writes := s.subject().Capabilities().Has(capability.Writes)
	for _, p := range shape.Pairs(supported) {
		if gap := sizes[p.Nodes]; gap.Open() {
			record.exclude(p.Names()[0], gap)
			continue
		}
		if t := cases.At(p.Test).Trial; t != nil && t.Activity != interruption.Formation && writes {
			p.Test = interruption.Trial{Activity: t.Activity, Backlog: minBacklog}.Path()
		}
		plain := s.index[s.row.name.WithSource(p.Test).String()]
		runsPlain := plain != nil && plain.Evidence.Total() > 0
		record.pairs = append(record.pairs, &pairRecord{Pair: p, file: s.shaped(p.Test, p.Shape), runsPlain: runsPlain})
	}
}

// twoNodesGap tests whether a program accepts a cluster of two. One that refuses it looks like one that fails.
func (s *shapeSweep) twoNodesGap(ctx context.Context) capability.Gap {
	gap := cases.SizeGap(s.subject(), 2)
	if gap.Open() || !s.costly() {
		return gap
	}
	file := s.shaped(cases.Group+"/"+cases.FaultFree, shape.Shape{Nodes: 2})
	if !s.continues(ctx) {
		return gap
	}
	run := s.execute(ctx, place{rank: s.rank}, file, 1)
	refused := run.Verdict == scenarios.Error || run.Property == "no-panic" || run.Property == script.Progress
	if refused && run.Ops == run.OpsUnknown {
		return capability.Gap{Reason: "two nodes served no request", Remedy: "if they should, replay " + file.Path}
	}
	return gap
}

func (s *shapeSweep) runPairs(ctx context.Context, seed uint64, selected func(*pairRecord) bool) {
	var files []scenarios.File
	for _, p := range s.row.shapes.pairs {
		if selected(p) {
			files = append(files, p.file)
		}
	}
	s.try(ctx, seed, files)
}

// interruptPairs repeats the activities with a fault at one of their steps. The pairs take turns, from one that the
// seed selects.
func (s *shapeSweep) interruptPairs(ctx context.Context, seed uint64) {
	limit := shapedProgramTrials.at(s.Effort)
	if s.stepped() {
		limit = shapedCoreTrials.at(s.Effort)
	}
	recorded := slices.DeleteFunc(slices.Clone(s.row.shapes.pairs), func(p *pairRecord) bool {
		return p.steps == nil || len(p.steps.Steps) == 0 || p.Traits == 0 || p.Traits.Has(shape.OneWay)
	})
	shares := make([]int, len(recorded))
	for turn := uint64(0); turn < limit && len(recorded) > 0; turn++ {
		shares[((seed-1)*limit+turn)%uint64(len(recorded))]++
	}
	var files []scenarios.File
	for i, p := range recorded {
		for _, t := range interruption.Plan([]*interruption.Report{messageSteps(p.steps)}, nil, seed, shares[i]) {
			files = append(files, s.shaped(t.Path(), p.Shape))
		}
	}
	s.try(ctx, seed, files)
}

// messageSteps leaves out the file operations and locks of a recording, whose handling no shape changes.
func messageSteps(recorded *interruption.Report) *interruption.Report {
	steps := slices.DeleteFunc(slices.Clone(recorded.Steps), func(s interruption.Step) bool { return s.Site != "" })
	return &interruption.Report{Trial: recorded.Trial, Steps: steps}
}

func (s *shapeSweep) try(ctx context.Context, seed uint64, files []scenarios.File) {
	if len(files) == 0 || !s.continues(ctx) {
		return
	}
	var all []work
	for _, file := range files {
		all = append(all, s.row.with(file, seed))
	}
	s.sweep(ctx, all...)
}
