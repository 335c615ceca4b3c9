package sim

import (
	"cmp"
	"errors"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// lifeCycle is the state of a node's process. Only the functions in this file change it.
//
//	     scheduleBoot            boot           Boot returns        setSuspension
//	down ───────────► scheduled ─────► booting ─────────────► running ◄───────► suspended
//	 ▲                    │               │                      │                  │
//	 └────────────────────┴───────────────┴────── takeDown ──────┴──────────────────┘
//
// takeDown follows a crash, a halt, a shutdown or a failed boot. [node.admit] decides what each state does with an
// input: a message, request, timer, completed sync or order.
type lifeCycle struct {
	state nodeState
	// suspendedBy holds the reasons why inputs have to wait. They overlap, and the process runs once none is left.
	suspendedBy suspension
	// epoch counts the calls of takeDown. Syncs, orders and open files carry it, so that none reaches a later process.
	epoch uint32
	// process is nil unless the node is running or suspended.
	process Process
	// held lists the inputs that wait for the end of a suspension, oldest first.
	held []queued
	// haltErr is the argument of Halt, which takes effect when the current call into the process returns.
	haltErr error
	// bootSeq identifies the queued event of a scheduled boot, because that of a canceled boot stays in the queue.
	bootSeq   uint64
	bootCause EventID
}

type nodeState uint8

const (
	down nodeState = iota
	scheduled
	booting
	running
	suspended
)

type suspension uint8

const (
	paused  suspension = 1 << iota // by [World.Pause]
	blocked                        // by [node.Block]
)

func (l *lifeCycle) up() bool             { return l.state == running || l.state == suspended }
func (l *lifeCycle) is(s suspension) bool { return l.suspendedBy&s != 0 }

// admit reports whether the process handles an input now. Otherwise it drops or holds the input. epoch identifies the
// process that the input is for; a packet is for whichever process it finds.
func (n *node) admit(e queued, epoch uint32) bool {
	return n.state == running && epoch == n.epoch || n.admitSlow(e, epoch)
}

// admitSlow is a function of its own so that admit is inlined; BenchmarkIdle3 shows the gain.
func (n *node) admitSlow(e queued, epoch uint32) bool {
	switch {
	case !n.up() || epoch != n.epoch:
		if e.inFlight() || e.kind() == queuedArrived { // only the drop of a packet is an event
			n.world.advance(e.at)
		}
		n.world.discard(e)
	case n.suspendedBy == blocked && e.kind() == queuedSync:
		return true
	case e.kind() == queuedMessage: // it has left the network, so later cuts and holds do not apply
		n.held = append(n.held, queued{what: queuedArrived.of(e.id(), e.ref())})
	default: // a request stays subject to cuts
		n.held = append(n.held, e)
	}
	return false
}

// discard frees an input that no process will handle.
func (w *World) discard(e queued) {
	switch e.kind() {
	case queuedMessage, queuedArrived, queuedRequest:
		w.net.drop(w.net.packets[e.ref()], DropDown)
	case queuedSync:
		w.syncs.remove(e.ref())
	case queuedOrder:
		w.orders.remove(e.ref())
	}
}

func (w *World) scheduleBoot(n *node) {
	n.state, n.haltErr, n.bootCause = scheduled, nil, w.cause
	n.bootSeq = w.queue.push(w.now, queuedBoot.of(uint16(n.id), 0))
}

// boot starts a node's process, unless a crash has canceled this boot.
func (w *World) boot(e queued) {
	n := w.nodes[e.id()-1]
	if n.state != scheduled || n.bootSeq != e.seq {
		return
	}
	w.now = e.at
	if w.faults.Defer(n.id, fault.Down) { // a stop has begun since the boot was scheduled
		n.state = down
		return
	}
	n.boots++
	n.state, n.haltErr, n.gaveUp = booting, nil, nil
	n.disk.failing = false
	n.disk.light(n.disk.spec.Crashes)
	w.counters.Boots++
	w.faults.Occur(n.id, fault.Boot)
	if w.counters.Rots > 0 && (n.disk.rotten() || w.Damaged(n.id)) {
		w.faults.Occur(n.id, fault.CorruptBoot)
	}
	w.begin(w.now, word(EventBoot, uint16(n.id), 0, n.boots), n.bootCause)
	if w.hooks.Trace != nil {
		w.trace(EventBoot, n.bootCause).Node = n.id
		w.show()
	}
	w.running = n.id
	p, err := n.start(n.id, n)
	w.running = raftdef.None
	halted := err == nil && n.haltErr != nil
	err = cmp.Or(err, n.haltErr)
	switch {
	case err != nil && w.gaveUp(n, err, n.disk.rotten()):
	case halted:
		w.exited(Failure{Kind: FailureHalt, Node: n.id, Err: n.haltErr})
	case err == nil && p == nil:
		w.fail(Failure{Kind: FailureBoot, Node: n.id, Err: errors.New("Boot returned neither a process nor an error")})
	case err != nil:
		w.exited(Failure{Kind: FailureBoot, Node: n.id, Err: err})
	default:
		n.process = p
		n.run()
		if w.hooks.Booted != nil {
			w.hooks.Booted(n.id)
		}
		w.after(n)
		if n.up() && w.faults.Defer(n.id, fault.Paused) {
			w.pause(n)
		}
		return
	}
	w.end(n, (*disk).exit)
}

// run enters the state running, or suspended if there is a reason. A process may block while it still boots.
func (l *lifeCycle) run() {
	l.state = running
	if l.suspendedBy != 0 {
		l.state = suspended
	}
}

// setSuspension replaces the reasons why inputs have to wait. After removing one, call [World.requeueHeld].
func (n *node) setSuspension(reasons suspension) {
	n.suspendedBy = reasons
	if n.up() {
		n.run()
	}
	change := fault.Runs
	if reasons != 0 {
		change = fault.Waits
	}
	n.reportPace(fault.Pace{Change: change})
}

// Block lets a process model a thread that waits in fsync. While it is blocked, its messages, requests and timers wait
// as they do during a pause, but completed syncs are still delivered. A crash ends the block.
func (n *node) Block(block bool) {
	n.busyEnd = 0
	if block && !n.is(blocked) {
		n.setSuspension(n.suspendedBy | blocked)
	} else if !block && n.is(blocked) {
		n.setSuspension(n.suspendedBy &^ blocked)
		n.world.requeueHeld(n)
	}
}

// requeueHeld schedules the events that waited for a node, in their original order. A blocked node gets only its syncs.
// Otherwise a sync could end the block midway, and later events would overtake those that were held again.
func (w *World) requeueHeld(n *node) {
	waiting := n.held[:0]
	for _, e := range n.held {
		if n.is(blocked) && e.kind() != queuedSync {
			waiting = append(waiting, e)
			continue
		}
		seq := w.queue.pushAgain(w.now, e.what)
		if e.kind() == queuedTimer {
			a := &n.timers[e.ref()]
			a.queued, a.seq = w.now, seq
		}
	}
	n.held = waiting
}

// Halt implements [Env].
func (n *node) Halt(err error) { n.haltErr = cmp.Or(n.haltErr, err, errors.New("no reason given")) }

// after follows every call into a process.
func (w *World) after(n *node) {
	w.running = raftdef.None
	if n.haltErr != nil {
		if !w.gaveUp(n, n.haltErr, false) {
			w.exited(Failure{Kind: FailureHalt, Node: n.id, Err: n.haltErr})
		} else if w.hooks.Touched != nil && n.up() {
			// Observers must see this last step, because its writes may be on the disk at the next boot.
			w.hooks.Touched(n.id)
		}
		w.end(n, (*disk).exit)
		return
	}
	if w.hooks.Touched != nil && n.up() {
		w.hooks.Touched(n.id)
	}
}

// end takes a node down as a crash, after a fault or a halt. Messages that it has sent stay in flight.
func (w *World) end(n *node, leave func(*disk)) {
	w.mark(Event{Kind: EventCrash, Node: n.id, Err: n.haltErr})
	w.counters.Crashes++
	w.takeDown(n, leave)
}

// takeDown ends the process with its timers and held inputs. leave decides which unsynced data stays on the disk.
func (w *World) takeDown(n *node, leave func(*disk)) {
	giveBack(n.process)
	n.state, n.suspendedBy, n.process = down, 0, nil
	n.busyFor, n.busyEnd = nil, 0
	n.epoch++
	n.disarm()
	for _, e := range n.held {
		w.discard(e)
	}
	n.held = n.held[:0]
	leave(&n.disk)
	w.faults.Stopped(n.id)
	if w.hooks.Stopped != nil {
		w.hooks.Stopped(n.id)
	}
}
