package triage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"raftsim/internal/model/assertion"
	"raftsim/internal/model/library"
	"raftsim/scenarios"
)

// Group is the failures of one cause in a [Batch].
type Group struct {
	Cause
	// Known is the entry that accepts these failures, or nil.
	Known *Entry
	Count int
	// Example is the run with the fewest events.
	Example scenarios.Result
	// replaced is the known failure that the example hides, or nil.
	replaced *Replacement
}

// Batch triages the runs of one test. Unlike a fuzz report, it keeps whole results, for explanations and artifacts.
type Batch struct {
	Sampler
	// Found, if not nil, is called with the first failure of each cause that is not known.
	Found func(*scenarios.Result)
	// Each, if not nil, is called with every run.
	Each func(*scenarios.Result)

	account    Account
	assertions assertion.Summary
	groups     []*Group
	// excused describes the `sometimes` states that known failures may have prevented.
	excused []string
}

// NewBatch returns an empty batch. Its Options are the given ones, changed to continue after known failures. Known may
// be nil.
func NewBatch(o scenarios.Options, known *Known) *Batch {
	o.Continue = slices.Concat(o.Continue, known.Continue())
	return &Batch{Sampler: Sampler{Options: o, Known: known}}
}

// Sweep runs a job and adds its results. If known failures ended runs early, it reports no unreached states.
func (b *Batch) Sweep(ctx context.Context, job scenarios.Job) scenarios.Summary {
	b.account.Generated = job.File.Draw != nil
	o := scenarios.SweepOptions{Run: b.Options, Verify: b.Verify}
	if b.Options.Heard() { // a test's callbacks need not be safe for concurrent use
		o.Workers = 1
	}
	sum := scenarios.Sweep(ctx, []scenarios.Job{job}, o, func(r scenarios.Result) {
		b.CompareLosses(ctx, job.File, &r)
		b.Add(r)
	})
	for _, g := range b.groups {
		if r := &g.Example; g.Known == nil && r.File == job.File.Path && !r.Fatal {
			g.replaced = b.Known.Replaced(ctx, job.File, r.Seed, b.Options, SymptomOf(r), r.Events)
		}
	}
	if slices.ContainsFunc(b.groups, func(g *Group) bool { return g.Known != nil }) {
		for _, u := range sum.Unreached {
			b.excused = append(b.excused, UnreachedAfterKnown(u))
		}
		sum.Unreached = nil
	}
	return sum
}

// Add records a run.
func (b *Batch) Add(r scenarios.Result) {
	b.account.Add(&r)
	b.assertions.Add(r.Assertions)
	if b.Each != nil {
		b.Each(&r)
	}
	for _, one := range Failures(&r) {
		b.addFailure(one)
	}
}

func (b *Batch) addFailure(r scenarios.Result) {
	symptom := SymptomOf(&r)
	cause, known := symptom.Cause(), b.Known.Match(symptom)
	i := slices.IndexFunc(b.groups, func(g *Group) bool { return g.Cause == cause && g.Known == known })
	if i < 0 {
		i = len(b.groups)
		b.groups = append(b.groups, &Group{Cause: cause, Known: known, Example: r})
		if known == nil && b.Found != nil {
			b.Found(&r)
		}
	}
	g := b.groups[i]
	g.Count++
	if r.Events < g.Example.Events {
		g.Example = r
	}
}

// Report logs the skipped checks and known failures. It calls fail for each other group, rarest first, with the
// group's example and a text that gives its size and its known-failure entry.
func (b *Batch) Report(logf func(format string, args ...any), fail func(example *scenarios.Result, text string)) {
	summary := []string{b.account.Summary(), b.account.Exemptions()}
	details := slices.Concat(
		b.account.Skipped(), b.account.Warnings(), b.account.Effects(nil), b.excused, b.assertions.Lines())
	for _, line := range slices.Concat(summary, details) {
		if line != "" {
			logf("%s", line)
		}
	}
	slices.SortStableFunc(b.groups, func(x, y *Group) int {
		return cmp.Or(ownFirst(&x.Example, &y.Example), x.Count-y.Count)
	})
	for _, g := range b.groups {
		text := fmt.Sprintf("%d of %d runs failed with this cause", g.Count, b.account.Runs)
		if bug := library.Describe(&g.Example.Fields); g.Known != nil && bug != nil {
			logf("%s; %s, such as seed %d", bug[0], text, g.Example.Seed)
			continue
		}
		if e := g.Known; e != nil {
			logf("known (%s:%d): %s: %s; %s, such as seed %d",
				b.Known.Path, e.Line, e.Check, e.Title(), text, g.Example.Seed)
			continue
		}
		if why := b.Known.NearMiss(SymptomOf(&g.Example)); why != "" {
			text += "; " + why
		}
		entry := g.Entry()
		if g.replaced != nil {
			text, entry = text+"; "+g.replaced.Note, strings.Join(g.replaced.Entries, "")
		}
		for _, line := range append(library.Describe(&g.Example.Fields), library.Resemblance(&g.Example.Fields)...) {
			text += "\n" + line
		}
		if entry != "" {
			file := TestKnownFile
			if b.Known != nil {
				file = b.Known.Path
			}
			text += "\nto accept it as known, add this entry to " + file + ":\n" + entry
		}
		fail(&g.Example, text)
	}
}

// TestKnownFile is where tests look for known failures by default, relative to their package.
const TestKnownFile = "testdata/known.yaml"

// LoadTestKnown loads the file that a test's flag names, or else [TestKnownFile] if it exists.
func LoadTestKnown(path string) (*Known, error) {
	known, err := LoadKnown(cmp.Or(path, TestKnownFile))
	if path == "" && errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return known, err
}
