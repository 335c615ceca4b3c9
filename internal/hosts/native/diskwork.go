package native

import (
	"slices"
	"time"

	"raftsim/internal/fault"
)

// briefWork is within the tolerance of the timer checks, so shorter periods are not reported.
const briefWork = 8 * time.Millisecond

// diskWork is a period from the start of a sync until no sync is left and all threads are idle. A backlog of requests
// can hold a program up in this way long after the fault that has caused it.
type diskWork struct {
	active, reported bool
	// syncing is set if a sync was in progress after the last event, and synced is the last event during a sync.
	syncing       bool
	since, synced time.Duration
}

// reportDiskWork precedes an event, so that the timer checks know of the delay when they see the event's messages.
func (g *group) reportDiskWork() {
	d := &g.disk
	if length := g.env.World().Now() - d.since; d.active && !d.reported && length > briefWork {
		d.reported = true
		g.reportPace(fault.Busy, length)
	}
}

// trackDiskWork follows an event.
func (g *group) trackDiskWork() {
	d, now := &g.disk, g.env.World().Now()
	if d.syncing {
		d.synced = now
	}
	d.syncing = slices.ContainsFunc(g.running(), func(h *Host) bool { return h.Kernel.Syncing() })
	runs := func(h *Host) bool { return !h.Kernel.Idle() }
	switch {
	case !d.active:
		d.active, d.since = d.syncing, now
	case d.syncing:
	case now-d.synced > briefWork || !slices.ContainsFunc(g.running(), runs): // a thread that polls is never idle
		if d.reported {
			g.reportPace(fault.Idle, 0)
		}
		*d = diskWork{}
	}
}

func (g *group) reportPace(change fault.Change, by time.Duration) {
	if main := g.hosts[0]; !main.IsService() {
		fault.ReportPace(g.env.World().Faults(), fault.Pace{Node: main.ID, Change: change, By: by})
	}
}
