package statements

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/fault"
	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Trace holds everything that happened in a run. Nodes, terms, indexes and times are all int64, like the numbers that
// are parsed from a sentence.
type Trace struct {
	Result scenarios.Result

	events                          []event
	sent, arrived, dropped, packets messages
	states                          [sim.MaxNodes + 1][]state
	output                          []logLine
	faults                          []fault.Fault
	losses                          []sim.PowerFailure
	voters                          []voterSet
	// timeouts holds the bounds of the cluster's election timeout.
	timeouts [2]int64

	// founders is the initial size of the cluster.
	founders  int64
	redirects []operator.Redirect
	commands  []*operator.MemberCommand
	// probeKey is the key that only the probes for stale reads write, or "".
	probeKey string
	// met lists the patterns that a text has matched.
	met []string

	run        *scenarios.Run
	now        moment
	departures map[*wire.Message]int64
}

type moment struct{ id, at int64 }

type event struct {
	moment
	kind                      sim.EventKind
	cause, node, from, client int64
	request                   kv.Request
	response                  sim.Response
	// election and forced describe a timer.
	election, forced bool
	drop             sim.Drop
}

// state is a node's state from a moment on. Unless exact is set, the checks have inferred it from messages.
type state struct {
	moment
	up, paused, exact                                         bool
	role                                                      raftdef.Role
	term, vote, last, lastTerm, commit, applied, base, synced int64
	reportedCommit, configuration                             int64
	// reaches is the set of nodes to which its links work.
	reaches int64
	// replaced is set if the member of its name had a disk that has been wiped.
	replaced bool
	// voters are those of its own configuration, which need not be committed. They are zero if it reports none.
	voters voterSet
}

type logLine struct {
	moment
	node int64
	text string
}

type voterSet struct{ at, incoming, outgoing, learners int64 }

// Record runs a scenario and returns its trace.
func Record(f scenarios.File, seed uint64, o scenarios.Options) *Trace {
	t := &Trace{departures: map[*wire.Message]int64{}}
	o.Each = t.addEvent
	o.Log = func(at time.Duration, id raftdef.NodeID, text string) {
		t.output = append(t.output, logLine{moment{t.now.id, int64(at)}, int64(id), text})
	}
	o.AtEnd = func(r *scenarios.Run) {
		t.run = r
		t.readStates()
		t.losses = slices.Clone(r.World().PowerFailures())
		for _, one := range r.World().Faults().All() {
			t.faults = append(t.faults, *one)
		}
		for _, n := range r.Watch().Nodes() {
			if server, ok := r.World().Process(n.ID).(operator.Redirecting); ok {
				t.redirects = server.Redirects()
			}
			if server, ok := r.World().Process(n.ID).(operator.CommandLog); ok {
				t.commands = server.MemberCommands()
			}
		}
		t.founders = int64(r.Scenario().Cluster.Nodes)
		if clients := r.Scenario().Clients; clients.ProbeStale {
			t.probeKey = fmt.Sprint("k", clients.Keys+1)
		}
		timeout := r.Scenario().Cluster.ElectionTimeout
		t.timeouts = [2]int64{int64(timeout.Min), int64(timeout.Max)}
	}
	t.Result = f.Run(seed, o)
	return t
}

func (t *Trace) addEvent(r *scenarios.Run, e *sim.Event) {
	if t.run == nil {
		t.run = r
		observe.ListenToWire(r.Watch(), t.addDecoded)
		observe.ListenToErrors(r.Watch(), t.addError)
		observe.AddMirror(r.Watch(), sendings{t})
	}
	t.readStates()
	t.now = moment{int64(e.ID), int64(e.At)}
	t.events = append(t.events, event{
		t.now, e.Kind, int64(e.Cause), int64(e.Node), int64(e.From), int64(e.Client),
		*cmp.Or(e.Request, &kv.Request{}), *cmp.Or(e.Response, &sim.Response{}),
		e.Timer == nodeenv.TimerElection, e.Forced, e.Drop,
	})
	if e.Message == nil {
		return
	}
	m := t.convert(e.From, e.Node, e.Message)
	m.left = t.timeOf(int64(e.Cause))
	packet, _ := e.Message.(*netstack.Packet)
	if labelled, ok := e.Message.(interface{ Unlabelled() *netstack.Packet }); ok {
		packet = labelled.Unlabelled()
	}
	switch {
	case packet != nil:
		m.bytes = int64(len(packet.Data))
		t.packets = append(t.packets, m)
	case e.Kind == sim.EventDrop:
		t.dropped = append(t.dropped, m)
	default:
		t.arrived = append(t.arrived, m)
	}
}

func (t *Trace) convert(from, to raftdef.NodeID, packet sim.Message) *message {
	meaning := subject.MeaningOf(packet)
	w, _ := wire.Convert(meaning, true)
	w.From, w.To = from, to
	m := newMessage(t.now, &w)
	m.name = packet.Name()
	if meaning != nil {
		m.Term, m.raw = cmp.Or(m.Term, int64(meaning.Term)), *meaning
		m.bytes = int64(len(meaning.Install.Data))
		for _, e := range meaning.Append.Entries {
			if c, err := kv.Decode(e.Data); err == nil && c.Request.Op == kv.Expire {
				m.expires = int64(e.Index)
			}
		}
	}
	return m
}

func (t *Trace) addDecoded(w *wire.Message, delivered bool) {
	if delivered {
		t.arrived = append(t.arrived, newMessage(t.now, w))
		last(t.arrived).left = t.departures[w]
	} else {
		t.departures[w] = t.now.at
		t.sent = append(t.sent, newMessage(t.now, w))
	}
}

func (t *Trace) addError(request *wire.Message, _ string) {
	m := newMessage(t.now, &wire.Message{Kind: request.Kind + 1, From: request.To, To: request.From})
	m.failed = true
	t.sent = append(t.sent, m)
}

// readStates records the changes since the previous event.
func (t *Trace) readStates() {
	watch, world := t.run.Watch(), t.run.World()
	for _, n := range watch.Nodes() {
		s, was := watch.Status(n), last(t.states[n.ID])
		now := state{
			moment: was.moment, up: n.Up, paused: world.Paused(n.ID), exact: n.Shows() == subject.ShowsAll, role: s.Role,
			term: int64(s.Term), vote: int64(s.Vote), last: int64(s.LastIndex), lastTerm: int64(s.LastTerm),
			commit: int64(s.Commit), applied: int64(s.Applied), base: int64(s.Base), synced: int64(s.DurableIndex),
			reportedCommit: int64(n.Seen.Commit), configuration: int64(s.ConfigurationIndex),
		}
		for _, peer := range watch.Nodes() {
			if peer == n || world.Connected(n.ID, peer.ID) {
				now.reaches |= 1 << peer.ID
			}
		}
		if member := watch.Members.Find(n.ID); member != nil {
			now.replaced = !n.Is(*member)
		}
		if own := n.Configuration(); own != nil {
			now.voters = voterSet{incoming: setOf(own.Voters), outgoing: setOf(own.Outgoing)}
		}
		if now != was {
			now.moment = t.now
			t.states[n.ID] = append(t.states[n.ID], now)
		}
	}
	config := watch.Members.Configuration
	voters := voterSet{last(t.voters).at, setOf(config.Voters), setOf(config.Outgoing), setOf(config.Learners)}
	if voters != last(t.voters) {
		voters.at = t.now.at
		t.voters = append(t.voters, voters)
	}
}

func setOf(members []raftdef.Member) (set int64) {
	for _, m := range members {
		set |= 1 << m.ID
	}
	return set
}

// sendings records the messages of an in-process subject as they leave.
type sendings struct{ *Trace }

func (s sendings) Sent(from, to raftdef.NodeID, m sim.Message) {
	if subject.MeaningOf(m) != nil {
		s.sent = append(s.sent, s.convert(from, to, m))
	}
}

func (sendings) Received(_, _ raftdef.NodeID, _ sim.Message) {}
func (sendings) Stopped(raftdef.NodeID)                      {}
func (sendings) Erased(raftdef.NodeID)                       {}
func (sendings) MembersChanging()                            {}
