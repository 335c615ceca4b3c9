package sim

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// EventKind is the type of an event.
type EventKind uint8

// Kinds of event.
const (
	// EventBoot: Node starts from its disk.
	EventBoot EventKind = iota + 1
	// EventMessage: Node receives Message from From.
	EventMessage
	// EventTimer: Timer fires on Node. Forced is set if it was injected.
	EventTimer
	// EventSync: Node's sync with Ticket is done.
	EventSync
	// EventRequest: Node receives Request from Client.
	EventRequest
	// EventAnswer: Client receives Response from From.
	EventAnswer
	// EventWake: Client wakes.
	EventWake
	// EventScript: a callback of World.At runs.
	EventScript
	// EventTimeouts: Node receives new Timeouts.
	EventTimeouts
	// EventDrop: a message, request or answer of From (or Client) to Node (or Client) does not arrive; see Drop.
	EventDrop
	// EventCrash: Node crashes, or ends after a halt. Orderly is set if it has shut down on request instead.
	EventCrash
	// EventPause and EventResume: Node stops and resumes handling events.
	EventPause
	EventResume
	// EventPartition: the nodes are split into groups.
	EventPartition
	// EventCut: the link from From to Node is blocked.
	EventCut
	// EventMend: one cut or partition is healed, or all cuts from From to Node.
	EventMend
	// EventHeal: every cut and partition is undone.
	EventHeal
	// EventLink: the link from From to Node changes, or all clients' links when both are raftdef.None.
	EventLink
	// EventTransfer: Node is asked to hand leadership to From.
	EventTransfer
	// EventReconfigure: Node is asked for Change.
	EventReconfigure
	// EventCompact: Node is asked to take a snapshot.
	EventCompact
	// EventWipe: the disk of Node is erased.
	EventWipe
	// EventClock: the clock of Node changes to Clock.
	EventClock
	// EventDisk: the disk settings of Node change to Disk.
	EventDisk
	// EventRot: a bit on the disk of Node flips.
	EventRot
	// EventHalt: Node halts or refuses to boot with Err after a disk fault. EventCrash follows.
	EventHalt
	// EventHold: messages from From to Node are held. EventRelease: the held messages are delivered.
	EventHold
	EventRelease
	// EventTimers: the timer jitter of Node changes to Timers.
	EventTimers
	// EventOutside: Node mirrors an action of the external process that it represents.
	EventOutside
)

// Drop is the reason a message was not delivered.
type Drop uint8

// Drop reasons.
const (
	// DropLost: random message loss.
	DropLost Drop = iota + 1
	// DropCut: the link was cut, when it was sent or when it should have arrived.
	DropCut
	// DropDown: the destination was down.
	DropDown
	// DropNowhere: there is no such node, or it is the sender itself.
	DropNowhere
)

// String formats the reason for traces.
func (d Drop) String() string {
	switch d {
	case DropLost:
		return "lost"
	case DropCut:
		return "link is cut"
	case DropDown:
		return "node is down"
	case DropNowhere:
		return "no such peer"
	}
	return "?"
}

// Event is one simulation step, or part of one. A fault or a drop at send time shares the ID of the current or most
// recent event. Kind determines which optional fields are set.
type Event struct {
	// ID numbers the event. Cause is the event that scheduled it, or 0. For a part of an event, Cause equals ID.
	ID, Cause EventID
	// At is the virtual time of the event.
	At   time.Duration
	Kind EventKind

	Node    raftdef.NodeID
	From    raftdef.NodeID
	Client  ClientID
	Timer   TimerID
	Forced  bool
	Orderly bool
	Drop    Drop
	Ticket  wal.SyncTicket
	Message Message
	// Request and Response must not be retained.
	Request  *kv.Request
	Response *Response
	// Timeouts is set for EventTimeouts, Change for EventReconfigure, Clock for EventClock, Disk for EventDisk, Timers
	// for EventTimers, and Err for EventHalt and for the EventCrash that follows [Env].Halt.
	Timeouts Timeouts
	Change   *Change
	Clock    Clock
	Disk     Disk
	Timers   Timers
	Err      error
	// Groups is set for EventPartition.
	Groups [][]raftdef.NodeID
	// Link is set for EventLink.
	Link Link

	// timerName is the process's own name for Timer, if it has one.
	timerName string
}

// String describes the event in one line.
func (e *Event) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "#%d %v %s", e.ID, e.At, e.what())
	if e.Cause != 0 && e.Cause != e.ID {
		fmt.Fprintf(&b, " (by #%d)", e.Cause)
	}
	return b.String()
}

func (e *Event) what() string {
	switch e.Kind {
	case EventBoot:
		return fmt.Sprintf("%v boots", e.Node)
	case EventMessage:
		return fmt.Sprintf("%v receives %s from %v", e.Node, e.Message.Name(), e.From)
	case EventTimer:
		if e.Forced {
			return fmt.Sprintf("%v has its %s forced", e.Node, timerName(e.Timer))
		}
		return fmt.Sprintf("%v has its %s fire", e.Node, cmp.Or(e.timerName, timerName(e.Timer)))
	case EventSync:
		return fmt.Sprintf("%v is told that sync %d is done", e.Node, e.Ticket)
	case EventRequest:
		return fmt.Sprintf("%v receives %s from client %d", e.Node, requestText(e.Request), e.Client)
	case EventAnswer:
		return fmt.Sprintf("client %d receives %s from %v", e.Client, responseText(e.Response), e.From)
	case EventWake:
		return fmt.Sprintf("client %d wakes", e.Client)
	case EventScript:
		return "script acts"
	case EventTransfer:
		return fmt.Sprintf("%v is asked to hand leadership to %v", e.Node, e.From)
	case EventReconfigure:
		return fmt.Sprintf("%v is asked to %v", e.Node, e.Change)
	case EventCompact:
		return fmt.Sprintf("%v is asked to take a snapshot", e.Node)
	case EventWipe:
		return fmt.Sprintf("the disk of %v is erased", e.Node)
	case EventClock:
		return fmt.Sprintf("the clock of %v is changed: %v", e.Node, e.Clock)
	case EventDisk:
		return fmt.Sprintf("the disk of %v is changed: %v", e.Node, e.Disk)
	case EventHold:
		return fmt.Sprintf("messages from %v to %v are held", e.From, e.Node)
	case EventRelease:
		return fmt.Sprintf("messages from %v to %v are released", e.From, e.Node)
	case EventTimers:
		return fmt.Sprintf("the timers of %v are changed: %v", e.Node, e.Timers)
	case EventOutside:
		return fmt.Sprintf("%v tells what it has done", e.Node)
	case EventRot:
		return fmt.Sprintf("a bit on the disk of %v flips", e.Node)
	case EventHalt:
		return fmt.Sprintf("%v gives up because of its disk: %v", e.Node, e.Err)
	case EventTimeouts:
		t := e.Timeouts
		return fmt.Sprintf("%v gets timeouts election %v..%v, heartbeat %v", e.Node, t.ElectionMin, t.ElectionMax, t.Heartbeat)
	case EventDrop:
		return e.dropText()
	case EventCrash:
		if e.Orderly {
			return fmt.Sprintf("%v has stopped", e.Node)
		}
		return fmt.Sprintf("%v crashes", e.Node)
	case EventPause:
		return fmt.Sprintf("%v pauses", e.Node)
	case EventResume:
		return fmt.Sprintf("%v resumes", e.Node)
	case EventPartition:
		return fmt.Sprintf("network splits into %v", e.Groups)
	case EventCut:
		return fmt.Sprintf("link from %s to %s is cut", end(e.From), end(e.Node))
	case EventMend:
		if e.Node == raftdef.None && e.From == raftdef.None {
			return "a cut is undone"
		}
		return fmt.Sprintf("link from %s to %s is mended", end(e.From), end(e.Node))
	case EventHeal:
		return "network heals"
	case EventLink:
		if e.Node == raftdef.None {
			return "clients' links change"
		}
		return fmt.Sprintf("link from %v to %v changes", e.From, e.Node)
	}
	return fmt.Sprintf("event of kind %d", e.Kind)
}

// end names an end of a link.
func end(id raftdef.NodeID) string {
	if id == raftdef.None {
		return "clients"
	}
	return id.String()
}

func (e *Event) dropText() string {
	switch {
	case e.Request != nil:
		return fmt.Sprintf("%s from client %d does not reach %v: %v", requestText(e.Request), e.Client, e.Node, e.Drop)
	case e.Response != nil:
		return fmt.Sprintf("%s from %v does not reach client %d: %v", responseText(e.Response), e.From, e.Client, e.Drop)
	case e.Message != nil:
		return fmt.Sprintf("%s from %v does not reach %v: %v", e.Message.Name(), e.From, e.Node, e.Drop)
	}
	return "something does not arrive: " + e.Drop.String()
}

func timerName(t TimerID) string {
	switch t {
	case 0:
		return "election timer"
	case 1:
		return "heartbeat timer"
	}
	return fmt.Sprintf("timer %d", t)
}

func requestText(r *kv.Request) string {
	if r.Op == kv.Execute {
		return fmt.Sprintf("%v %#.80q (session %d, seq %d)", r.Op, r.Value, r.Session, r.Seq)
	}
	return fmt.Sprintf("%v %q (session %d, seq %d)", r.Op, r.Key, r.Session, r.Seq)
}

func responseText(r *Response) string {
	return fmt.Sprintf("%v (session %d, seq %d)", r.Status, r.Session, r.Seq)
}
