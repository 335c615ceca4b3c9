package generate

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// denseShare is the percentage of seeds for which [Expiries] forces timers. Races between elections need many
// elections, which natural timeouts provide too slowly.
const denseShare = 15

// slowShare is the percentage of the other seeds that have a [bottleneck], and waitShare that with [slowTimers].
const slowShare, waitShare = 25, 10

const expiriesName = script.FuzzTimeouts

var forcedTimeouts = activity{"forced-timeouts", (*tour).dense, (*tour).hasPeers}

// Expiries generates a scenario in which timers run out. Each of its activities starts a timer, and withholds the
// messages that would stop the timer until just before, at, or after its deadline. The first [Turns] seeds have
// every activity, and the rules about timers.
func Expiries(seed uint64, u Setup) *script.Scenario {
	if s := inTurn(seed, u); s != nil {
		return s
	}
	t := newTour(seed, expiriesName, u)
	if (t.mustForce() || t.roll("dense").chance(denseShare)) && t.hasPeers() {
		t.perform(forcedTimeouts)
		return t.end()
	}
	if share := t.roll("pace").below(100); share < slowShare+waitShare {
		a := bottleneck
		if share < waitShare {
			a = slowTimers
		}
		if t.allows(a) {
			t.perform(a)
			return t.end()
		}
	}
	t.start()
	// A timer often goes wrong only the second time, so a run repeats a few activities. Later elections can repair a
	// stuck node, so some runs are short.
	themes := []activity{t.oneOf(timedActivities), t.oneOf(timedActivities), t.oneOf(timedActivities)}
	for limit := t.length + one(t.d, 1, 5*t.election, 9*t.election); ; t.recover() {
		t.perform(t.oneOf(themes))
		if t.length >= limit {
			break
		}
	}
	if t.d.chance(10) {
		t.freeze()
	} else {
		t.recover()
		t.wait(one(t.d, 0, 0, 0, 0, 0, 0, 4*t.election, 9*t.election)) // a timer that was left running may still fire
	}
	return t.end()
}

// mustForce reports whether the selected faults can make a timer expire only by force.
func (t *tour) mustForce() bool {
	forbids := t.fitter.forbids
	return forbids(subject.FaultDelay) && forbids(subject.FaultPartition) && forbids(subject.FaultCrash) &&
		(!forbids(subject.FaultTimeout) || !forbids(subject.FaultPause))
}

// start waits for the first leader. Clocks may differ from the start, as far as leases allow.
func (t *tour) start() {
	c := &t.s.Cluster
	if d := t.roll("clocks"); c.Reads == script.ReadsLease && d.chance(25) {
		for n := range c.Nodes {
			t.doFor(longestTime, script.SetClock{Drift: new(int64(c.ClockDrift) * one[int64](d, -1, -1, 1))}, named(n+1))
		}
	} else if t.length == 0 && t.setup.Subject.Capabilities().Has(capability.Logs) && d.chance(15) {
		t.add(script.Trigger{Kind: script.At}, script.SetClock{Jump: time.Hour}, named(d.between(1, c.Nodes)))
	}
	t.pick(leader)
	t.length += t.shortest + 2*t.roundTrip
	t.requests(2, 0)
	t.wait(t.upTo(t.election))
}

// recover ends an activity, and mostly leaves time for its consequences.
func (t *tour) recover() {
	t.release()
	t.wait(one(t.d, t.upTo(t.roundTrip), t.upTo(t.election), t.election+t.upTo(t.shortest)))
	if t.s.Clients.Every == 0 && t.d.chance(50) {
		t.requests(2, 0)
	}
}

// aim says when a wait ends, relative to a timer.
type aim int

const (
	// aimBefore, aimAt and aimAfter refer to the deadline that the node has really set.
	aimBefore aim = iota + 1
	aimAt
	aimAfter
	// aimNear refers to the timer's nominal length, because a node may compare times without setting a timer.
	aimNear
	// aimBeyond outlasts the timer, and aimRepeated lets it expire several times.
	aimBeyond
	aimRepeated
)

// expire waits for a timer of a node that has just started, and that should run for about some time.
func (t *tour) expire(node script.Selector, nominal time.Duration) {
	aim := one(t.d, aimBeyond, aimBeyond, aimRepeated, aimNear, aimNear, aimBefore, aimAt, aimAfter)
	if t.aim != 0 {
		aim = t.aim
	}
	switch aim {
	case aimRepeated:
		t.wait(nominal + 2*t.election + t.upTo(6*t.election))
	case aimBeyond:
		t.wait(nominal + t.shortest + t.upTo(t.election))
	case aimNear:
		margin := min(one(t.d, t.roundTrip, t.heartbeat), nominal)
		t.wait(nominal - margin + t.upTo(2*margin))
	default:
		t.meetDeadline(node, nominal, aim)
	}
}

// meetDeadline continues at one of a node's deadlines. A program or a core that counts ticks shows only its next
// wake-up, so the search starts shortly before the nominal time.
func (t *tour) meetDeadline(node script.Selector, nominal time.Duration, aim aim) {
	lead := one(t.d, time.Millisecond, 2*time.Millisecond, t.roundTrip)
	t.wait(max(nominal-lead-t.upTo(one(t.d, time.Millisecond, t.heartbeat)), 0))
	name := t.newName()
	t.do(script.Await{Name: name, Event: script.EventDeadline, Before: lead, Nodes: node, Within: t.election})
	t.anchor, t.delay = name, 0
	t.length += t.heartbeat
	// A thread needs some microseconds from its wake-up to the code that handles the timeout.
	offset := t.upTo(one(t.d, 20*time.Microsecond, 200*time.Microsecond, lead))
	t.wait(max(lead-time.Microsecond+time.Duration(aim-aimAt)*offset, 0)) // release takes that microsecond
}

// electionTime draws the nominal length of an election timer.
func (t *tour) electionTime() time.Duration {
	return one(t.d, t.shortest, t.shortest, t.d.within(t.shortest, t.election))
}

// dense adds a schedule of forced timeouts, holds, pauses and skews, in the cluster's time scale.
func (t *tour) dense() {
	const writtenFor = 300 // the election timeout of schedules, in milliseconds
	scale := func(d time.Duration) time.Duration { return d / time.Millisecond * (t.election / writtenFor) }
	scaleRange := func(r *script.DurationRange) *script.DurationRange {
		if r == nil {
			return nil
		}
		return new(span(scale(r.Min), scale(r.Max)))
	}
	scratch := &world{s: &script.Scenario{Cluster: t.s.Cluster}}
	scratch.addSchedule(timeoutSchedule(t.roll("schedule"))[RecordBytes:], timingKinds)
	for _, e := range scratch.s.Timeline {
		if skew, ok := e.Action.(script.SetTimers); ok {
			e.Action = script.SetTimers{Late: scaleRange(skew.Late), Early: scaleRange(skew.Early)}
		}
		t.delay = scale(e.Trigger.From)
		t.doFor(scale(max(e.Trigger.To-e.Trigger.From, 0)), e.Action, e.On)
	}
	t.length += scale(lastMoment)
}
