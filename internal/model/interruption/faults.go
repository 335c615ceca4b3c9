package interruption

import (
	"slices"
	"strings"
)

// faultRow has all that the plan knows about one fault.
type faultRow struct {
	name  string
	quota quota
	// aspects returns the parts that a trial of the fault has in common with others.
	aspects func(weighing) []*aspect
	// isolatesLeader is set if another node can lead while the fault lasts.
	isolatesLeader bool
}

// quota bounds the share of some faults among the trials chosen so far, as a fraction. The zero value is no bound.
type quota struct {
	share, of int
	// reserved is set if the faults get their share even if others are worth more.
	reserved bool
}

func faults() []faultRow {
	// Every site of a file operation has its own error handling, and a large program has hundreds of locks. Neither may
	// displace the other faults. A failed call is worth little by its aspects, but no rule stands in for it.
	fileErrors, stalls, calls := quota{2, 5, false}, quota{1, 8, false}, quota{1, 7, true}
	return []faultRow{
		{name: IsolateLeader, aspects: weighing.twoLeaders, isolatesLeader: true},
		{name: IsolateTarget, aspects: weighing.plain},
		{name: IsolateBoth, aspects: weighing.plain, isolatesLeader: true},
		{name: CrashLeader, aspects: weighing.plain},
		{name: CrashTarget, aspects: weighing.plain},
		{name: CrashAll, aspects: weighing.plain},
		{name: Delay, aspects: weighing.plain},
		{name: Overtake, aspects: weighing.rare},
		{name: OvertakeRestart, aspects: weighing.forgottenRequest},
		{name: FileError, quota: fileErrors, aspects: weighing.fileError},
		{name: ShortWrite, quota: fileErrors, aspects: weighing.shortWrite},
		{name: NoSpace, quota: fileErrors, aspects: weighing.noSpace},
		{name: ReadOnly, quota: fileErrors, aspects: weighing.readOnly},
		{name: TransientError, aspects: weighing.recovery},
		{name: Stall, quota: stalls, aspects: weighing.stall},
		{name: Lose, quota: calls, aspects: weighing.failedCall},
		{name: OutageLeader, quota: calls, aspects: weighing.failedCall},
		{name: OutageTarget, quota: calls, aspects: weighing.failedCall},
	}
}

// faultNamed returns the row of a fault, or the zero row.
func faultNamed(name string) faultRow {
	all := faults()
	if i := slices.IndexFunc(all, func(f faultRow) bool { return f.name == name }); i >= 0 {
		return all[i]
	}
	return faultRow{}
}

// IsolatesLeader reports whether a fault lets another node lead while it lasts.
func IsolatesLeader(fault string) bool { return faultNamed(fault).isolatesLeader }

// urgency orders the quotas for the next trial, given how many of the chosen trials a quota has taken. A fault beyond
// its share is the last resort.
func (q quota) urgency(taken, chosen int) int {
	const exhausted, available, due = 1, 2, 3
	switch {
	case q.reserved && (taken+1)*q.of <= (chosen+1)*q.share:
		return due
	case q.reserved, taken*q.of > chosen*q.share:
		return exhausted
	}
	return available
}

// The weights of aspects. An error at a new site outweighs anything else.
const (
	newSite = 2000
	// unit is the weight of a step that only repeats, or belongs to the load. An activity's own steps have ownStep units.
	unit, ownStep = 4, 6
)

// weighing is a trial and its step. Its methods are the aspects of the rows.
type weighing struct {
	Trial
	step Step
}

// load distinguishes an idle cluster from a loaded one.
func (w weighing) load() int { return min(w.Backlog, 1) + 1 }

// share is the activity's part of a limited number of runs.
func (w weighing) share() int { return Named(w.Activity).weight }

// weight is the worth of the step within its activity.
func (w weighing) weight() int {
	if w.step.Typical {
		return ownStep * unit * w.share()
	}
	return unit * w.share()
}

// of returns an aspect that the trials of this activity share.
func (w weighing) of(weight int, shared Trial) *aspect {
	shared.Activity = w.Activity
	return &aspect{aspectKey: aspectKey{Trial: shared}, weight: weight}
}

// site returns the aspect of the fault at the step's site, which all activities share.
func (w weighing) site(weight int) *aspect {
	return &aspect{aspectKey: aspectKey{Trial{Fault: w.Fault}, w.step.Site}, weight: weight}
}

func (w weighing) plain() []*aspect { return w.paired(w.weight() / 2) }

// twoLeaders values each step more, because two leaders meet the half-finished activity.
func (w weighing) twoLeaders() []*aspect { return w.paired(w.weight()) }

// paired gives each step and each fault of an activity its turn. pair is the weight of their combination.
func (w weighing) paired(pair int) []*aspect {
	if w.step.Site != "" { // the test of crash recovery tries every disk state of most sites
		return []*aspect{w.site(w.weight()), w.of(unit, Trial{Step: w.Step})}
	}
	return []*aspect{
		w.of(w.weight(), Trial{Step: w.Step}), w.of(pair, Trial{Step: w.Step, Fault: w.Fault}),
		w.of(pair/2, Trial{Step: w.Step, Fault: w.Fault, Backlog: w.load()}),
		w.of(ownStep*unit*(w.share()+1), Trial{Fault: w.Fault}),
		w.of(2*unit*w.share(), Trial{Fault: w.Fault, Backlog: w.load()}),
	}
}

// rare is for the faults that have few steps, and that no other test stands in for.
func (w weighing) rare() []*aspect {
	return []*aspect{w.of(newSite/8, Trial{Step: w.Step, Fault: w.Fault})}
}

// recovery values each step of a write and of a compaction, which a node must then repeat. Other activities add the
// sites that those two lack.
func (w weighing) recovery() []*aspect {
	if (w.Activity == Write || w.Activity == Compaction) && w.step.Typical {
		return []*aspect{w.site(newSite / 8), w.of(newSite/16, Trial{Step: w.Step, Fault: w.Fault})}
	}
	return []*aspect{w.site(newSite / 8)}
}

// forgottenRequest tries each load, because it draws other request IDs after the restart.
func (w weighing) forgottenRequest() []*aspect {
	if !w.step.Relayed {
		return w.plain()
	}
	return []*aspect{w.of(newSite/8, Trial{Step: w.Step, Fault: w.Fault, Backlog: w.load()})}
}

// fileError repeats a site in silence, where no later write repairs the damage.
func (w weighing) fileError() []*aspect { return w.failedFile(w.Backlog == 0 && !w.step.Opens) }

// shortWrite also repeats a site under load, where later records follow the damaged one.
func (w weighing) shortWrite() []*aspect { return w.failedFile(true) }

// noSpace values each file once, because the code that retries a sync is usually shared by its callers.
func (w weighing) noSpace() []*aspect {
	operation, _, _ := strings.Cut(w.step.Site, " ")
	return w.rareError(operation)
}

// readOnly fails all later changes too, so its first step matters little.
func (w weighing) readOnly() []*aspect { return w.rareError("") }

// rareError prefers a lone write, after which no compaction repairs the damage.
func (w weighing) rareError(site string) []*aspect {
	first := &aspect{aspectKey: aspectKey{Trial{Fault: w.Fault}, site}, weight: unit}
	if w.step.Typical {
		first.weight = newSite / 2 / w.load()
	}
	if w.step.Typical && w.Activity == Write {
		first.weight = newSite / w.load()
	}
	return []*aspect{first, w.site(unit)}
}

func (w weighing) failedFile(repeats bool) []*aspect {
	first, again := newSite/16, unit
	if w.step.Typical {
		first = newSite
	}
	if w.step.Typical && repeats {
		again = newSite / 8
	}
	loaded := &aspect{aspectKey: aspectKey{Trial{Fault: w.Fault, Backlog: w.load()}, w.step.Site}, weight: again}
	return []*aspect{
		w.site(first), loaded, w.of(ownStep*unit, Trial{Fault: w.Fault}), w.of(w.weight()/w.share(), Trial{Step: w.Step}),
	}
}

func (w weighing) stall() []*aspect {
	if !w.step.Lock {
		return w.plain()
	}
	first := newSite / 16
	if w.step.Typical { // it continues another critical section
		first = newSite / 2
	}
	aspects := []*aspect{w.site(first), w.of(unit/w.load(), Trial{Step: w.Step})}
	// A heartbeat passes the same site, but only a thread with an uncommitted entry can do harm in the next term.
	if w.step.Typical && w.Activity == Write && w.Backlog == 0 {
		aspects = append(aspects, &aspect{aspectKey: aspectKey{Trial{Activity: Write}, w.step.Site}, weight: newSite / 8})
	}
	return aspects
}

// failedCall values the kind of the step's message, because each kind of call has its own error handling.
func (w weighing) failedCall() []*aspect {
	kind := &aspect{aspectKey: aspectKey{Trial{Fault: w.Fault}, w.step.Message}, weight: newSite}
	if w.step.Repeated {
		kind.weight = unit
	} else if w.StartsLoneWrite(w.Step) { // no other trial loses the replies of a majority
		kind.weight = 2 * newSite
	}
	return []*aspect{
		kind, w.of(ownStep*unit*w.share(), Trial{Fault: w.Fault}), w.of(w.weight()/2, Trial{Step: w.Step, Fault: w.Fault}),
	}
}
