package native

import (
	"math"
	"net/netip"
	"slices"
	"time"

	"raftsim/internal/linux/kernel"
	"raftsim/raft/wal"
)

const never = time.Duration(math.MaxInt64)

// group is the hosts that share one [Env]: those of a node, or a single service. They share its timer and its disk.
type group struct {
	env Env
	// hosts starts with the main host.
	hosts []*Host
	// inbox holds the packets from the group itself and from services, until the timer fires.
	inbox []*kernel.Packet
	// contacted is set once data has arrived from outside the group.
	contacted bool
	// timerSerial invalidates the earlier timers of a service, which the simulator cannot cancel.
	timerSerial uint64
	disk        diskWork
}

// AddHost returns a further host of the same node, which [Host.PowerOn] completes. The node's events reach it through
// the main host.
func (h *Host) AddHost(name string) *Host {
	added := &Host{ID: h.ID, Name: name, Env: h.Env, simulation: h.simulation, earlierFaults: h.earlierFaults}
	h.group.add(added)
	return added
}

func (g *group) add(h *Host) {
	h.group, h.index, h.wakeAt = g, len(g.hosts), never
	g.hosts = append(g.hosts, h)
}

// running returns the hosts that have been powered on.
func (g *group) running() []*Host {
	if i := slices.IndexFunc(g.hosts, func(h *Host) bool { return h.Kernel == nil }); i >= 0 {
		return g.hosts[:i]
	}
	return g.hosts
}

// at returns the host with an address, or nil.
func (g *group) at(addr netip.Addr) *Host {
	for _, h := range g.running() {
		if slices.Contains(h.addrs, addr) {
			return h
		}
	}
	return nil
}

// arm sets the shared timer to the earliest time at which there is work.
func (g *group) arm() {
	next := never
	for _, h := range g.hosts {
		next = min(next, h.wakeAt)
	}
	if len(g.inbox) > 0 {
		next = min(next, g.env.Now())
	}
	switch main := g.hosts[0]; {
	case next == never:
	case !main.IsService():
		g.env.SetTimer(wakeTimer, next)
	default:
		g.timerSerial++
		serial := g.timerSerial
		g.env.World().At(next, func() {
			if serial == g.timerSerial {
				g.wake()
			}
		})
	}
}

// post queues a packet for the group's next timer event, which waits while the node is paused.
func (g *group) post(p *kernel.Packet) {
	g.inbox = append(g.inbox, p)
	g.arm()
}

// wake handles the shared timer. Every host is woken, and so renews its request.
func (g *group) wake() {
	inbox := g.inbox
	g.inbox = nil
	for _, h := range g.hosts {
		h.wakeAt = never
	}
	for _, h := range g.running() {
		h.run(h.Kernel.Wake)
	}
	for _, p := range inbox {
		g.deliver(p)
	}
}

func (g *group) deliver(p *kernel.Packet) {
	if h := g.at(p.To.Addr()); h != nil {
		g.contacted = g.contacted || len(p.Data) > 0 && g.at(p.From.Addr()) == nil
		h.run(func() { h.Kernel.Deliver(p) })
	}
}

// ticketBits is the size of a host's own sync tickets. The bits above hold its index in the group.
const ticketBits = 48

func (g *group) synced(ticket wal.SyncTicket, err error) {
	h := g.hosts[ticket>>ticketBits]
	h.run(func() { h.Kernel.Synced(uint64(ticket)&(1<<ticketBits-1), err) })
}

// kernelEnv adapts the environment of a group to the [kernel.Env] and [kernel.Disk] of one host.
type kernelEnv struct {
	Env
	host *Host
}

func (e kernelEnv) SetTimer(at time.Duration) {
	e.host.wakeAt = at
	e.host.group.arm()
}

func (e kernelEnv) Send(p *kernel.Packet) { e.host.send(p) }

func (e kernelEnv) StartSync(ticket uint64, finish func(ok bool)) {
	e.Env.StartSync(uint64(e.host.index)<<ticketBits|ticket, finish)
}

// Draw gives each further host its own streams, so that its draws do not shift those of the main host.
func (e kernelEnv) Draw(purpose string, n uint64) uint64 {
	if e.host.index > 0 {
		purpose = e.host.Name + ": " + purpose
	}
	return e.Env.Draw(purpose, n)
}
