package sim

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// A world has to end, and in bounded memory, whatever its processes do. So it is looked at every now and then, at a cost that no event notices.
const (
	// mostAtOnce is how many events may happen within leastAdvance: far more than clients ask for in one burst.
	mostAtOnce   = 1 << 26
	leastAdvance = time.Millisecond
	// mostUnderWay is how many messages may be on their way at a time, which takes some 500 MB. A burst can be half as many.
	mostUnderWay = 1 << 21
	// eachLook is how many events there are between two looks.
	eachLook = 1 << 16
	// eachReport is the number of events between two progress reports.
	eachReport = 1 << 5
	// A message storm is stormMessages deliveries with fewer than one timer or client request per stormRatio of them.
	stormMessages = 1 << 20
	stormRatio    = 1 << 10
)

// patience is how long a world goes on like this.
type patience struct {
	// next is the event after which look is called again, and nextCheck the one after which it checks the limits.
	next, nextCheck EventID
	// since is the event from which on time has not come further than at.
	since EventID
	at    time.Duration
	// atOnce and underWay are the limits.
	atOnce   EventID
	underWay int
	// delivered and stimuli are the counters at windowStart, when the current window of the storm check began.
	delivered, stimuli uint64
	windowStart        time.Duration
	progress           func()
	// afterEvent is set by [World.AfterEvents], and nextReport is the event after which progress is called again.
	afterEvent func()
	nextReport EventID
}

// OnProgress has report called every few events, so that a watchdog can tell a busy simulation from a stuck process.
// It does not affect the run.
func (w *World) OnProgress(report func()) { w.patience.progress = report }

// AfterEvents has f called after each event, while [World.Event] and [World.Now] still describe that event. It replaces
// an earlier function, and does not affect the run.
func (w *World) AfterEvents(f func()) { w.patience.afterEvent, w.patience.next = f, max(w.event, 1) }

// storm describes a message storm, in which messages only cause further messages. Its Count is 0 if there is none.
func (w *World) storm() failure.Fields {
	p := &w.patience
	delivered := w.counters.Delivered - p.delivered
	if delivered < stormMessages {
		return failure.Fields{}
	}
	stimuli := w.counters.Timers + w.counters.Requests - p.stimuli
	if stimuli*stormRatio < delivered {
		elapsed := (w.now - p.windowStart).Round(time.Millisecond)
		return failure.Fields{Count: delivered, Duration: elapsed, Text: w.busiestSender()}
	}
	p.delivered += delivered
	p.stimuli += stimuli
	p.windowStart = w.now
	return failure.Fields{}
}

// busiestSender names the most common sender and type among the messages in flight.
func (w *World) busiestSender() string {
	type source struct {
		name string
		from raftdef.NodeID
	}
	counts := map[source]int{}
	var top source
	for p := range w.net.messages {
		s := source{p.message.Name(), p.from}
		counts[s]++
		if counts[s] > counts[top] {
			top = s
		}
	}
	if len(counts) == 0 {
		return ""
	}
	return fmt.Sprintf("; the most common in flight is %s from %v", top.name, top.from)
}

// look ends a world that does not come to an end: where time stands still, or messages become more and more.
func (w *World) look() {
	p := &w.patience
	due := w.event >= p.nextCheck
	if due {
		p.nextCheck = w.event + min(eachLook, p.atOnce)
	}
	p.next = p.nextCheck
	if p.progress != nil {
		if due || w.event >= p.nextReport {
			p.progress()
			p.nextReport = w.event + eachReport
		}
		p.next = min(p.next, p.nextReport)
	}
	if p.afterEvent != nil {
		p.afterEvent()
		p.next = w.event + 1
	}
	if !due {
		return
	}
	if w.now >= p.at+leastAdvance {
		p.since, p.at = w.event, w.now
	}
	var kind *failure.Kind
	var f failure.Fields
	flying := 0
	for range w.net.messages {
		flying++
	}
	switch {
	case w.event-p.since >= p.atOnce:
		kind, f = failure.TimeStands, failure.Fields{Count: uint64(w.event - p.since), Bound: leastAdvance}
	case flying >= p.underWay:
		kind, f = failure.MessageFlood, failure.Fields{Count: uint64(flying)}
	default:
		if kind, f = failure.MessageStorm, w.storm(); f.Count == 0 {
			return
		}
	}
	w.fail(Failure{Kind: FailureEndless, Value: kind.Message(f), Code: kind.Code, Fields: &f})
}
