package generate

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// operator adds an operator's work to a scenario for real servers, and faults that are aimed inside them. Its times are
// those of the scenario before it is stretched.
type operator struct {
	*fitter
	*capability.Operator
	d dice
	// election is the longest election timeout.
	election time.Duration
	awaits   int
}

func (f *fitter) addOperations() {
	caps := f.under.Capabilities()
	if !caps.Has(capability.Operated) {
		return
	}
	o := &operator{fitter: f, Operator: caps.Operator, election: f.s.Cluster.ElectionTimeout.Max}
	for _, kind := range []struct {
		name    string
		percent int
		add     func()
	}{
		{"actions", 50, o.actions}, {"stops", 30, o.stops}, {"upgrades", 60, o.upgrades}, {"inside", 50, o.aimInside},
		{"stall", 20, o.stallFiles},
	} {
		if o.d = f.roll("operator " + kind.name); o.d.chance(kind.percent) {
			kind.add()
		}
	}
}

// try adds an entry if the subject and the selection allow its action.
func (o *operator) try(t script.Trigger, a script.Action, on ...script.Selector) {
	if o.supports(a) {
		o.add(t, a, on...)
	}
}

func (o *operator) anyNode() script.Selector {
	return one(o.d, leader, follower, script.Selector{Kind: script.SelRandom, Count: 1})
}

func (o *operator) actions() {
	if len(o.Actions) == 0 {
		return
	}
	for range o.d.between(1, 6) {
		on := one(o.d, o.anyNode(), o.anyNode(), all)
		o.try(o.d.moment(o.s.Duration), script.Run{Name: one(o.d, o.Actions...)}, on)
	}
}

// grace is usually the server's own. A short one interrupts the shutdown, which is a crash.
func (o *operator) grace() time.Duration {
	if o.d.chance(15) && !o.forbids(subject.FaultCrash) {
		return o.d.within(time.Microsecond, one(o.d, time.Millisecond, o.election/4))
	}
	return 0
}

func (o *operator) stops() {
	if o.d.chance(35) {
		o.rolling(o.s.Cluster.Nodes, func(s script.Stop) script.Action { return s })
		return
	}
	for range o.d.between(1, 3) {
		nodes := one(o.d, o.anyNode(), leader, script.Selector{Kind: script.SelMajority}, all)
		o.try(o.d.window(o.s.Duration, time.Second), script.Stop{Nodes: nodes, Grace: o.grace()})
	}
}

// upgrades may leave the versions mixed.
func (o *operator) upgrades() {
	count := one(o.d, o.s.Cluster.Nodes, o.d.between(1, o.s.Cluster.Nodes))
	o.rolling(count, func(s script.Stop) script.Action { return script.Upgrade(s) })
}

// rolling takes count nodes down, one after the other.
func (o *operator) rolling(count int, action func(script.Stop) script.Action) {
	start, first := o.d.time(0, o.s.Duration/3), o.d.below(o.s.Cluster.Nodes)
	turn := ((o.s.Duration - start) / time.Duration(count)).Truncate(time.Millisecond)
	if turn < 2*time.Millisecond {
		return
	}
	for i := range count {
		from := start + time.Duration(i)*turn
		window := script.Trigger{Kind: script.During, From: from, To: from + o.d.time(time.Millisecond, turn/2)}
		o.try(window, action(script.Stop{Nodes: named(1 + (first+i)%o.s.Cluster.Nodes), Grace: o.grace()}))
	}
}

// aimInside adds chains that set a server to work, await a step of that work, and inject a fault there.
func (o *operator) aimInside() {
	for range o.d.between(1, 3) {
		if !o.supports(script.Crash{}) && !o.supports(script.Pause{}) {
			return
		}
		start := o.await(o.d.moment(o.s.Duration*2/3), script.Await{Nodes: o.anyNode()})
		step := o.provoke(start)
		if o.d.chance(30) { // any of the following operations, which the start-up check may not have seen
			step = o.await(after(step), script.Await{
				Event: script.EventFile, Count: o.d.between(1, 8), Nodes: nodeOf(step), Within: o.election,
			})
		}
		o.strike(step)
	}
}

func after(await string) script.Trigger { return script.Trigger{Kind: script.When, After: await} }

func afterFor(await string, length time.Duration) script.Trigger {
	return script.Trigger{Kind: script.When, After: await, For: length}
}

func nodeOf(await string) script.Selector {
	return script.Selector{Kind: script.SelAwaited, Name: await}
}

// await adds an await, and returns its name.
func (o *operator) await(t script.Trigger, a script.Await) string {
	o.awaits++
	a.Name = "inside-" + strconv.Itoa(o.awaits)
	o.add(t, a)
	return a.Name
}

// provoke starts some work on the node of an await, and returns the await of a step in that work.
func (o *operator) provoke(start string) string {
	node := nodeOf(start)
	switch choice := o.d.below(10); {
	case choice >= 6 && len(o.Actions) > 0 && !o.forbids(subject.FaultAction):
		action := one(o.d, o.Actions...)
		step := o.awaitLandmark(start, capability.PhaseAction, action, o.election)
		o.add(after(start), script.Run{Name: action}, node)
		return step
	case choice == 5 && o.supports(script.Stop{}):
		step := o.awaitLandmark(start, capability.PhaseStop, "", o.election)
		o.add(afterFor(start, o.election), script.Stop{Nodes: node})
		return step
	case choice == 4 && o.supports(script.Crash{}):
		return o.crashAndAwaitRecovery(start)
	case choice == 3 && o.supports(script.Partition{}):
		return o.catchUp(start)
	}
	o.snapshotOften()
	step := o.awaitLandmark(start, capability.PhaseServing, "", 2*o.election)
	o.load(start, o.election)
	return step
}

// snapshotOften matters only to a server whose file passes {snapshot_every} on.
func (o *operator) snapshotOften() {
	if c := &o.s.Cluster; c.SnapshotEvery == 0 || c.SnapshotEvery > 20 {
		c.SnapshotEvery = one(o.d, 5, 10, 20)
	}
}

func (o *operator) load(start string, within time.Duration) {
	if o.s.Clients.Count > 0 && o.under.Capabilities().Has(capability.Writes) {
		o.add(after(start), script.Burst{Requests: o.d.between(10, 40), Within: within})
	}
}

// catchUp has a node miss some writes, and awaits a change of its directories, as when it installs a snapshot.
func (o *operator) catchUp(start string) string {
	o.snapshotOften()
	length := o.d.time(o.election, 2*o.election)
	o.add(afterFor(start, length), script.Partition{Groups: []script.Selector{nodeOf(start), others}})
	o.load(start, length)
	return o.await(script.Trigger{Kind: script.When, After: start, Delay: min(length, o.s.Duration)}, script.Await{
		Event: one(o.d, script.EventFileCreate, script.EventFileRename, script.EventFileRemove),
		Nodes: nodeOf(start), Within: 2 * o.election,
	})
}

func (o *operator) crashAndAwaitRecovery(start string) string {
	downtime := o.crash(start)
	return o.awaitLandmark(start, capability.PhaseRecover, "", downtime+o.election)
}

// awaitLandmark awaits one of the events that a phase is known to have, or else any operation on a file. Each kind of
// event is equally likely, so the rare steps of a snapshot are hit as often as the writes to the log.
func (o *operator) awaitLandmark(start string, phase capability.Phase, action string, limit time.Duration) string {
	await := script.Await{Event: script.EventFile, Count: o.d.between(1, 8), Nodes: nodeOf(start), Within: limit}
	known := slices.DeleteFunc(slices.Clone(o.Landmarks), func(l capability.Landmark) bool {
		return l.Phase != phase || l.Action != action
	})
	class := one(o.d, script.EventFile, script.EventFile, script.EventFile, script.EventLog, script.EventAssertion)
	for _, class := range []script.Event{class, script.EventFile} {
		candidates := slices.DeleteFunc(slices.Clone(known), func(l capability.Landmark) bool {
			return l.Event != class && (class != script.EventFile || !l.Event.OnFiles())
		})
		if len(candidates) > 0 {
			l := one(o.d, candidates...)
			await.Event, await.Match, await.Count = l.Event, l.Match, o.d.between(1, l.Count)
			break
		}
	}
	if await.Count == 1 {
		await.Count = 0
	}
	return o.await(after(start), await)
}

// strike injects a fault at the moment and the node of an await.
func (o *operator) strike(step string) {
	node, length := nodeOf(step), o.d.time(o.election/4, 2*o.election)
	var other script.Action
	switch o.d.below(10) {
	case 7:
		other = script.Pause{Nodes: node}
	case 8:
		other = one(o.d, script.SetDisk{Full: true}, script.SetDisk{FailSyncs: true})
	case 9:
		other = one[script.Action](o.d, script.Stop{Nodes: node}, script.Partition{Groups: []script.Selector{node, others}})
	}
	switch {
	case other != nil && o.supports(other) && script.GoesWithOn(other):
		o.add(afterFor(step, length), other, node)
	case other != nil && o.supports(other):
		o.add(afterFor(step, length), other)
	case !o.supports(script.Crash{}):
		o.add(afterFor(step, length), script.Pause{Nodes: node})
	case o.d.chance(25): // the repair of the first crash is interrupted, too
		o.crash(o.crashAndAwaitRecovery(step))
	default:
		o.crash(step)
	}
}

// crash crashes the node of an await, and returns for how long.
func (o *operator) crash(step string) time.Duration {
	downtime := o.d.time(time.Millisecond, one(o.d, o.election/10, o.election))
	if fate := one(o.d, script.FateDrawn, script.FateKept, script.FateLost); fate != script.FateDrawn {
		o.add(afterFor(step, downtime), script.SetDisk{Unsynced: fate}, nodeOf(step))
	}
	o.add(afterFor(step, downtime), script.Crash{Nodes: nodeOf(step)})
	return downtime
}

// corruption returns a bit flip. On a server it hits the files that the server file lists, or else any that the server
// was seen to write.
func (f *fitter) corruption(d dice) script.RotDisk {
	caps := f.under.Capabilities()
	if !caps.Has(capability.Operated) {
		return script.RotDisk{Snapshot: d.chance(30)}
	}
	patterns := caps.Operator.Rot
	if len(patterns) == 0 {
		patterns = []string{"**"}
		for _, l := range caps.Operator.Landmarks {
			if l.Event == script.EventFileWrite && l.Phase == capability.PhaseServing {
				patterns = append(patterns, l.Match)
			}
		}
	}
	return script.RotDisk{Files: asFilePattern(one(d, patterns...))}
}

// asFilePattern prefixes a bare name, which a scenario file would take for a word.
func asFilePattern(pattern string) string {
	if !strings.ContainsAny(pattern, "/*") {
		return "**/" + pattern
	}
	return pattern
}
