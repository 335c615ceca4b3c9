package where

import (
	"go/token"
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/util/goprobe"
)

// This file computes a backward slice over a whole trace. Unlike the slice of one step's lines, it follows a field to
// an earlier event, and a message to its sender.

// dependences finds the visits that gave another its values, or decided that it would run.
type dependences struct {
	*execution
	recorded *recording.Run
	// writers lists the sites that assign each variable, and guards the branches that can skip such a site.
	writers, guards [][]int32
}

func newDependences(x *execution, r *recording.Run) *dependences {
	d := &dependences{x, r, make([][]int32, len(x.Variables)), make([][]int32, len(x.Variables))}
	for i, s := range x.Sites {
		site := int32(i)
		for _, v := range s.Writes {
			d.writers[v] = append(d.writers[v], site)
		}
		for governed := site + 1; governed < s.Governs; governed++ {
			for _, v := range x.Sites[governed].Writes {
				if !slices.Contains(d.guards[v], site) {
					d.guards[v] = append(d.guards[v], site)
				}
			}
		}
	}
	return d
}

// branches returns the conditions in its own call on which a visit depends, the latest first.
func (d *dependences) branches(at int32) (found []int32) {
	const maxLookBack = 256
	v := d.visits[at]
	nearest := v.site // earlier turns of a loop do not count
	for i, earlier := 0, v.previous; earlier > v.entry && i < maxLookBack; i, earlier = i+1, d.visits[earlier].previous {
		if site := d.visits[earlier].site; site < nearest && v.site < d.Sites[site].Governs {
			found, nearest = append(found, earlier), site
		}
	}
	return found
}

// each calls add for the visits on which one depends, with the distance of each.
func (d *dependences) each(at int32, add func(at int32, distance int)) {
	v := d.visits[at]
	if v.entry == at {
		add(v.previous, 0)
		return
	}
	add(v.entry, direct)
	for i, branch := range d.branches(at) {
		if i == 0 || v.site < d.siteAt(branch).Encloses {
			add(branch, direct)
		} else {
			add(branch, guarded)
		}
	}
	for end := v.result; end >= 0; end = d.visits[d.visits[end].entry].result {
		statement := end
		for d.siteAt(statement).Kind == goprobe.Operand && d.visits[statement].entry != statement {
			statement = d.visits[statement].previous
		}
		if d.siteAt(statement).Kind == goprobe.Return {
			add(statement, direct)
		}
	}
	for site := v.site + 1; int(site) < len(d.Sites) && d.Sites[site].Kind == goprobe.Operand; site++ {
		visits := d.bySite[d.spanAt(at).node][site]
		if i, _ := slices.BinarySearch(visits, at); i < len(visits) && d.visits[visits[i]].entry == v.entry {
			add(visits[i], 0)
		}
	}
	for _, variable := range d.Sites[v.site].Reads {
		d.eachWriter(at, variable, add)
	}
}

// fieldsRead returns the fields that a visit has read, also through local variables and the results of calls.
func (d *dependences) fieldsRead(at int32) (fields []int32) {
	const maxVisits = 12
	queue := []int32{at}
	for i := 0; i < min(len(queue), maxVisits); i++ {
		reads := d.siteAt(queue[i]).Reads
		isLocal := func(v int32) bool { return !isField(d.Variables[v]) && slices.Contains(reads, v) }
		fields = append(fields, slices.DeleteFunc(slices.Clone(reads), isLocal)...)
		d.each(queue[i], func(other int32, _ int) {
			if other < 0 || slices.Contains(queue, other) {
				return
			}
			if s := d.siteAt(other); s.Kind == goprobe.Return || s.Kind == goprobe.Operand ||
				slices.ContainsFunc(s.Writes, isLocal) {
				queue = append(queue, other)
			}
		})
	}
	return fields
}

// eachWriter adds the last assignments of a variable, and the branches that have skipped one since. A field gets more
// than one assignment, because the last may have been to another object or element.
func (d *dependences) eachWriter(at, variable int32, add func(int32, int)) {
	const maxWriters = 3
	in, name := d.spanAt(at), d.Variables[variable]
	distance, count, since := direct, 1, int32(-1)
	if isField(name) {
		distance, count = guarded, maxWriters
	}
	writers := d.lastVisits(in.node, d.writers[variable], at)
	for i, writer := range writers[:min(len(writers), count)] {
		add(writer, distance+i*guarded)
		since = writers[0]
	}
	for i, guard := range d.lastVisits(in.node, d.guards[variable], at) {
		if guard > since && i < maxWriters {
			add(guard, distance+guarded)
		}
	}
	event := d.recorded.Place(in.event)
	if since >= in.first || !isField(name) || !token.IsExported(name[1:]) || event < 0 {
		return
	}
	if e := &d.recorded.Events[event]; e.Kind.Sent() { // the field may be the message's
		for _, sender := range d.spansOf(e.From, e.Cause, e.Cause) {
			if writers := d.lastVisits(sender.node, d.writers[variable], sender.end); len(writers) > 0 {
				add(writers[0], indirect)
			}
		}
	}
}

// maxDistance ends a slice.
const maxDistance = 20

// reach is a visit in a slice. Its closeness is maxDistance where the slice starts, and 0 outside it.
type reach struct {
	at        int32
	closeness int
}

// slice returns, for each site, its closest visit on which some others depend.
func (d *dependences) slice(from []reach) []reach {
	const maxPerSite = 8
	var queues [maxDistance + 1][]int32
	for _, r := range from {
		queues[r.closeness] = append(queues[r.closeness], r.at)
	}
	closest, expanded := make([]reach, len(d.Sites)), make([][]int32, len(d.Sites))
	for closeness := maxDistance; closeness > 0; closeness-- {
		for i := 0; i < len(queues[closeness]); i++ {
			at := queues[closeness][i]
			site := d.visits[at].site
			if len(expanded[site]) == maxPerSite || slices.Contains(expanded[site], at) {
				continue
			}
			expanded[site] = append(expanded[site], at)
			if closest[site].closeness == 0 {
				closest[site] = reach{at, closeness}
			}
			d.each(at, func(other int32, distance int) {
				if other >= 0 && distance < closeness {
					queues[closeness-distance] = append(queues[closeness-distance], other)
				}
			})
		}
	}
	return closest
}
