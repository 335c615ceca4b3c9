package provoke

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// Audit makes the nodes show their state. An isolated node campaigns, and its request gives its term and the end of
// its log. The audit listens to those requests, cuts the power of all nodes and listens again. Then it lets the cluster
// recover, and reads every key.
func Audit(env Env, want script.Audit) {
	d := newDriver(env, want.Without)
	defer d.Close()
	d.Trace().groups = func(string) bool { return true }
	d.note("the audit begins")
	listens := d.readsMessages() && d.allows(subject.FaultDelay)
	if listens {
		leader := d.Watch().Leader() // it would not campaign
		d.isolateAll()
		listenToGroups(d, d.timeouts(3), func() { d.listen(without(d.running(), leader)) })
	}
	if d.allows(subject.FaultCrash) && !d.Over() {
		d.crash(d.running()...)
		d.wait(outage)
		healed := !d.Over() && env.Heal()
		if healed && listens {
			listenToGroups(d, d.timeouts(3)+d.bootTime(), func() { d.listenAfterBoot(d.voters()) })
		}
	}
	d.recover()
}

// listenToGroups runs listen, and then waits for the rest of the limit until each running voter of each secondary
// group has campaigned or shown that it leads.
func listenToGroups(d *driver, limit time.Duration, listen func()) {
	type voter struct {
		group string
		id    raft.NodeID
	}
	silent, end := map[voter]bool{}, d.World().Now()+limit
	for _, g := range d.Watch().Groups() {
		for _, id := range g.Voters {
			if d.World().Up(id) {
				silent[voter{g.Name, id}] = true
			}
		}
	}
	d.Watch().OnGroupWire = func(m *wire.Message, delivered bool) {
		if !delivered && (m.Kind == wire.Vote || m.Kind == wire.PreVote || m.Kind.FromLeader()) {
			delete(silent, voter{m.Group, m.From})
		}
	}
	listen()
	d.until(max(end-d.World().Now(), 0), func() bool { return len(silent) == 0 })
	d.Watch().OnGroupWire = nil
}
