package where

import (
	"cmp"
	"slices"

	"raftsim/internal/linux/source"
)

// A step runs far more lines than fit on a screen. This file prefers the lines that produced the state which the
// failure is about. If the step left that state alone, it prefers the handler, where the missing statement belongs. The
// choice claims nothing about a line.

// maxSelected is the number of lines that are shown by default.
const maxSelected = 12

// The relevance with which a slice starts at a statement.
const (
	// effectRelevance is for a change of the topic's state, and for the end of a path that has crashed.
	effectRelevance = 10
	// namedRelevance is for a statement that uses the topic's names, and handlerRelevance for any in the handler.
	namedRelevance, handlerRelevance = 7, 5
)

// candidate is a line that may be shown.
type candidate struct {
	line        *Line
	step, score int
}

// selectLines marks the lines that are shown by default: the best of each step, a few for the failure's own rule if its
// cause has another, and then the best of all.
func selectLines(steps []Step, about *topic, focus []*step) {
	var chosen []source.Line
	counts := make([]int, len(steps))
	choose := func(ranked []candidate, perStep, total int) {
		for _, c := range ranked {
			fits := counts[c.step] < perStep && len(chosen) < total && (c.score >= 0 || counts[c.step] == 0)
			if fits && !slices.Contains(chosen, c.line.position()) {
				c.line.Selected, chosen = true, append(chosen, c.line.position())
				counts[c.step]++
			}
		}
	}
	ranked := rank(steps, about, focus)
	choose(ranked, 1, maxSelected)
	if about.symptom != nil && len(steps) > 0 {
		choose(rank(steps[:1], about.symptom, focus), maxSelected, maxSelected/2)
	}
	choose(ranked, maxSelected, maxSelected)
}

// rank returns the statements of some steps, the best first.
func rank(steps []Step, about *topic, focus []*step) (all []candidate) {
	for i := range steps {
		f := flowOf(steps[i].Lines)
		f.slice(about, focus[i])
		for _, s := range f.statements {
			all = append(all, candidate{s.line, i, s.score(about, focus[i])})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.score, a.score) })
	return all
}

// slice sets the relevance of a step's statements.
func (f *flow) slice(about *topic, of *step) {
	if len(f.statements) == 0 {
		return
	}
	last := slices.MaxFunc(f.statements, func(a, b *statement) int { return cmp.Compare(a.last, b.last) })
	if about.crash {
		f.raise(last, 2*effectRelevance, true)
	}
	inHandler := namedRelevance
	for _, s := range f.statements {
		if about.isEffect(s) && !s.line.Concurrent {
			f.raise(s, effectRelevance, true)
			inHandler = handlerRelevance
		} else if about.skipsEffect(s) && !s.line.Concurrent {
			f.raise(s, effectRelevance, false)
		}
	}
	for _, s := range f.statements {
		if count := mentions(s.code, about.names); count > 0 && !s.in.isAccessor(about.names) {
			f.raise(s, namedRelevance+min(count, 2)-1, false)
		}
	}
	handler := f.handler(handlerNames(of))
	if of.activity == running { // such a step ends with the node's action
		handler = last.in
	}
	if handler != nil {
		for _, s := range handler.body {
			s.relevance = max(s.relevance, inHandler)
		}
	}
}

// score adds to a statement's relevance what it did in the run.
func (s *statement) score(about *topic, of *step) int {
	score := s.relevance
	for _, term := range []struct {
		applies bool
		weight  int
	}{
		{of.decisive, 3},
		{s.line.Unusual || s.diverges, 2},
		{(s.leavesEarly() || s.guardsExit()) && s.relevance >= namedRelevance, 2},
		{s.taken() || s.changesState() || relation.MatchString(s.code) && !loop.MatchString(s.code), 1},
		{s.code == "" && s.line.Depth < 2, 1},
		{emptyExit.MatchString(s.code) && (!s.leavesEarly() || s.relevance < handlerRelevance), -5},
		{s.guard() != nil && len(s.writes) > 0, 1},
		{s.relays, -2},
		{s.in.isAccessor(about.names) && !about.isEffect(s), -4},
		{(transport.MatchString(s.code) || errorCheck.MatchString(s.code)) && !about.isEffect(s), -3},
		{s.line.Concurrent, -4},
	} {
		if term.applies {
			score += term.weight
		}
	}
	return score
}
