package where

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"raftsim/internal/explain/gotrace"
	"raftsim/internal/explain/recording"
	"raftsim/raft/raftdef"
)

// This file answers an inquiry about an in-process Go subject. Its probes report every statement, so one repetition
// gives the paths, the history and the comparison for which traps need several.

// probed is an inquiry with a trace.
type probed struct {
	*inquiry
	*dependences
	// focus holds the spans of the steps in focus, the wrong action first.
	focus []*span
	// facts holds the visits that have roles.
	facts []probedFact
}

type probedFact struct {
	at   int32
	role Role
}

// probe describes some steps from a trace up to an event, and selects lines if there is a topic. text describes the
// failure, with its headline on the first line, and cited lists the events of its explanation.
func (q *inquiry) probe(focus []*step, until uint64, text string, cited []uint64) *Report {
	request, fingerprint := gotrace.NewRequest(q.Scenario, q.Result, &q.Options, until), q.Result.Fingerprint
	if stop := q.stopAt(); stop > 0 {
		o := q.Options
		o.StopAtEvent, request.StopAtEvent = stop, stop
		fingerprint = q.Repeat(o).Fingerprint
	}
	program, trace, err := q.Tracer(request)
	switch {
	case err != nil:
		return &Report{Missing: err.Error()}
	case trace.Fingerprint != fingerprint:
		return &Report{Missing: gotrace.ErrDiffers.Error()}
	case len(trace.Spans) == 0:
		return &Report{Missing: "the nodes ran no code of your module or of a Raft library"}
	}
	p := &probed{inquiry: q, dependences: newDependences(newExecution(program, trace, q.finder), q.Recording)}
	q.programFiles = p.table.Files
	for _, one := range focus {
		in := q.add(one)
		p.readPath(in)
		p.focus = append(p.focus, p.spansOf(in.Node, in.FirstEvent, in.LastEvent)...)
	}
	if q.about == nil {
		return p.markChanged(q.report())
	}
	headline, _, _ := strings.Cut(text, "\n")
	p.findRoles(headline)
	candidates := p.rank(text, cited)
	changed := p.changedLines(candidates)
	p.selectVisits(slices.DeleteFunc(candidates, func(c candidate) bool { return c.routine }))
	report := p.markChanged(q.report())
	report.Changed = changed
	return report
}

// readPath fills in the lines of a passage, and compares them with those of the other steps of its kind.
func (p *probed) readPath(in *passage) {
	node := &nodeTrace{open: []*window{in.window}}
	for _, s := range p.spansOf(in.Node, in.FirstEvent, in.LastEvent) {
		for at := s.first; at < s.end; at++ {
			new(pathCollector).collect(node, p.hit(at))
		}
	}
	in.Lines, in.Truncated = pathOf(in.window.hits, nil, p.finder), in.window.truncated
	others, seen := p.all.compare([]*passage{in}), make([]bool, len(p.Sites))
	for _, w := range others.windows {
		node.open[0] = w
		spans := p.spansOf(w.node, w.firstID, w.lastID)
		if len(spans) == 0 {
			others.counts[w.kind]--
		}
		for _, s := range spans {
			for at := s.first; at < s.end; at++ {
				if site := p.visits[at].site; !seen[site] {
					seen[site] = true
					others.collect(node, p.hit(at))
				}
			}
		}
	}
	if others.counts[in.of.kind] > 0 {
		others.markUnusual([]*passage{in})
	}
}

// findRoles adds the statement that panicked, or else the last assignments of the topic's first variable.
func (p *probed) findRoles(headline string) {
	if at := p.panicked; p.about.crash && at >= 0 {
		for p.caller(at) >= 0 && mentions(p.Functions[p.siteAt(at).Function].Name, panicHelpers) > 0 {
			at = p.caller(at)
		}
		p.facts = append(p.facts, probedFact{at, Panics})
		return
	}
	if len(p.focus) == 0 {
		return
	}
	watched, action := p.about.watched, p.focus[0]
	if len(watched) == 0 { // the failure may name state that has just changed
		watched = slices.DeleteFunc(variablesIn(headline), func(v variable) bool {
			return !slices.Contains(p.changes(v), action)
		})
	}
	if len(watched) == 0 {
		return
	}
	sites, before := p.assignersOf(watched[0]), action.end
	for i := 0; i < len(watched) && watched[i] == watched[0]; i++ {
		at := p.lastAssignment(action.node, sites, before)
		if at >= 0 && (watched[0] != nextState || !p.all.concernsOtherFollower(p.spanAt(at).event)) {
			p.facts, before = append(p.facts, probedFact{at, Assigns}), at
		}
	}
}

// lastAssignment returns a node's last visit to some sites. If a caller's package has only copied the value in the same
// event, it returns the original.
func (p *probed) lastAssignment(node raftdef.NodeID, sites []int32, before int32) int32 {
	visits := p.lastVisits(node, sites, before)
	if len(visits) == 0 {
		return -1
	}
	directory := func(at int32) string { return path.Dir(p.table.LineOf(int(p.visits[at].site)).File) }
	if len(visits) > 1 && p.spanAt(visits[0]) == p.spanAt(visits[1]) && directory(visits[0]) != directory(visits[1]) {
		return visits[1]
	}
	return visits[0]
}

// decision returns the last branch on which a visit depends, or else that of its nearest caller that has one.
func (p *probed) decision(at int32) int32 {
	for ; at >= 0; at = p.caller(at) {
		if branches := p.branches(at); len(branches) > 0 {
			return branches[0]
		}
	}
	return -1
}

// earlierOperands returns the latest assignment, in an earlier event, of a field that the first fact's condition has
// read. For a leader that counts copies after a second election, it adds the step that should have reset them.
func (p *probed) earlierOperands() (found []int32) {
	if len(p.facts) == 0 {
		return nil
	}
	in := p.spanAt(p.facts[0].at)
	if slices.Contains(p.about.watched, matchState) && p.all.reelected(in.node, in.event) {
		found = append(found, p.lastAssignment(in.node, p.assignersOf(roleState), in.first))
	}
	if branch := p.decision(p.facts[0].at); branch >= 0 {
		latest := int32(-1)
		for _, field := range p.fieldsRead(branch) {
			writers := p.lastVisits(in.node, p.writers[field], branch)
			if len(writers) > 0 && writers[0] < in.first && !p.incidental(writers[0]) &&
				len(p.syntaxOf(p.visits[writers[0]].site).stored) > 0 && !slices.Contains(p.siteAt(p.facts[0].at).Writes, field) {
				latest = max(latest, writers[0])
			}
		}
		found = append(found, latest)
	}
	return slices.DeleteFunc(found, func(at int32) bool { return at < 0 })
}

// selectVisits shows the facts, and then the best candidates. Each passage lists its lines in the order of the run.
func (p *probed) selectVisits(candidates []candidate) {
	const maxPassages = 5
	s, used := &selection{findings: &p.findings, flows: map[*passage]*flow{}}, 0
	show := func(at int32, role Role) {
		in := p.passageOf(at)
		if in == nil && used < maxPassages {
			in = p.add(p.all.ofEvent(p.spanAt(at)))
			in.FirstEvent, in.LastEvent = p.spanAt(at).event, p.spanAt(at).event // the recording may omit the event
			p.readPath(in)
		}
		if in == nil {
			return
		}
		if s.flows[in] == nil {
			s.flows[in], used = flowOf(in.Lines), used+1
		}
		line := new(p.hit(at).withStack()).line(p.finder)
		line.Number = p.shownFor(at).Number
		line.Text = line.file.Line(line.Number)
		line.Task, line.Depth, line.visit = 1, len(line.stack())-1, at
		if s.show(in, line, role) && role == Panics {
			in.setStack(&line)
		}
	}
	for _, f := range p.facts {
		show(f.at, f.role)
		if caller := p.caller(f.at); f.role == Panics && caller >= 0 {
			show(caller, Calls)
		}
		if branch := p.decision(f.at); branch >= 0 {
			show(branch, Decides)
		}
	}
	for _, at := range p.earlierOperands() {
		show(at, Assigns)
	}
	for len(s.chosen) < maxSelected && len(candidates) > 0 {
		i := p.best(candidates, s.chosen)
		show(candidates[i].at, "")
		candidates = slices.Delete(candidates, i, i+1)
	}
	for _, in := range p.passages {
		slices.SortFunc(in.shown, func(a, b Line) int { return cmp.Compare(a.visit, b.visit) })
	}
	slices.SortStableFunc(p.passages, func(a, b *passage) int { return cmp.Compare(b.LastEvent, a.LastEvent) })
}

func (p *probed) passageOf(at int32) *passage {
	s := p.spanAt(at)
	return p.passageWith(func(in *passage) bool {
		return in.Node == s.node && in.FirstEvent <= s.event && s.event <= in.LastEvent
	})
}

// ofEvent returns the step of a span.
func (s *steps) ofEvent(of *span) *step {
	event := s.Place(of.event)
	if event >= 0 && s.Events[event].Kind != recording.Gap {
		return s.around(of.node, event)
	}
	return &step{node: of.node, first: s.lastUpTo(of.event), last: s.lastUpTo(of.event)}
}

// accused returns the node of the first step in focus, or [raftdef.None].
func (p *probed) accused() raftdef.NodeID {
	if len(p.passages) == 0 {
		return raftdef.None
	}
	return p.passages[0].Node
}
