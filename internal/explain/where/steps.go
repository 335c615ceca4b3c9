package where

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file divides a recording into the steps of its nodes. A program works on a message over several events, for
// example while it waits for a sync, and the recording does not say when it has finished.

// activity is the way in which a step begins.
type activity uint8

const (
	// running is any span of events.
	running activity = iota
	// handling is the delivery of a message.
	handling
	// sending is a timer, which shows only by the request that the node then sends.
	sending
	// serving is a client's request.
	serving
	booting
	// waiting is a span in which the node should have campaigned.
	waiting
	// watching is the span of a [history], and leading one that leads up to a fact.
	watching
	leading
	// ticking and syncing are a timer and a finished sync of an in-process node.
	ticking
	syncing
)

// kind is equal for steps that are worth comparing.
type kind struct {
	activity activity
	message  wire.Kind
}

// step is a span of recorded events at a node.
type step struct {
	kind
	node        raftdef.NodeID
	first, last int
	// message is the one that is handled or sent. reply is the node's answer to it, or nil.
	transmission, reply *recording.Transmission
	// decisive marks the step of a failure that gets more lines than the others.
	decisive bool
	// title, if set, says what the node did. file is set if that is a file operation.
	title string
	file  *fileTarget
}

func (s *step) text() string {
	switch s.activity {
	case handling:
		return fmt.Sprintf("%v handled %v from %v", s.node, s.message, s.transmission.From)
	case sending:
		return fmt.Sprintf("%v sent %v", s.node, s.message)
	case serving:
		return fmt.Sprintf("%v handled a client's request", s.node)
	case booting:
		return fmt.Sprintf("%v started", s.node)
	case ticking:
		return fmt.Sprintf("%v handled a timer", s.node)
	case syncing:
		return fmt.Sprintf("%v finished a sync", s.node)
	case waiting:
		return fmt.Sprintf("%v started no election", s.node)
	}
	return cmp.Or(s.title, fmt.Sprintf("%v ran", s.node))
}

// titleOf does not attribute a step to a client if a peer's data, which may not be decoded, has arrived in it too.
func (s *steps) titleOf(one *step) string {
	if one.activity != serving {
		return one.text()
	}
	for _, e := range s.Events[one.first : one.last+1] {
		hasData := !e.Packet() || e.Segment && !strings.HasPrefix(e.Name, "ACK")
		if e.Node == one.node && e.Kind.Sent() && e.From != raftdef.None && e.From != e.Node && hasData {
			return fmt.Sprintf("%v received a client's request and data from %v", one.node, e.From)
		}
	}
	return one.text()
}

func (s *step) isCampaign() bool {
	return s.activity == sending && (s.message == wire.Vote || s.message == wire.PreVote)
}

func (s *step) contains(event int) bool { return s.first <= event && event <= s.last }

func (s *step) overlaps(other *step) bool {
	return s.node == other.node && s.first <= other.last && other.first <= s.last
}

// Bounds of a step, in virtual time.
const (
	// shortestStep lets a program read a message, even if the next follows at once.
	shortestStep = 300 * time.Microsecond
	// longestSilentStep ends a step that has no reply. It covers a few syncs.
	longestSilentStep = 50 * time.Millisecond
	// longestHandling is how long a reply may take, and longestBoot a start.
	longestHandling, longestBoot = 2 * time.Second, time.Second
)

// steps holds the steps of all nodes, by their first events.
type steps struct {
	*recording.Run
	all []*step
	// stalled is set if the failure is that something did not happen.
	stalled bool
	// single is set if each step is one event.
	single bool
	// onset is that of a stall, or nil. omitted counts the events after [steps.end].
	onset   *narrative.Onset
	omitted int
}

func findSteps(r *recording.Run) *steps {
	s := &steps{Run: r}
	s.addMessages()
	s.addRequestsAndBoots()
	s.sort()
	s.endSilentSteps()
	s.addSends()
	s.sort()
	return s
}

func (s *steps) sort() {
	slices.SortStableFunc(s.all, func(a, b *step) int { return cmp.Compare(a.first, b.first) })
}

// recorded reports whether the event of a transmission has a record of its own.
func (s *steps) recorded(t *recording.Transmission) bool {
	return t.Event < len(s.Events) && s.Events[t.Event].At == t.At && s.Events[t.Event].Kind != recording.Gap
}

// addMessages pairs each request with the oldest reply that fits. A step without a reply gets no end yet.
func (s *steps) addMessages() {
	var open []*step
	for i := range s.Traffic {
		t := &s.Traffic[i]
		open = slices.DeleteFunc(open, func(o *step) bool { return t.At-o.transmission.At > longestHandling })
		switch {
		case !s.recorded(t):
		case t.Delivered:
			added := &step{kind: kind{handling, t.Kind}, node: t.To, first: t.Event, last: -1, transmission: t}
			if s.all = append(s.all, added); !t.Kind.IsReply() {
				open = append(open, added)
			}
		case t.Kind.IsReply():
			k := slices.IndexFunc(open, func(o *step) bool {
				request := o.transmission
				return request.To == t.From && request.From == t.To && request.Kind == t.Kind-1 &&
					(t.Append == request.Append || t.Append == recording.Append{})
			})
			if k >= 0 {
				open[k].last, open[k].reply = t.Event, t
				open = slices.Delete(open, k, k+1)
			}
		}
	}
}

func (s *steps) addRequestsAndBoots() {
	for i := range s.Events {
		switch e := &s.Events[i]; e.Kind {
		case recording.Request:
			s.all = append(s.all, &step{kind: kind{activity: serving}, node: e.Node, first: i, last: -1})
		case recording.Boot:
			s.all = append(s.all, &step{kind: kind{activity: booting}, node: e.Node, first: i, last: -1})
		}
	}
}

// endSilentSteps ends each step without a reply before the node's next input.
func (s *steps) endSilentSteps() {
	next := map[raftdef.NodeID]int{}
	for _, one := range slices.Backward(s.all) {
		if begun := s.Events[one.first].At; one.last < 0 {
			one.last = s.lastUntil(begun + longestSilentStep)
			if one.activity == booting {
				one.last = s.lastUntil(begun + longestBoot)
			}
			if input, ok := next[one.node]; ok {
				one.last = min(one.last, max(input-1, s.lastUntil(begun+shortestStep)))
			}
			one.last = s.lastAt(one.node, one.first, one.last)
		}
		next[one.node] = one.first
	}
}

// addSends adds the requests that a node sends outside its other steps. A campaign always gets a step.
func (s *steps) addSends() {
	inputs, busyUntil, campaigned := s.all, map[raftdef.NodeID]int{}, map[raftdef.NodeID]raftdef.Term{}
	for i := range s.Traffic {
		t := &s.Traffic[i]
		if t.Delivered || t.Kind.IsReply() || !s.recorded(t) {
			continue
		}
		for ; len(inputs) > 0 && inputs[0].first <= t.Event; inputs = inputs[1:] {
			if inputs[0].reply != nil || s.Events[t.Event].At-s.Events[inputs[0].first].At < longestSilentStep {
				busyUntil[inputs[0].node] = max(busyUntil[inputs[0].node], inputs[0].last)
			}
		}
		first := s.lastUntil(t.At-longestSilentStep) + 1
		campaign := t.Kind == wire.Vote && t.Term != campaigned[t.From]
		switch {
		case campaign: // its timer may have fired before an input that it overlaps
			campaigned[t.From] = t.Term
		case busyUntil[t.From] >= t.Event:
			continue
		default:
			first = max(first, busyUntil[t.From]+1)
		}
		first = s.firstAt(t.From, first, t.Event)
		s.all = append(s.all, &step{kind: kind{sending, t.Kind}, node: t.From, first: first, last: t.Event, transmission: t})
		busyUntil[t.From] = max(busyUntil[t.From], t.Event)
	}
}

// lastUntil returns the last event up to a time, or -1.
func (s *steps) lastUntil(at time.Duration) int {
	i, _ := slices.BinarySearchFunc(s.Events, at+1, func(e recording.Event, t time.Duration) int {
		return cmp.Compare(e.At, t)
	})
	return i - 1
}

// lastUpTo returns the last event whose ID is at most id, or else the first.
func (s *steps) lastUpTo(id uint64) int {
	i, _ := slices.BinarySearchFunc(s.Events, id+1, func(e recording.Event, id uint64) int {
		return cmp.Compare(e.ID, id)
	})
	return max(i-1, 0)
}

// boots reports whether a node is starting in the event with an ID.
func (s *steps) boots(node raftdef.NodeID, id uint64) bool {
	event := s.lastUpTo(id)
	return s.latest(node, event, func(o *step) bool { return o.activity == booting && o.contains(event) }) != nil
}

// firstBoot reports whether a node is starting for the first time in the event with an ID.
func (s *steps) firstBoot(node raftdef.NodeID, id uint64) bool {
	i := slices.IndexFunc(s.all, func(o *step) bool { return o.node == node && o.activity == booting })
	if i < 0 {
		return false
	}
	// A client's early request ends the step of a program that is still starting.
	event, boot := s.lastUpTo(id), s.all[i]
	next := slices.IndexFunc(s.all[i+1:], func(o *step) bool { return o.node == node && o.activity != serving })
	return boot.contains(event) || !s.single && next >= 0 && event < s.all[i+1+next].first &&
		s.Events[event].At-s.Events[boot.first].At < longestBoot
}

// reelected reports whether a node leads at the event with an ID, and has led an earlier term since its start.
func (s *steps) reelected(node raftdef.NodeID, id uint64) bool {
	t := &s.Nodes[node-1]
	k := t.Index(s.lastUpTo(id))
	for now := t.Before(k + 1); now.Role == raftdef.Leader && k >= 0 && t.States[k].Up; k-- {
		if t.States[k].Role == raftdef.Leader && t.States[k].Term < now.Term {
			return true
		}
	}
	return false
}

// leadingTo returns the part of a node's step that ends with an event.
func (s *steps) leadingTo(node raftdef.NodeID, event int) *step {
	return &step{kind: kind{activity: leading}, node: node, first: s.around(node, event).first, last: event}
}

// extendBack returns a step that covers at least some time before the end of another.
func (s *steps) extendBack(one *step, length time.Duration) *step {
	first := s.firstAt(one.node, s.lastUntil(s.Events[one.last].At-length)+1, one.last)
	if first >= one.first {
		return one
	}
	return &step{node: one.node, first: first, last: one.last}
}

// firstAt and lastAt narrow a span to the events of a node.
func (s *steps) firstAt(node raftdef.NodeID, first, last int) int {
	for first < last && s.Events[first].Node != node {
		first++
	}
	return first
}

func (s *steps) lastAt(node raftdef.NodeID, first, last int) int {
	for last > first && s.Events[last].Node != node {
		last--
	}
	return max(first, last)
}

// latest returns the last step of a node that begins no later than an event and satisfies a condition, or nil. For
// [raftdef.None], any node will do.
func (s *steps) latest(node raftdef.NodeID, event int, wanted func(*step) bool) *step {
	for _, one := range slices.Backward(s.all) {
		if one.first <= event && (one.node == node || node == raftdef.None) && wanted(one) {
			return one
		}
	}
	return nil
}

// otherInputs returns the IDs of the events within a step in which further messages or requests reach its node.
func (s *steps) otherInputs(one *step) (ids []uint64) {
	for _, o := range s.all {
		isInput := o.activity == handling || o.activity == serving
		if isInput && o.node == one.node && one.first < o.first && o.first <= one.last && one.activity != running &&
			one.activity != leading {
			ids = append(ids, s.Events[o.first].ID)
		}
	}
	return ids
}

// around returns the node's step that an event belongs to. If there is none, it makes one up that ends there.
func (s *steps) around(node raftdef.NodeID, event int) *step {
	first := event
	if !s.single {
		first = s.firstAt(node, s.lastUntil(s.Events[event].At-longestSilentStep)+1, event)
	}
	return cmp.Or(
		s.latest(node, event, func(o *step) bool { return o.first == event && o.activity != sending }),
		s.latest(node, event, func(o *step) bool { return o.last == event && o.activity == sending }),
		s.latest(node, event, func(o *step) bool { return o.last == event && o.reply != nil }),
		s.latest(node, event, func(o *step) bool { return o.contains(event) }),
		&step{node: node, first: first, last: event},
	)
}
