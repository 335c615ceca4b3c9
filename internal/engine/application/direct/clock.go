package direct

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/statemachine"
)

// A fake clock cannot go back, and a process gets only one, because channels that a package creates on first use belong
// to it. The reference therefore stays in 2000, and the replica of each trial with waits runs in a further process.

// lateStart moves the dates that a generator counts from 1970 past the reference's clock. Both machines would otherwise
// find everything expired.
const lateStart = 33 * 365 * 24 * time.Hour

// tryClock runs the trials with waits, and returns their first failure, shrunk, or nil.
func (t *Tester) tryClock() *Failure {
	if t.onlyClock { // another bug in Snapshot or Restore would end each trial, and its control, at a restart
		if f := t.tryClockWith(statemachine.Wait); f != nil {
			return f
		}
	}
	return t.tryClockWith(statemachine.Wait, statemachine.Restart)
}

// tryClockWith is [Tester.tryClock] with only some kinds of step beside the commands.
func (t *Tester) tryClockWith(kept ...statemachine.Op) *Failure {
	const wait, restart = statemachine.Wait, statemachine.Restart
	positions := max(3, min(mostPositions, bytesPerTrial/(t.largest+1)))
	for _, c := range []struct {
		sample sample
		ops    []statemachine.Op
	}{
		// A wait before New works even if the machine's goroutines hold the clock back.
		{sample{commands: 300, start: lateStart}, nil},
		{sample{commands: 200}, []statemachine.Op{wait}},
		{sample{commands: 400, start: lateStart}, []statemachine.Op{wait, restart, wait}},
		{sample{commands: 1000, start: lateStart, jumps: true}, []statemachine.Op{wait}},
	} {
		log, cut := t.generate(c.sample)
		if cut != nil {
			t.limitSample(cut)
			log = log[:max(len(log)-1, 0)]
		}
		t.log = withReachableDates(log)
		draw := c.sample.draws(planStream)
		steps := slices.Concat([]step{{Op: wait, Pause: firstPause}}, onBoth(t.log), []step{{Op: restart}})
		if c.ops != nil {
			steps = rationWaits(interleave(t.log, draw, positions, c.ops...), draw)
		}
		if f := t.tryWaits(restrict(steps, kept), t.diagnose); f != nil {
			return f
		}
	}
	return nil
}

// tryWaits runs a trial with waits, and returns its reduced failure, or nil. It blames the clock only if the replica's
// process agrees when no time passes: a correct machine may use a key that each process draws at random.
func (t *Tester) tryWaits(steps []step, reduce func(*Failure) *Failure) *Failure {
	const controls = 10 // a key may decide only a few bits
	f := t.run(steps, false)
	if f == nil {
		return nil
	}
	if simpler := t.repeat(withoutWaits(f.Steps), repetitions, false); simpler != nil {
		if t.onlyClock {
			return nil
		}
		return reduce(simpler)
	}
	for range controls {
		other, completed := t.compareApart(withoutWaits(steps))
		if other != nil {
			t.childLost, t.clockLimit = true, Limit{
				Reason: "a machine in another process differs even if no time passes: " + statemachine.Abridge(other.Text),
				Remedy: "unless that is a bug, give every process the same keys and settings in this test",
			}
		}
		if other != nil || !completed {
			return nil
		}
	}
	return reduce(f)
}

func (t *Tester) limitClock(l Limit) { t.clockLimit = cmp.Or(t.clockLimit, l) }

// runApart is [Tester.run] for a trial with waits.
func (t *Tester) runApart(steps []step) *Failure {
	f, _ := t.compareApart(steps)
	return f
}

// compareApart runs the replica of a trial in another process, and returns its first difference from the reference, or
// nil. A panic or an error is only a limit, because a correct machine may refuse the fake dates.
func (t *Tester) compareApart(steps []step) (_ *Failure, completed bool) {
	const commandsPerProcess = 5000 // which take about as long as its start
	if t.childLost {
		t.workLimit = 0
		return nil, false
	}
	t.work += commandsPerProcess
	x := &trial{Tester: t, steps: slices.Clone(steps), expected: map[int]state{}, apart: true}
	f := t.using(x.runReference, &x.reference)
	if f == nil {
		q := Request{Task: Replica, Type: t.machineType, Closes: t.closes, Steps: x.steps, Queries: t.queries}
		q.Installs = map[int][]byte{}
		for i, s := range x.steps {
			if s.Op == statemachine.Install {
				q.Installs[i] = x.expected[i].snapshot
			}
		}
		r, lost := t.host.Launch(q, t.canceled)
		if lost != (Limit{}) { // a stall costs seconds, so no further process starts
			t.childLost, t.clockLimit = true, lost
			return nil, false
		}
		t.limitClock(r.Limit)
		f = x.firstDifference(&r)
	}
	if f != nil && f.symptom != differs {
		t.clockLimit = failsInChild(f)
		return nil, false
	}
	return f, true
}

// firstDifference compares the replica's states with the reference's. A snapshot may carry the time at which it was
// taken, so two that differ are both restored here, and compared again.
func (x *trial) firstDifference(r *Reply) *Failure {
	for i := range r.Steps {
		snapshot, taken := r.Snapshots[i]
		if !taken {
			continue
		}
		f := x.Guard(func() {
			if text := x.compareSnapshots(snapshot, x.expected[i].snapshot); text != "" {
				panic(&Failure{Text: "a replica " + text, ofState: true})
			}
		})
		if f != nil {
			f.Steps = r.Steps[:i+1]
			return f
		}
	}
	return r.failure()
}

// answerAsReplica executes the replica's part of a trial in a child process.
func (t *Tester) answerAsReplica(q Request) Reply {
	x := &trial{Tester: t, steps: q.Steps, expected: map[int]state{}, apart: true}
	r := Reply{Snapshots: map[int][]byte{}}
	f := t.Guard(func() {
		lags := false
		for i, s := range x.steps {
			x.expected[i] = state{snapshot: q.Installs[i]}
			x.advance(i)
			lags = s.Op == statemachine.Miss || lags && s.Op != statemachine.Install
			if !lags && x.comparesAfter(i) {
				r.Snapshots[i] = t.snapshot(x.machine())
			}
		}
		x.persist()
		x.machine().Close()
	})
	r.Steps, r.Limit = x.steps[:x.done], t.clockLimit
	if f != nil {
		f.Steps = r.Steps
	}
	r.setFailure(f)
	return r
}
