package fuzz

import (
	"io"
	"math"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/assertion"
)

// dropPasses discards what another build's runs have shown, which says nothing about this build. Their failures stay,
// because only a retest can show that those are fixed.
func (l *Log) dropPasses(build string) {
	t := l.totals
	l.totals = Totals{
		First: t.Next, Next: t.Next, Runs: t.Violations + t.Inconclusive + t.Errors,
		Violations: t.Violations, Inconclusive: t.Inconclusive, Errors: t.Errors, Source: t.Source,
	}
	l.replaced, l.account, l.assertions = build, &triage.Account{}, &assertion.Summary{}
	l.put(line{Totals: &l.totals, NewBuild: true})
}

// ResumedFailures calls each for every failure in the log's file. It reads through the log's descriptor, because SMB
// refuses any other while the file is locked.
func ResumedFailures(l *Log, each func(*Failure)) error {
	file, ok := l.file.(*lockedFile)
	if !ok {
		return nil
	}
	_, err := read(file.Name(), io.NewSectionReader(file, 0, math.MaxInt64), each)
	return err
}

// ReplacedBuild returns the build whose passes [Resume] has dropped, or "".
func ReplacedBuild(l *Log) string { return l.replaced }

// Continue makes a campaign continue a resumed file, so that o.Count bounds only the runs of this build.
//
// With a count, a new build repeats the earlier seeds. It starts after the last failure, because commands name a saved
// failure by its index. Without a count, it goes on to new seeds.
func Continue(l *Log, o *Options) {
	t := &l.totals
	if o.Count > 0 {
		if t.Next == t.First {
			t.First, t.Next = l.afterFailures, l.afterFailures
		}
		o.Count += t.First
	}
	o.Start = t.Next
}
