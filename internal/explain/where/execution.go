package where

import (
	"cmp"
	"slices"
	"sort"

	"raftsim/internal/explain/gotrace"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/goprobe"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file indexes the trace of a build with probes. A visit is referred to by its index, and none by -1.

// visit is one execution of a probe's site.
type visit struct {
	site, span int32
	// previous is the preceding visit in the same call. For the call's entry, it is the caller's statement.
	previous, entry int32
	// result is the last visit of the last function that this statement called. For an entry, it is the last visit of
	// the function that the caller's statement called before.
	result int32
	held   bool
}

// span holds the visits of one node in one event, from first to before end.
type span struct {
	event      uint64
	node       raftdef.NodeID
	first, end int32
}

// execution is a trace with its program.
type execution struct {
	*goprobe.Program
	table  *source.Table
	texts  []*source.Text
	visits []visit
	spans  []span
	// bySite lists the visits of each node to each site.
	bySite [sim.MaxNodes + 1][][]int32
	// panicked is the statement at which the last panic began.
	panicked int32
}

func newExecution(p *goprobe.Program, t *gotrace.Trace, finder *source.Finder) *execution {
	x := &execution{Program: p, table: &source.Table{Language: source.Go}, panicked: -1}
	for _, f := range p.Files {
		x.table.Files, x.texts = append(x.table.Files, f.Name), append(x.texts, finder.Add(x.table, f.Name, f.Path, f.Text))
	}
	for _, f := range p.Functions { // a table's names start with a package
		x.table.Functions = append(x.table.Functions, source.Function{Name: "_." + f.Name, File: f.File})
	}
	for _, s := range p.Sites {
		x.table.Sites = append(x.table.Sites, source.Site{
			File: p.Functions[s.Function].File, Line: s.Line, Function: s.Function, Entry: s.Kind == goprobe.Entry,
		})
	}
	words := 0
	for _, s := range t.Spans {
		words += len(s.Words)
	}
	x.visits = make([]visit, 0, words)
	for _, s := range t.Spans {
		x.addSpan(s)
	}
	return x
}

func (x *execution) addSpan(s gotrace.Span) {
	if x.bySite[s.Node] == nil {
		x.bySite[s.Node] = make([][]int32, len(x.Sites))
	}
	var stack []int32 // the latest visit of each call
	first, unwinding := int32(len(x.visits)), false
	for _, w := range s.Words {
		site, known := x.Site(w.ID())
		if !known {
			continue
		}
		top := len(stack) - 1
		enters := w.Op() == goprobe.Reached && x.Sites[site].Kind == goprobe.Entry
		// The body of a loop over a function runs while that function is on the stack.
		for !enters && top >= 0 && x.siteAt(stack[top]).Function != x.Sites[site].Function {
			top--
		}
		switch at := int32(len(x.visits)); {
		case w.Op() == goprobe.Reached:
			v := visit{site: site, span: int32(len(x.spans)), previous: -1, entry: at, result: -1}
			if top >= 0 {
				v.previous = stack[top]
			}
			if enters || top < 0 {
				stack = append(stack, at)
			} else {
				v.entry, stack[top] = x.visits[v.previous].entry, at
			}
			x.visits, x.bySite[s.Node][site] = append(x.visits, v), append(x.bySite[s.Node][site], at)
		case top < 0:
		case w.Op() == goprobe.Held:
			x.setHeld(stack[top], site)
		default:
			if w.Op() == goprobe.Unwound && !unwinding {
				x.panicked, unwinding = stack[top], true
			}
			if caller := x.caller(stack[top]); caller >= 0 {
				x.visits[x.visits[stack[top]].entry].result, x.visits[caller].result = x.visits[caller].result, stack[top]
			}
			stack = stack[:top]
		}
	}
	x.spans = append(x.spans, span{s.Event, s.Node, first, int32(len(x.visits))})
}

// setHeld marks a condition as true. Operands within it may have been visited since.
func (x *execution) setHeld(at, site int32) {
	for at >= 0 && x.visits[at].site != site {
		at = x.visits[at].previous
	}
	if at >= 0 {
		x.visits[at].held = true
	}
}

func (x *execution) siteAt(at int32) *goprobe.Site { return &x.Sites[x.visits[at].site] }

func (x *execution) spanAt(at int32) *span { return &x.spans[x.visits[at].span] }

func (x *execution) caller(at int32) int32 { return x.visits[x.visits[at].entry].previous }

// syntaxOf reads the line of a site.
func (x *execution) syntaxOf(site int32) syntax {
	return readAt(x.texts[x.table.Sites[site].File], int(x.Sites[site].Line))
}

// spansOf returns the spans of a node in a range of events. For [raftdef.None], it returns those of all nodes.
func (x *execution) spansOf(node raftdef.NodeID, first, last uint64) (found []*span) {
	i, _ := slices.BinarySearchFunc(x.spans, first, func(s span, id uint64) int { return cmp.Compare(s.event, id) })
	for ; i < len(x.spans) && x.spans[i].event <= last; i++ {
		if node == raftdef.None || x.spans[i].node == node {
			found = append(found, &x.spans[i])
		}
	}
	return found
}

// lastVisit returns a node's last visit to a site before another visit.
func (x *execution) lastVisit(node raftdef.NodeID, site, before int32) int32 {
	if x.bySite[node] == nil {
		return -1
	}
	visits := x.bySite[node][site]
	if i := sort.Search(len(visits), func(i int) bool { return visits[i] >= before }); i > 0 {
		return visits[i-1]
	}
	return -1
}

// lastVisits is like lastVisit for several sites, and returns the latest first.
func (x *execution) lastVisits(node raftdef.NodeID, sites []int32, before int32) (found []int32) {
	for _, site := range sites {
		if at := x.lastVisit(node, site, before); at >= 0 {
			found = append(found, at)
		}
	}
	slices.Sort(found)
	slices.Reverse(found)
	return found
}

// hit returns a visit in the form in which a trap reports it.
func (x *execution) hit(at int32) *hit {
	return &hit{siteKey: siteKey{x.table, int(x.visits[at].site)}, event: x.spanAt(at).event,
		unwind: func() (frames []source.Frame) {
			const maxFrames = 64
			for in := at; in >= 0 && len(frames) < maxFrames; in = x.caller(in) {
				name := x.table.Functions[x.siteAt(in).Function].Name
				frames = append(frames, source.Frame{Line: x.table.LineOf(int(x.visits[in].site)), Function: name})
			}
			return frames
		}}
}
