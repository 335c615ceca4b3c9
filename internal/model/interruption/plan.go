package interruption

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
)

// Cross returns a trial for each fault at each recorded step.
func Cross(recorded *Report) (trials []Trial) {
	for _, c := range candidates(recorded, nil) {
		trials = append(trials, c.Trial)
	}
	return trials
}

// Plan chooses at most limit of the trials that the recordings allow, the most valuable first. second lists the
// activities to start under the next leader. The seed decides among equals, so other seeds try other trials.
//
// A trial is worth what it adds to those before it. An error at each site of a file operation comes first, because
// every site has its own error handling. Then each step and each fault of an activity get their turn.
func Plan(recordings []*Report, second []string, seed uint64, limit int) (trials []Trial) {
	var all []*candidate
	uses := map[aspectKey]*int{}
	for _, recorded := range recordings {
		all = append(all, candidates(recorded, second)...)
	}
	for _, c := range all {
		h := fnv.New64a()
		_, _ = fmt.Fprint(h, seed, c.Path(), seed) // a hash never fails
		c.rank = h.Sum64() * 0x9e3779b97f4a7c15
		for _, a := range c.aspects {
			uses[a.aspectKey] = cmp.Or(uses[a.aspectKey], new(int))
			a.uses = uses[a.aspectKey]
		}
	}
	slices.SortStableFunc(all, func(a, b *candidate) int { return cmp.Compare(a.rank, b.rank) })
	for len(all) > 0 && len(trials) < limit {
		best, most := 0, -1
		for i, c := range all {
			if worth := c.worth(); worth > most {
				best, most = i, worth
			}
		}
		for _, a := range all[best].aspects {
			*a.uses++
		}
		trials = append(trials, all[best].Trial)
		all = slices.Delete(all, best, best+1)
	}
	return trials
}

type candidate struct {
	Trial
	aspects []*aspect
	rank    uint64
}

// aspect is a part that several trials have in common.
type aspect struct {
	aspectKey
	weight int
	// uses counts the chosen trials that have it.
	uses *int
}

type aspectKey struct {
	Trial
	site string
}

// worth falls steeply with each use of an aspect.
func (c *candidate) worth() (sum int) {
	const scale, fall = 1 << 20, 16
	for _, a := range c.aspects {
		sum += a.weight * scale / (1 + fall**a.uses)
	}
	return sum
}

func candidates(recorded *Report, second []string) (all []*candidate) {
	for _, step := range recorded.Steps {
		for _, fault := range step.Faults {
			t := Trial{Activity: recorded.Activity, Backlog: recorded.Backlog, Step: step.Name, Fault: fault}
			all = append(all, &candidate{Trial: t, aspects: aspectsOf(t, step)})
			if !isolatesLeader(fault) || t.Backlog > 0 {
				continue
			}
			for _, then := range second {
				t.Then = then
				pair := aspectKey{Trial: Trial{Activity: t.Activity, Then: then}}
				weight := Named(t.Activity).weight
				all = append(all, &candidate{Trial: t, aspects: []*aspect{{aspectKey: pair, weight: 4 * weight * weight}}})
			}
		}
	}
	return all
}

func isolatesLeader(fault string) bool { return fault == IsolateLeader || fault == IsolateBoth }

func aspectsOf(t Trial, step Step) []*aspect {
	const siteWeight = 40
	weight := Named(t.Activity).weight
	of := func(weight int, shared Trial) *aspect {
		shared.Activity = t.Activity
		return &aspect{aspectKey: aspectKey{Trial: shared}, weight: weight}
	}
	site := aspectKey{Trial{Fault: t.Fault}, step.Site}
	switch {
	case t.Fault == FileError || t.Fault == ShortWrite:
		loaded := site
		loaded.Backlog = min(t.Backlog, 1) // later writes may hide the damage, or build on it
		return []*aspect{
			{aspectKey: site, weight: siteWeight}, {aspectKey: loaded, weight: 4}, of(1, Trial{Step: t.Step}),
		}
	case step.Site != "": // the test of crash recovery tries every disk state of most sites
		return []*aspect{{aspectKey: site, weight: weight}, of(1, Trial{Step: t.Step})}
	}
	kind, _, _ := strings.Cut(t.Step, ".")
	pair := weight
	if isolatesLeader(t.Fault) { // two leaders meet the half-finished activity
		pair *= 2
	}
	return []*aspect{
		of(2*weight, Trial{Step: t.Step}), of(3*weight, Trial{Fault: t.Fault}),
		of(weight, Trial{Fault: t.Fault, Backlog: t.Backlog + 1}), of(pair, Trial{Step: kind, Fault: t.Fault}),
	}
}
