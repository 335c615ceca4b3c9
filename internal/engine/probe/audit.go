// Package probe makes nodes show state that their messages do not: their data, their members, their terms and logs
// after a power failure, and their snapshots. Rules and interruptions share these probes.
package probe

import (
	"fmt"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// AuditReport says what an audit was able to do.
type AuditReport struct {
	// CutPower is set if all nodes have lost power. SawState is set if they have then shown their terms, logs or keys.
	CutPower, SawState bool
	// MissingQuorum is the result of [MissingQuorum].
	MissingQuorum string
}

// Audit makes the nodes show their state. An isolated node campaigns, and its request gives its term and the end of
// its log. The audit listens to those requests, cuts the power of all nodes and listens again. Then it lets the cluster
// recover, and reads every key.
func Audit(env driver.Env, want script.Audit) (report AuditReport) {
	d := driver.New(env, want.Without)
	defer d.Close()
	d.Trace().Groups = func(string) bool { return true }
	d.Note("the audit begins")
	listens := d.ReadsMessages() && d.Allows(subject.FaultDelay)
	if listens {
		leader := d.Watch().Leader() // it would not campaign
		d.IsolateAll()
		listenToGroups(d, d.Timeouts(3), func() { d.Listen(nodeset.Without(d.Running(), leader)) })
	}
	if d.Allows(subject.FaultCrash) && !d.Over() {
		d.Crash(d.Running()...)
		report.CutPower = true
		d.Wait(driver.Outage)
		healed := !d.Over() && env.Heal()
		if healed && listens {
			listenToGroups(d, d.Timeouts(3)+d.BootTime(), func() { d.ListenAfterBoot(d.Voters()) })
		}
	}
	d.Recover()
	readsKeys := d.Clients() != nil && d.ChecksReads() && len(d.Clients().UsedKeys())+len(d.Clients().UsedCounters()) > 0
	report.SawState = listens || readsKeys || report.CutPower && d.Watch().Capabilities().Has(capability.Terms)
	report.MissingQuorum = MissingQuorum(d)
	return report
}

// MissingQuorum describes a cluster in which too few voters have come back after all faults ended, or returns "". The
// progress check requires nothing of such a cluster, so its probes have shown nothing.
func MissingQuorum(d *driver.Driver) string {
	if d.Over() || len(d.Running()) >= d.Majority() {
		return ""
	}
	return fmt.Sprintf("only %d of %d voters came back with their data, so no leader could show the cluster's state",
		len(d.Running()), len(d.Voters()))
}

// listenToGroups runs listen, and then waits for the rest of the limit until each running voter of each secondary
// group has campaigned or shown that it leads.
func listenToGroups(d *driver.Driver, limit time.Duration, listen func()) {
	type voter struct {
		group string
		id    raftdef.NodeID
	}
	silent, end := map[voter]bool{}, d.World().Now()+limit
	for _, g := range d.Watch().Groups() {
		for _, id := range g.Voters {
			if d.World().Up(id) {
				silent[voter{g.Name, id}] = true
			}
		}
	}
	remove := observe.ListenToGroups(d.Watch(), func(m *wire.Message, delivered bool) {
		if !delivered && (m.Kind == wire.Vote || m.Kind == wire.PreVote || m.Kind.FromLeader()) {
			delete(silent, voter{m.Group, m.From})
		}
	})
	listen()
	d.Until(max(end-d.World().Now(), 0), func() bool { return len(silent) == 0 })
	remove()
}
