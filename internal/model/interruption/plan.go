package interruption

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	"raftsim/internal/util/lists"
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
// A trial is worth what it adds to those before it, and each [quota] limits the share of some faults.
func Plan(recordings []*Report, second []string, seed uint64, limit int) []Trial {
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
	var trials []Trial
	for taken := map[quota]int{}; len(all) > 0 && len(trials) < limit; {
		i := next(all, taken, len(trials))
		for _, a := range all[i].aspects {
			*a.uses++
		}
		taken[all[i].quota]++
		trials = append(trials, all[i].Trial)
		all = slices.Delete(all, i, i+1)
	}
	return trials
}

// next returns the index of the most valuable candidate among those whose quota is most urgent.
func next(all []*candidate, taken map[quota]int, chosen int) (best int) {
	var most [2]int
	for i, c := range all {
		if value := [2]int{c.quota.urgency(taken[c.quota], chosen), c.worth()}; slices.Compare(value[:], most[:]) > 0 {
			best, most = i, value
		}
	}
	return best
}

type candidate struct {
	Trial
	quota   quota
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

// worth falls steeply with each use of an aspect. It is relative to the cost, which grows with a long backlog.
func (c *candidate) worth() (sum int) {
	const scale, fall, writesPerRun = 1 << 16, 64, 24
	for _, a := range c.aspects {
		sum += a.weight * scale / (1 + fall**a.uses)
	}
	return sum / (1 + c.Backlog/writesPerRun)
}

func candidates(recorded *Report, second []string) (all []*candidate) {
	for _, step := range recorded.Steps {
		for _, fault := range step.Faults {
			t := Trial{Activity: recorded.Activity, Backlog: recorded.Backlog, Step: step.Name, Fault: fault}
			row := faultNamed(fault)
			all = append(all, &candidate{Trial: t, quota: row.quota, aspects: row.aspects(weighing{t, step})})
			if !row.isolatesLeader || t.Backlog > 0 {
				continue
			}
			for _, then := range second {
				t.Then = then
				pair := aspectKey{Trial: Trial{Activity: t.Activity, Then: then}}
				weight := newSite / 8 * Named(t.Activity).weight
				all = append(all, &candidate{Trial: t, aspects: []*aspect{{aspectKey: pair, weight: weight}}})
			}
		}
	}
	return all
}

// StallsBeyond returns a stall for each recorded site of some kind that is not listed, with the smallest backlog.
func StallsBeyond(sites []string, recordings []*Report, at func(StepKind) bool) (trials []Trial) {
	byBacklog := func(a, b *Report) int { return a.Backlog - b.Backlog }
	for _, r := range slices.SortedStableFunc(slices.Values(recordings), byBacklog) {
		for _, step := range r.Steps {
			if at(KindOf(step.Name)) && !slices.Contains(sites, step.LockSite) {
				sites = append(sites, step.LockSite)
				trials = append(trials, Trial{Activity: r.Activity, Backlog: r.Backlog, Step: step.Name, Fault: Stall})
			}
		}
	}
	return trials
}

// ReserveStalls returns at most limit stalls at sends and unlocks, and the recordings from which to [Plan] the rest.
func ReserveStalls(recordings []*Report, harnessed bool, limit int) (stalls []Trial, rest []*Report) {
	writes := func(loaded bool) []*Report {
		return slices.DeleteFunc(slices.Clone(recordings), func(r *Report) bool {
			return r.Activity != Write || loaded != (r.Backlog > 0)
		})
	}
	// A lone write is preferred, because the next leader replaces its entry in place during the stall.
	all := slices.Concat(writes(false), recordings)
	stalls = lists.AppendNew(StallsBeyond(nil, all, StepKind.Dispatches), StallsBeyond(nil, all, StepKind.Unguarded)...)
	if !harnessed {
		// Only a read reveals a lost write, and only a backlog has keys that are not overwritten. The program may have
		// hundreds of sites, so a set of stalls that does not fit is left to the plan's sample.
		backlogged := StallsBeyond(nil, writes(true), StepKind.Unguarded)
		for _, set := range [][]Trial{lists.AppendNew(stalls, backlogged...), backlogged} {
			if len(set) <= limit {
				return set, recordings
			}
		}
		return nil, recordings
	}
	for _, r := range recordings {
		others := *r
		others.Steps = slices.DeleteFunc(slices.Clone(r.Steps), func(s Step) bool { return KindOf(s.Name).Unguarded() })
		rest = append(rest, &others)
	}
	return stalls[:min(len(stalls), limit)], rest
}
