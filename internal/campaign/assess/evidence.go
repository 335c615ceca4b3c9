package assess

import (
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/obligation"
	"raftsim/scenarios"
)

// evidencePool lets the seeds of a scenario share their evidence. A run in which an expectation had nothing to examine
// is inconclusive by itself. If another seed has checked that expectation, the run passes with a gap, or else each
// further seed would make an inconclusive result more likely. The pool holds results back, in order, until it knows.
type evidencePool struct {
	deliver func(scenarios.Result)
	// limit bounds the results that are held. Beyond it, the oldest stays inconclusive.
	limit int

	// remaining counts, by file, the results that are still to come.
	remaining map[string]uint64
	// checked holds the obligations for which some run has had evidence.
	checked map[fileKey]bool
	held    []scenarios.Result
}

type fileKey struct {
	file string
	obligation.Key
}

func (r *Runner) newEvidencePool(jobs []scenarios.Job, deliver func(scenarios.Result)) *evidencePool {
	p := &evidencePool{deliver: deliver, limit: 1000, remaining: map[string]uint64{}, checked: map[fileKey]bool{}}
	if r.costly() {
		p.limit = 50
	}
	if r.Sweep.Turns { // the results of the other files come in between
		p.limit *= len(jobs)
	}
	for _, job := range jobs {
		p.remaining[job.File.Path] += job.Seeds.Len()
	}
	return p
}

// add takes the next result.
func (p *evidencePool) add(result scenarios.Result) {
	p.remaining[result.File]--
	for i := range result.Obligations {
		if o := &result.Obligations[i]; o.Need == obligation.Always &&
			(o.State == obligation.Shown || o.State == obligation.Failed) {
			p.checked[fileKey{result.File, o.Key}] = true
		}
	}
	p.held = append(p.held, result)
	p.release(p.limit)
}

// flush delivers all results.
func (p *evidencePool) flush() { p.release(0) }

// release delivers the results that need not wait, and further ones until at most keep are left.
func (p *evidencePool) release(keep int) {
	for len(p.held) > 0 {
		result := &p.held[0]
		gaps := slices.DeleteFunc(result.Obligations.Unmet(obligation.Always),
			func(o obligation.Obligation) bool { return !o.IsGap() })
		switch {
		case len(gaps) == 0, gaps.Has(func(o obligation.Obligation) bool { return !o.Varies }):
		case !gaps.Has(func(o obligation.Obligation) bool { return !p.checked[fileKey{result.File, o.Key}] }):
			acceptGaps(result)
		case len(p.held) <= keep && p.remaining[result.File] > 0:
			return
		}
		p.held = p.held[1:]
		p.deliver(*result)
	}
}

// acceptGaps removes the failure that a run has for its gaps. Any other failure has a finding.
func acceptGaps(r *scenarios.Result) {
	r.Others = slices.DeleteFunc(slices.Clone(r.Others), func(f verdict.Failure) bool {
		return f.Code == failure.CannotCheck.Code && f.Finding == nil
	})
	if r.Code == failure.CannotCheck.Code && r.Finding == nil && len(r.Others) == 0 {
		r.Verdict, r.ID, r.Property, r.Code, r.Detail = scenarios.Pass, "", "", "", ""
		r.Fields, r.At, r.History = failure.Fields{}, 0, nil
	}
}
