package interrupt

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

// This file looks for lost wake-ups. A thread that is signaled just before it waits sleeps until the next signal, which
// any further traffic brings. So the signal must come from the last write before a silence.

const (
	// overlapRounds is the number of pairs of writes. One lock in delayOneIn is delayed.
	overlapRounds, delayOneIn = 40, 4
	// overlapTimeouts is how long a pair may take before the delays end, in election timeouts.
	overlapTimeouts = 2
)

// delaysThreads reports whether the trial is the fault-free write of a subject whose threads can be delayed. The probe
// tests no activity, so one run of it suffices.
func (x *sweepTrial) delaysThreads() bool {
	d := x.d
	return x.Trial == interruption.Trial{Activity: interruption.Write} && d.Clients() != nil && !d.Watch().Hidden() &&
		faultNamed(interruption.Stall).usable(d.Subject.Capabilities(), d.Allows)
}

// overlapWrites sends pairs of writes to an idle leader, while threads are briefly delayed at their locks. As with a
// lone request, an unserved write is a failure only if a further write is seen to release it.
func overlapWrites(x *sweepTrial) {
	d, leader := x.d, x.d.Leader()
	if leader == raftdef.None {
		return
	}
	term := d.Watch().Node(leader).Seen.Term
	stable := func() bool { return !d.Over() && d.Leader() == leader && d.Watch().Node(leader).Seen.Term == term }
	longest := max(min(d.Moment()/2, d.Cluster().Heartbeat/8), 1)
	end := x.delayLocks(longest)
	f := failure.Fields{Node: leader, Term: term, Text: "write"}
	var pair []*workload.Call
	for i := 0; i < overlapRounds && stable() && driver.Pending(pair) == 0; i++ {
		pair, f.From = []*workload.Call{d.Put(leader)}, d.World().Now()
		d.Wait(time.Duration(d.World().Draw("gap between writes", uint64(2*longest))))
		pair = append(pair, d.Put(leader))
		x.probed = d.Finish(d.Timeouts(overlapTimeouts), pair...) == len(pair) || x.probed
	}
	end()
	d.Finish(d.Timeouts(driver.Patience/2), pair...) // a server that is only slow serves them in this silence
	if driver.Pending(pair) == 0 || !stable() || d.CutShort() {
		return
	}
	f.To = d.World().Now()
	if d.Finish(d.Heartbeats(2), append(pair, d.Put(leader))...) == len(pair)+1 && stable() {
		d.FailAfterWait(needsTraffic, f)
	}
}

// delayLocks delays some threads of all nodes before they acquire a mutex, until end is called.
func (x *sweepTrial) delayLocks(longest time.Duration) (end func()) {
	w := x.d.World()
	f := x.d.Open("thread-delay", "threads are delayed at their locks, for up to "+longest.String(), x.d.Running()...)
	watch := func(decide func(operator.Lock) time.Duration) {
		for _, id := range x.nodes() {
			if node, ok := w.Process(id).(operator.Staller); ok {
				node.WatchLocks(decide)
			}
		}
	}
	watch(func(operator.Lock) time.Duration {
		if w.Draw("lock is delayed", delayOneIn) != delayOneIn-1 {
			return 0
		}
		f.Effects++
		return time.Duration(w.Draw("delay at a lock", uint64(longest)))
	})
	return func() {
		watch(nil)
		for _, id := range f.Nodes { // the last delays outlast the fault
			fault.ReportStall(w.Faults(), id, longest)
		}
		w.Faults().Close(f)
	}
}
