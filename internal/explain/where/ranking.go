package where

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
	"raftsim/internal/model/variant"
	"raftsim/internal/util/goprobe"
	"raftsim/raft/raftdef"
)

// This file ranks the sites of a trace, to fill the space that the facts leave. The choice claims nothing.

// A signal is a reason to show a site. Its strength is a percentage.
const (
	// The site is close to a fact, or to a statement in focus, in their backward slices.
	feedsFact = iota
	feedsFocus
	// Few events ran the site, or gave its condition that value: at all, in a step in focus, or in a cited event.
	rare
	rareInFocus
	rareInCited
	// The site ran shortly before the failure.
	recent
	// The failure's words occur in the line, in its function's name and comment, or anywhere in that function.
	lineResembles
	nameResembles
	bodyResembles
	// The statement returns a value, or only calls.
	returns
	onlyCalls
	signals
)

// weights are those of a log-linear model of the lines near a bug, fitted to the tuning half of `make where-go`. Do
// not fit them to the other half.
var weights = [signals]int{
	feedsFact: 8, feedsFocus: 17, rare: 16, rareInFocus: 27, rareInCited: 13, recent: 20,
	lineResembles: 11, nameResembles: 17, bodyResembles: 19, returns: 15, onlyCalls: -4,
}

// candidate is a site, with the visit that would be shown for it.
type candidate struct {
	at int32
	// last is the accused node's last visit before the failure or, without one, the last of any node.
	last    int32
	signals [signals]int
	score   int
	// routine marks a line, such as a log statement, that is worth showing only beside an edit.
	routine bool
}

// rank returns the sites that have run.
func (p *probed) rank(text string, events []uint64) (found []candidate) {
	all := make([]candidate, len(p.Sites))
	for i := range all {
		all[i].at = -1
	}
	var cited []*span
	for _, id := range slices.Compact(slices.Sorted(slices.Values(events))) {
		cited = append(cited, p.spansOf(raftdef.None, id, id)...)
	}
	p.addWording(all, text)
	p.addRarity(all, cited)
	p.addSlices(all)
	for site, c := range all {
		if c.at < 0 || p.declares(site) {
			continue
		}
		s, line := &p.Sites[site], p.syntaxOf(int32(site))
		emptyFunction := s.Kind == goprobe.Entry && strings.HasSuffix(line.code, "{}")
		switch {
		case line.logs || line.routine && !emptyFunction || p.incidental(c.at):
			c.routine = true
		case delegation.MatchString(line.code) && p.visits[c.at].result >= 0, fieldReturn.MatchString(line.code):
		case s.Kind == goprobe.Return && !line.emptyExit:
			c.signals[returns] = 100
		case s.Kind == goprobe.Statement && len(s.Writes) == 0:
			c.signals[onlyCalls] = 100
		}
		for signal, strength := range c.signals {
			c.score += weights[signal] * strength
		}
		if line.trivialExit() && !p.isWholeBody(c.at) && !p.endsCase(c.at) { // its condition says more
			branches := p.branches(c.at)
			if len(branches) > 0 && int32(site) < p.siteAt(branches[0]).Encloses {
				last := all[p.visits[branches[0]].site].last
				found = append(found, candidate{at: branches[0], last: last, score: c.score, routine: c.routine})
			}
			c.routine = true
		}
		found = append(found, c)
	}
	return found
}

// declares reports whether a site is in the declaration of the built-in Raft's variant, which every boot reads.
func (p *probed) declares(site int) bool {
	f := &p.Functions[p.Sites[site].Function]
	name, _, _ := strings.Cut(f.Name, ".")
	return name == "Variant" && strings.HasSuffix(p.Files[f.File].Name, variant.BuiltInFile)
}

// These returns only pass on the result of a call, or some fields.
var (
	delegation  = regexp.MustCompile(`^return [\w.]+\([\w., ]*\)$`)
	fieldReturn = regexp.MustCompile(`^return [\w, ]+\.[\w., ]+$`)
)

// endsCase reports whether a visit is a trivial return right below a case, which may have no probe of its own.
func (p *probed) endsCase(at int32) bool {
	site := p.table.Sites[p.visits[at].site]
	return new(p.syntaxOf(p.visits[at].site)).trivialExit() &&
		strings.HasPrefix(codeOf(p.texts[site.File].Line(int(site.Line)-1)), "case ")
}

// shownFor returns the line that stands for a visit.
func (p *probed) shownFor(at int32) source.Line {
	line := p.table.LineOf(int(p.visits[at].site))
	if p.endsCase(at) {
		line.Number--
	}
	return line
}

// isWholeBody reports whether a visit is the first in its call.
func (p *probed) isWholeBody(at int32) bool { return p.visits[at].previous == p.visits[at].entry }

// describers are the methods by which raftsim or a log looks at a value. They decide nothing.
var describers = []string{"Explain", "Clone", "String", "Name"}

// incidental reports whether a visit only describes a value, or constructs a node in a first start that is not in
// focus.
func (p *probed) incidental(at int32) bool {
	if in := p.spanAt(at); p.all.firstBoot(in.node, in.event) && !slices.Contains(p.focus, in) {
		return true
	}
	for ; at >= 0; at = p.caller(at) {
		_, method, _ := strings.Cut(p.Functions[p.siteAt(at).Function].Name, ".")
		if slices.Contains(describers, method) {
			return true
		}
	}
	return false
}

func (p *probed) addWording(all []candidate, text string) {
	lines, names := make([]string, len(all)), make([]string, len(p.Functions))
	for i, f := range p.Functions {
		names[i] = f.Name + " " + f.Doc
	}
	bodies := slices.Clone(names)
	for i, s := range p.table.Sites {
		lines[i] = p.texts[s.File].Line(int(s.Line))
		bodies[s.Function] += " " + lines[i]
	}
	withTopic := text + " " + strings.Join(slices.Concat(p.about.names, p.about.state, p.about.functions), " ")
	byLine, byName, byBody := resemblance(withTopic, lines), resemblance(withTopic, names), resemblance(text, bodies)
	for i, s := range p.Sites {
		c := &all[i].signals
		c[lineResembles], c[nameResembles], c[bodyResembles] = byLine[i], byName[s.Function], byBody[s.Function]
	}
}

// outcome numbers a site together with the value of its condition.
func (v *visit) outcome() int32 {
	if v.held {
		return 2*v.site + 1
	}
	return 2 * v.site
}

// addRarity counts the spans that have each outcome. It also chooses each site's visit: one in focus, or else a cited
// one, or else the accused node's last.
func (p *probed) addRarity(all []candidate, cited []*span) {
	counts, last, accused := make([]int, 2*len(all)), make([]int32, 2*len(all)), p.accused()
	for at, v := range p.visits {
		if o := v.outcome(); counts[o] == 0 || last[o] != v.span {
			counts[o], last[o] = counts[o]+1, v.span
		}
		if c := &all[v.site]; c.at < 0 || p.spans[v.span].node == accused || p.spanAt(c.at).node != accused {
			c.at, c.last = int32(at), int32(at)
		}
	}
	few := func(spans int) int { return max(1, 100-100*log2(spans)/log2(len(p.spans)+1)) }
	for o, count := range counts {
		if c := &all[o/2]; count > 0 {
			c.signals[rare] = max(c.signals[rare], few(count))
			c.signals[recent] = few(len(p.spans) - int(p.visits[c.at].span))
		}
	}
	mark := func(spans []*span, signal int) {
		for _, s := range spans {
			for at := s.first; at < s.end; at++ {
				c, strength := &all[p.visits[at].site], few(counts[p.visits[at].outcome()])
				if strength > c.signals[signal] || strength == c.signals[signal] && at > c.at {
					c.at, c.signals[signal] = at, strength
				}
			}
		}
	}
	mark(cited, rareInCited)
	mark(p.focus, rareInFocus)
}

// addSlices starts one slice at the facts, and one at the statements in focus that have the failure's words.
func (p *probed) addSlices(all []candidate) {
	var from [signals][]reach
	for _, f := range p.facts {
		from[feedsFact] = append(from[feedsFact], reach{f.at, maxDistance})
	}
	for _, s := range p.focus {
		for at := s.end - 1; at >= s.first; at-- {
			c := &all[p.visits[at].site].signals
			if words := (c[lineResembles] + c[nameResembles]) / 2; words > 0 {
				from[feedsFocus] = append(from[feedsFocus], reach{at, maxDistance * (100 + words) / 200})
			}
		}
	}
	for _, signal := range []int{feedsFocus, feedsFact} {
		for site, r := range p.slice(from[signal]) {
			c := &all[site]
			c.signals[signal] = 100 * r.closeness * r.closeness / (maxDistance * maxDistance)
			if r.closeness > maxDistance/2 && c.signals[rareInFocus]+c.signals[rareInCited] == 0 {
				c.at = r.at
			}
		}
	}
}

// best returns the index of the candidate to show next. A reader sees the neighbors of a line that is shown already.
func (p *probed) best(candidates []candidate, chosen []source.Line) (best int) {
	const neighborhood, penalty, sameFunction = 4, 2300, 600
	worth := func(c *candidate) int {
		at := p.table.LineOf(int(p.visits[c.at].site))
		near := func(l source.Line) bool {
			return max(l.Number-at.Number, at.Number-l.Number) <= neighborhood && l.File == at.File
		}
		score, function := c.score, p.Functions[p.siteAt(c.at).Function].Lines
		if slices.ContainsFunc(chosen, near) {
			score -= penalty
		}
		for _, l := range chosen {
			if l.File == at.File && int(function.First) <= l.Number && l.Number <= int(function.Last) {
				score -= sameFunction
			}
		}
		return score
	}
	for i := range candidates {
		if worth(&candidates[i]) > worth(&candidates[best]) {
			best = i
		}
	}
	return best
}
