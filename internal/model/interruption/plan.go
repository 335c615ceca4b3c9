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
// A trial is worth what it adds to those before it. Every site of a file operation has its own error handling, so disk
// errors take two of five trials while a site is untried. The rest gives each step and fault of an activity its turn.
// The faults that fail a call to a peer take every seventh trial.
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
	const callShare = 7
	calls := slices.DeleteFunc(slices.Clone(all), func(c *candidate) bool { return !failsCall(c.Fault) })
	others := slices.DeleteFunc(all, func(c *candidate) bool { return failsCall(c.Fault) })
	trials := choose(others, limit-min(len(calls), limit/callShare))
	for i, t := range choose(calls, limit-len(trials)) {
		trials = slices.Insert(trials, min((i+1)*callShare-1, len(trials)), t)
	}
	return trials
}

// choose returns the trials of at most limit candidates, the most valuable first.
func choose(all []*candidate, limit int) (trials []Trial) {
	// A large program has hundreds of locks, which must not displace the other faults.
	const stallShare = 8
	for errors, stalls := 0, 0; len(all) > 0 && len(trials) < limit; {
		best := mostValuable(all, 5*errors <= 2*len(trials))
		if failsFile(all[best].Fault) {
			errors++
		}
		for _, a := range all[best].aspects {
			*a.uses++
		}
		trials = append(trials, all[best].Trial)
		if all[best].Fault == Stall {
			stalls++
		}
		all = slices.Delete(all, best, best+1)
		if stalls > limit/stallShare && len(trials)+len(all) > limit {
			all = slices.DeleteFunc(all, func(c *candidate) bool { return c.Fault == Stall })
		}
	}
	return trials
}

// mostValuable returns the index of the best candidate. Unless errors is set, a disk error is the last resort.
func mostValuable(all []*candidate, errors bool) (best int) {
	most := -1
	for i, c := range all {
		if worth := c.worth(); worth > most && (errors || !failsFile(c.Fault)) {
			best, most = i, worth
		}
	}
	return best
}

func failsFile(fault string) bool { return fault == FileError || fault == ShortWrite }

func failsCall(fault string) bool {
	return fault == Lose || fault == OutageLeader || fault == OutageTarget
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
			all = append(all, &candidate{Trial: t, aspects: aspectsOf(t, step)})
			if !IsolatesLeader(fault) || t.Backlog > 0 {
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

// IsolatesLeader reports whether a fault lets another node lead while it lasts.
func IsolatesLeader(fault string) bool { return fault == IsolateLeader || fault == IsolateBoth }

// The weights of aspects. An error at a new site outweighs anything else.
const (
	newSite = 2000
	// unit is the weight of a step that only repeats, or belongs to the load. An activity's own steps have ownStep units.
	unit, ownStep = 4, 6
)

func aspectsOf(t Trial, step Step) []*aspect {
	of := func(weight int, shared Trial) *aspect {
		shared.Activity = t.Activity
		return &aspect{aspectKey: aspectKey{Trial: shared}, weight: weight}
	}
	share, load := Named(t.Activity).weight, min(t.Backlog, 1)+1
	weight := unit * share
	if step.Typical {
		weight *= ownStep
	}
	site := aspectKey{Trial{Fault: t.Fault}, step.Site}
	switch {
	case failsFile(t.Fault):
		// In silence, no later write repairs the damage. Under load, later records follow a damaged one.
		loaded, again := aspectKey{Trial{Fault: t.Fault, Backlog: load}, step.Site}, unit
		if t.Backlog == 0 || t.Fault == ShortWrite {
			again = newSite / 8
		}
		first := newSite
		if !step.Typical {
			first, again = newSite/16, unit
		}
		return []*aspect{
			{aspectKey: site, weight: first}, {aspectKey: loaded, weight: again},
			of(ownStep*unit, Trial{Fault: t.Fault}), of(weight/share, Trial{Step: t.Step}),
		}
	case t.Fault == Stall && strings.Contains(t.Step, LockVerb):
		first := newSite / 16
		if step.Typical { // it continues another critical section
			first = newSite / 2
		}
		return []*aspect{{aspectKey: site, weight: first}, of(unit/load, Trial{Step: t.Step})}
	case t.Fault == TransientError: // these faults have few steps, and no other test stands in for them
		return []*aspect{{aspectKey: site, weight: newSite / 8}}
	case t.Fault == Overtake:
		return []*aspect{of(newSite/8, Trial{Step: t.Step, Fault: t.Fault})}
	case failsCall(t.Fault):
		return []*aspect{
			callAspect(t), of(ownStep*unit*share, Trial{Fault: t.Fault}), of(weight/2, Trial{Step: t.Step, Fault: t.Fault}),
		}
	case t.Step == RelayedRequest: // each load draws other request IDs after the restart
		return []*aspect{of(newSite/8, Trial{Step: t.Step, Fault: t.Fault, Backlog: load})}
	case step.Site != "": // the test of crash recovery tries every disk state of most sites
		return []*aspect{{aspectKey: site, weight: weight}, of(unit, Trial{Step: t.Step})}
	}
	pair := weight / 2
	if t.Fault == IsolateLeader { // two leaders meet the half-finished activity
		pair = weight
	}
	return []*aspect{
		of(weight, Trial{Step: t.Step}), of(pair, Trial{Step: t.Step, Fault: t.Fault}),
		of(pair/2, Trial{Step: t.Step, Fault: t.Fault, Backlog: load}),
		of(ownStep*unit*(share+1), Trial{Fault: t.Fault}), of(2*unit*share, Trial{Fault: t.Fault, Backlog: load}),
	}
}

// callAspect is the kind of a step's message, because each kind of call has its own error handling in all activities.
// A message that carries no state of its own is worth less, since a timer repeats it anyway.
func callAspect(t Trial) *aspect {
	_, noun, _ := strings.Cut(t.Step, "-sends-")
	noun, _, _ = strings.Cut(noun, "-to-")
	weight := newSite
	switch noun {
	case "heartbeat", "heartbeat-reply", "commit", "pre-vote-request", "pre-vote", "denial", "rejection":
		weight = unit
	}
	return &aspect{aspectKey: aspectKey{Trial{Fault: t.Fault}, noun}, weight: weight}
}
