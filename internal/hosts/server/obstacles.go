package server

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
)

// This file explains what the hosts of the start-up check have run into.

// hosts returns the hosts that have booted.
func (d *TrialCluster) hosts() (hosts []*host) {
	for _, p := range d.file.Layout.All(d.file.StartupNodes()) {
		if d.cluster != nil && d.cluster.host(p) != nil {
			hosts = append(hosts, d.cluster.host(p))
		}
	}
	return hosts
}

// Waiting returns a node with a host that depends_on has not let start yet, and the reason. Otherwise both are nil.
func (d *TrialCluster) Waiting() (*Node, error) {
	for _, h := range d.hosts() {
		if h.node != nil && h.waitingFor != nil {
			return d.nodes[h.node.id], h.explainWait()
		}
	}
	return nil, nil
}

// explainWait follows the dependencies of a host to the one that holds it up. It returns nil if there is none.
func (h *host) explainWait() error {
	if h.waitingFor == nil {
		return nil
	}
	cause := h.cluster.host(h.waitingFor)
	for cause.waitingFor != nil {
		cause = h.cluster.host(cause.waitingFor)
	}
	reason := "has not completed; if it is meant to keep running, wait for started or healthy"
	switch r := h.cluster.record(cause.spec); {
	case r.lastExit != nil:
		reason = "does not stay up: " + r.lastExit.Error()
	case r.unhealthy != nil:
		reason = "is not healthy: " + r.unhealthy.Error()
	case !r.started:
		reason = "is still running an init command"
	}
	return fmt.Errorf("%s is still waiting for %s, which %s", h.spec.Name, cause.spec.Name, reason)
}

// OrderAllowance returns the time that the deadline of the check is extended by, for the health checks.
func (d *TrialCluster) OrderAllowance() (total time.Duration) {
	const limit = 10 * time.Minute
	for _, h := range d.hosts() {
		if r := h.cluster.record(h.spec); h.checkingHealth && !r.healthy {
			total = max(total, r.startedAt+patience(h.spec.Healthcheck))
		}
	}
	return min(max(total, d.LastDelayedStart()), limit)
}

// LastDelayedStart returns the latest time at which depends_on, init or a restart policy let a node's daemon start.
func (d *TrialCluster) LastDelayedStart() (latest time.Duration) {
	for _, h := range d.hosts() {
		r := h.cluster.record(h.spec)
		if h.node != nil && (h.spec.DependsOn != nil || h.spec.Init != nil) {
			latest = max(latest, r.startedAt)
		}
		for _, p := range h.daemons {
			if h.node != nil && p.restarts > 0 && p.process != nil && p.restarts <= maxFailedStarts {
				latest = max(latest, p.startedAt)
			}
		}
	}
	return latest
}

// NoteHosts records the time that the start order takes, and the exits during a check that has passed.
func (d *TrialCluster) NoteHosts() {
	if delay := d.LastDelayedStart(); delay > 0 && !d.found.Joins.staged() {
		d.found.Timing.Startup += Rounded(delay)
	}
	relays := func(h *host) bool { return h.node == nil && len(h.machine.Kernel.Listening()) > 0 }
	if slices.ContainsFunc(d.hosts(), relays) && d.decoder != nil && !d.decoder.Connected() && d.file.StartupNodes() > 1 {
		d.found.Notef("the nodes do not connect to each other; " +
			"if they talk through a service, partitions do not separate them")
	}
	for _, h := range d.hosts() {
		if r := d.cluster.record(h.spec); r.lastExit != nil && r.lastExit.Exit.Code != 0 {
			d.found.Notef("without faults, %s", describeExits(h, r))
		}
	}
}

func describeExits(h *host, r *hostRecord) string {
	if r.exits > 1 {
		return fmt.Sprintf("%v has exited %d times; the last time, %v", h.machine, r.exits, r.lastExit)
	}
	return fmt.Sprintf("on %v, %v", h.machine, r.lastExit)
}

// Obstacles names what the hosts have tried in vain, with the key of the server file that may help.
func (d *TrialCluster) Obstacles() string {
	var refused, unreachable, unresolved, readOnly, crossed, exits []string
	remedy, mountRemedy := "check the ports", ""
	for _, h := range d.hosts() {
		for _, address := range h.machine.Kernel.Refused() {
			if d.listens(h, address) {
				continue // it had not started yet
			}
			if d.isDown(address.Addr()) {
				continue // it refuses the right port too
			}
			refused = append(refused, d.describeAddress(address))
			ownHealthCheck := d.cluster.record(h.spec).unhealthy != nil && !d.MissesPeerAtLocalhost()
			if d.file.Layout.At(address.Addr()) == nil && !d.file.SharesLocalhost() && !ownHealthCheck {
				remedy = "if those are other nodes, set localhost: shared"
			}
		}
		for _, address := range h.machine.Unreachable() {
			unreachable = append(unreachable, address.String())
		}
		unresolved = append(unresolved, h.machine.Kernel.Unresolved()...)
		readOnly = append(readOnly, h.machine.Kernel.ReadOnlyPaths()...)
		if mount := h.machine.Kernel.CrossedMount(); mount != "" {
			crossed, mountRemedy = []string{mount}, "add data: ["+mount+"]"
		}
		r := d.cluster.record(h.spec)
		if r.lastExit != nil && (r.exits > 1 || r.final != nil && r.final.Exit.Code != 0) {
			exits = append(exits, "\n"+describeExits(h, r))
		}
	}
	readOnly = slices.DeleteFunc(readOnly, func(path string) bool { return strings.Contains(path, "__pycache__") })
	return obstacle("refused connections", refused, remedy) +
		obstacle("addresses that no host has", unreachable, "see ip, ports and services") +
		obstacle("unresolved names", unresolved, "see hostnames") + obstacle("read-only paths", readOnly, "see data") +
		obstacle("failed renames to the disk from another file system", crossed, mountRemedy) +
		d.loopbackListeners() + strings.Join(exits[:min(len(exits), maxObstacles)], "")
}

// EarlyHint names an obstacle that waiting does not remove, for a start-up that is slow to give up. It may return "".
func (d *TrialCluster) EarlyHint() string {
	if !d.file.SharesLocalhost() && d.MissesPeerAtLocalhost() {
		return "the nodes seem to look for each other at localhost; if so, set localhost: shared"
	}
	return strings.TrimSpace(d.loopbackListeners())
}

// describeAddress adds the name of the host, if the file gives it one.
func (d *TrialCluster) describeAddress(address netip.AddrPort) string {
	if p := d.file.Layout.At(address.Addr()); p != nil && (p.Service != nil || !p.IsMain()) {
		return fmt.Sprintf("%s:%d", p.Name, address.Port())
	}
	return address.String()
}

// listens reports whether an address, as a host sees it, has a listener that accepts the host's connections.
func (d *TrialCluster) listens(from *host, address netip.AddrPort) bool {
	to := d.file.Layout.At(address.Addr())
	return slices.ContainsFunc(d.hosts(), func(h *host) bool {
		if to != nil {
			return h.spec == to && h.machine.Kernel.Accepts(address)
		}
		return (h == from || d.file.SharesLocalhost()) && slices.Contains(h.machine.Kernel.Listening(), address.Port())
	})
}

// isDown reports whether a failure has ended the check while the host at an address had no listener at all.
func (d *TrialCluster) isDown(addr netip.Addr) bool {
	h := d.hostAt(addr)
	return d.world.Failure() != nil && h != nil && len(h.machine.Kernel.Listening()) == 0
}

// loopbackListeners names the ports that other hosts were refused at, because the program listens only on localhost.
func (d *TrialCluster) loopbackListeners() string {
	var addresses []string
	for _, from := range d.hosts() {
		for _, address := range from.machine.Kernel.Refused() {
			if h := d.hostAt(address.Addr()); h != nil && !h.machine.Kernel.Accepts(address) &&
				slices.Contains(h.machine.Kernel.Listening(), address.Port()) {
				addresses = append(addresses, d.describeAddress(address))
			}
		}
	}
	return obstacle("listening only on localhost", addresses, "bind to 0.0.0.0 or {ip}, or set localhost: shared")
}

func (d *TrialCluster) hostAt(addr netip.Addr) *host {
	if p := d.file.Layout.At(addr); p != nil {
		return d.cluster.host(p)
	}
	return nil
}

// SilentNode returns a node that has started but listens on no TCP port, or nil.
func (d *TrialCluster) SilentNode() *Node {
	for id := raftdef.NodeID(1); int(id) <= d.file.StartupNodes(); id++ {
		if n := d.cluster.nodes[id]; !n.serves() && !d.cluster.admission.holds(n.main) {
			return d.nodes[id]
		}
	}
	return nil
}

// maxObstacles is the most items of one kind that are shown.
const maxObstacles = 6

func obstacle(kind string, items []string, remedy string) string {
	items = slices.Compact(slices.Sorted(slices.Values(items)))
	if len(items) == 0 {
		return ""
	}
	shown := printable.Text(strings.Join(items[:min(len(items), maxObstacles)], ", "))
	return fmt.Sprintf("\n%s: %s (%s)", kind, shown, remedy)
}

// MissesPeerAtLocalhost reports whether a host was refused at a port of localhost on which only another host listens.
func (d *TrialCluster) MissesPeerAtLocalhost() bool {
	hosts := d.hosts()
	for _, from := range hosts {
		for _, address := range from.machine.Kernel.Refused() {
			listens := func(h *host) bool { return slices.Contains(h.machine.Kernel.Listening(), address.Port()) }
			if from.file.Layout.At(address.Addr()) == nil && !listens(from) && slices.ContainsFunc(hosts, listens) {
				return true
			}
		}
	}
	return false
}
