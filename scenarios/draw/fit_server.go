package draw

import (
	"slices"
	"time"

	"raftsim/scenarios/script"
	"raftsim/scenarios/subject"
)

// bootstrapTime passes before the first fault. Many servers need every founding member to form a cluster.
const bootstrapTime = 700 * time.Millisecond

// outageRecovery is how long clients keep running after an outage, so that they can notice a lost write.
const outageRecovery = time.Second

// fitServer adapts a scenario to real servers. Their disks are opaque, so a missing sync shows only when a whole
// quorum loses a write, which ordinary crashes cause too rarely for runs this expensive.
func (f *fitter) fitServer() {
	// A server restarts to change its timeouts, which would add crashes that were not selected.
	f.s.Timeline = slices.DeleteFunc(f.s.Timeline, func(e script.Entry) bool {
		_, retimes := e.Action.(script.SetTimeouts)
		return retimes
	})
	f.s.Duration += bootstrapTime
	for i := range f.s.Timeline {
		switch t := &f.s.Timeline[i].Trigger; t.Kind {
		case script.At:
			t.From += bootstrapTime
		case script.During:
			t.From += bootstrapTime
			t.To += bootstrapTime
		}
	}
	d := f.roll("outage")
	if f.forbids(subject.FaultCrash) || !d.chance(30) {
		return
	}
	fate := one(d, script.FateLost, script.FateLost, script.FateDrawn, script.FateKept)
	if fate == script.FateLost {
		// Killing the servers first makes their earlier data durable. A cluster that loses everything only fails to start.
		f.appendOutage(script.FateKept)
	}
	f.appendOutage(fate)
}

// appendOutage extends the scenario by a crash of all nodes and the time to recover from it.
func (f *fitter) appendOutage(fate script.Fate) {
	all := script.Selector{Kind: script.SelAll}
	outage := script.Trigger{Kind: script.During, From: f.s.Duration, To: f.s.Duration + 50*time.Millisecond}
	f.s.Duration = outage.To + outageRecovery
	if fate != script.FateDrawn {
		f.add(outage, script.SetDisk{Unsynced: fate}, all)
	}
	f.add(outage, script.Crash{Nodes: all})
}
