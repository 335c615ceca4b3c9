package wiretrial

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// maxRequests bounds the delivered requests per node that a reply can be paired with.
const maxRequests = 16

// observer passes a run's messages to the wire checks. It reports each send at a random time between the moment the
// message was built and its delivery, which looks the same as a sender that writes late to a faster network.
type observer struct {
	world   *sim.World
	style   style
	checker *check.Checker
	outcome Outcome

	// inFlight finds a message on delivery. The simulator reuses a value only after its last delivery.
	inFlight map[sim.Message]*packet
	unsent   []*packet
	// requests holds the latest requests delivered to each node in its current boot.
	requests [sim.MaxNodes + 1][]request
}

type packet struct {
	// complete has every field, and shown only those of the style.
	complete wire.Message
	shown    *wire.Message
	due      time.Duration
	sent     bool
}

type request struct {
	*packet
	event sim.EventID
}

func newObserver(world *sim.World, s *script.Scenario, t Trial) *observer {
	o := &observer{world: world, style: drawStyle(world, t), inFlight: map[sim.Message]*packet{}}
	o.outcome.Style = o.style.String()
	o.checker = check.New(check.Config{
		Voters: s.Cluster.Nodes, Dialect: &o.style.dialect, Report: o.report,
		FaultyDisks: slices.Contains(faultmodel.Injected(s), subject.FaultDiskError),
	})
	return o
}

func (o *observer) report(k *failure.Kind, f failure.Fields, _ ...raftdef.NodeID) {
	if o.outcome.Violation == "" {
		o.outcome.Violation = fmt.Sprintf("%s/%s: %s (events %v)", k.Check, k.Code, k.Message(f), f.Events)
		o.world.Stop()
	}
}

func (o *observer) event() uint64 { return uint64(o.world.Event()) }

// flush reports the sends that are due, and those for which now returns true.
func (o *observer) flush(now func(*packet) bool) {
	o.unsent = slices.DeleteFunc(o.unsent, func(p *packet) bool {
		if p.sent = p.due <= o.world.Now() || now(p); p.sent {
			o.checker.Sent(o.event(), p.shown)
		}
		return p.sent
	})
}

func (o *observer) Sent(from, to raftdef.NodeID, m sim.Message) {
	complete, ok := wire.Convert(subject.MeaningOf(m), o.style.dialect.ShowsMembers)
	if !ok {
		delete(o.inFlight, m)
		return
	}
	complete.From, complete.To = from, to
	p := &packet{complete: complete, due: o.world.Now()}
	p.shown = o.style.present(complete, o.requestOf(&complete))
	if o.style.maxDelay > 0 {
		p.due += time.Duration(o.world.Draw("wire trial: send delay", uint64(o.style.maxDelay)))
	}
	o.inFlight[m] = p
	o.outcome.Messages++
	o.unsent = append(o.unsent, p)
	o.flush(func(*packet) bool { return false })
}

func (o *observer) Received(to, _ raftdef.NodeID, m sim.Message) {
	p := o.inFlight[m]
	if p == nil {
		return
	}
	o.flush(func(other *packet) bool { return other == p })
	o.checker.Delivered(o.event(), p.shown)
	if list := &o.requests[to]; o.style.dialect.Paired && !p.complete.Kind.IsReply() {
		if *list = append(*list, request{p, o.world.Event()}); len(*list) > maxRequests {
			*list = slices.Delete(*list, 0, 1)
		}
	}
}

// requestOf returns the request that a reply answers, or nil if that is not certain. A success may wait for the disk,
// and then answers the first of several equal requests.
func (o *observer) requestOf(reply *wire.Message) *wire.Message {
	for i := range o.requests[reply.From] {
		r := &o.requests[reply.From][i]
		q := &r.complete
		if q.From != reply.To || q.Kind+1 != reply.Kind {
			continue
		}
		fits := q.Term == reply.Term && (q.Kind != wire.Append || q.End() == reply.Index)
		switch {
		case q.Kind != wire.Append && q.Kind != wire.Vote:
		case reply.OK && fits && q.Kind == wire.Append:
			return r.shown
		case r.event == o.world.Event() && reply.OK && fits:
			return r.shown
		case r.event == o.world.Event() && !reply.OK && o.style.rejectsAtOnce:
			return r.shown
		}
	}
	return nil
}

func (o *observer) Stopped(id raftdef.NodeID) {
	o.flush(func(p *packet) bool { return p.complete.From == id })
	o.requests[id] = nil
	o.checker.Restarted(o.event(), id)
}

func (o *observer) Erased(id raftdef.NodeID) { o.checker.Erased(id) }
func (o *observer) MembersChanging()         { o.checker.MembersChanging() }

func (o *observer) ChangeRequested(id raftdef.NodeID, votes bool) {
	o.outcome.Changes = true
	o.checker.ChangeRequested(id, votes)
}

func (o *observer) ChangeCommitted(id raftdef.NodeID, votes bool, by raftdef.NodeID) {
	o.checker.ChangeCommitted(id, votes, by)
}
