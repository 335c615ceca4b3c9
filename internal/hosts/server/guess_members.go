package server

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// transferRepeats makes it unlikely that a leader which picks its own successor passes for one that obeys.
const transferRepeats = 4

// memberSearch is the search for one member command. A wrong guess can ruin a cluster, as a voter with a wrong address
// does, so a new trial follows each request that may have had an effect.
type memberSearch struct {
	ctx     context.Context
	desc    *description
	assumed findings
	op      memberOperation
	// trial is nil if the next guess needs a new cluster. target is the member that requests name.
	trial  *trial
	target raft.NodeID
}

// guessMemberRequest returns a request whose effect the messages have confirmed, or nil.
func (d *description) guessMemberRequest(ctx context.Context, assumed findings, op memberOperation) *memberRequest {
	client, undecoded := &d.file.Client, d.file.Wire.None || assumed.WireOff != ""
	if undecoded || client.Guess != nil && !*client.Guess || op != addMember && d.file.StartupNodes() < 3 {
		return nil
	}
	families := serverclient.GuessMembers(op, d.schema, d.findRoutes())
	assumed.Operations = 0
	m := &memberSearch{ctx: ctx, desc: d, assumed: assumed, op: op}
	defer m.discard()
	if families == nil || !m.prepare() {
		return nil
	}
	var searches [][]memberGuess
	for _, family := range families {
		for _, port := range sortedPorts(m.leader()) {
			searches = append(searches, m.candidates(family, port))
		}
	}
	for _, guesses := range searches {
		if found := m.search(guesses); found != nil {
			return found
		}
	}
	return nil
}

// memberGuess is a request, and the place of its route in its family.
type memberGuess struct {
	memberRequest
	route int
}

// candidates returns the requests of a family for a port. All routes get the likeliest spelling first.
func (m *memberSearch) candidates(family serverclient.Family, port uint16) (all []memberGuess) {
	t, seen := m.trial, map[string]bool{}
	for _, r := range spellings(t.cluster.nodes[1:t.stopwatch.nodes+1], int(m.leader().id)-1, port) {
		for i, route := range family {
			for _, guess := range route {
				r.Client, r.Description = guess.JSON(), guess.DescribeMember(m.op)
				if text := r.client(t.file.Layout, m.target); !seen[text] {
					seen[text], all = true, append(all, memberGuess{r, i})
				}
			}
		}
	}
	return all
}

func (m *memberSearch) search(guesses []memberGuess) (found *memberRequest) {
	missing, answers := map[int]bool{}, false
	tryGuesses([][]memberGuess{guesses}, func(g memberGuess) outcome {
		if missing[g.route] {
			return refused
		}
		if !m.prepare() {
			return hopeless
		}
		e := m.call(&g.memberRequest, m.target)
		answers = answers || e.Raw != nil
		switch {
		case errors.Is(e.Err, serverclient.ErrUnsupported):
			return refused
		case e.Raw == nil:
		case e.Raw.Foreign():
			return hopeless
		case isNoSuchRoute(e.Raw.Status) || e.Raw.UnknownCommand():
			missing[g.route] = true
			return refused
		case (e.Raw.Status == http.StatusBadRequest || e.Raw.WrongArguments()) && !e.waited:
			return refused
		case e.accepted() && m.works(&g.memberRequest):
			found = &g.memberRequest
			return confirmed
		}
		m.discard()
		switch {
		case e.Raw != nil:
			return wrongEffect
		case answers || e.waited:
			return unanswered
		}
		return hopeless
	})
	return found
}

func (m *memberSearch) discard() {
	if m.trial != nil {
		m.trial.close()
		m.trial = nil
	}
}

func (m *memberSearch) leader() *node {
	return m.trial.cluster.nodes[cmp.Or(m.trial.stopwatch.leader, m.assumed.Joins.Founder)]
}

// prepare starts a cluster unless there is one, and reports whether it is ready for a request.
func (m *memberSearch) prepare() bool {
	if m.trial != nil {
		return m.trial.runFor(0)
	}
	t, err := newTrial(m.ctx, m.desc, m.assumed, false)
	if err != nil {
		return false
	}
	m.trial, t.watchdog.starting = t, false
	t.server.surveying = true // a removed node may exit
	t.setPhase("looking for a request to " + string(m.op) + " a member")
	ready := t.runFor(startupPoll) && t.within(m.assumed.Joins.Took+measureLimit, func() bool {
		if m.op != addMember {
			return t.formation().Formed()
		}
		return t.cluster.admission.finished && t.world.Now() > m.assumed.Joins.Took && t.silentNode() == nil
	})
	if ready && m.op == addMember {
		m.target = slices.Max(append(t.formation().outsiders(), raft.None))
	} else if ready {
		m.target = m.follower(raft.None)
	}
	if !ready || m.target == raft.None {
		m.discard()
	}
	return m.trial != nil
}

// follower returns the next node after the leader, except one.
func (m *memberSearch) follower(except raft.NodeID) raft.NodeID {
	nodes := m.trial.stopwatch.nodes
	id := m.leader().id%nodes + 1
	if id == except {
		return id%nodes + 1
	}
	return id
}

// memberExchange is a member request and its reply. waited is set if the leader has not answered at once.
type memberExchange struct {
	exchange
	waited bool
}

func (m *memberSearch) call(r *memberRequest, id raft.NodeID) *memberExchange {
	t, leader, begun := m.trial, m.leader(), m.trial.world.Now()
	e := &memberExchange{exchange: exchange{Reply: serverclient.Reply{Err: errNoResponse}}}
	t.world.At(begun, func() { r.send(leader, id, func(reply serverclient.Reply) { e.Reply = reply }) })
	t.within(t.cluster.admission.election(), e.answered)
	e.waited = t.world.Now()-begun >= noticeableWait
	return e
}

// works tests the effect of a request that has just succeeded for the target.
func (m *memberSearch) works(r *memberRequest) bool {
	switch m.op {
	case addMember:
		return m.added()
	case removeMember:
		return m.removed(r)
	}
	return m.transferred(r)
}

// added reports whether the target has become a voter. A leader also replicates to a learner, and to a node that it
// knows under a wrong ID, but neither campaigns.
func (m *memberSearch) added() bool {
	t, f := m.trial, m.trial.formation()
	patience := t.cluster.admission.election()
	if !t.within(patience, func() bool { return f.onWire() && f.joined(m.target) }) || !t.runFor(joinCatchUp) {
		return false
	}
	begun := t.world.Now()
	// Holding only these lets the target connect, so that its vote requests are seen.
	for _, kind := range []wire.Kind{wire.Append, wire.Snapshot} {
		t.world.HoldSome(m.leader().id, m.target, kind.String())
	}
	return t.within(slowElection+patience, func() bool { return t.stopwatch.campaigned[m.target] > begun })
}

// removed reports whether the leader has stopped sending to the target alone, and whether a success needs a quorum.
func (m *memberSearch) removed(r *memberRequest) bool {
	t, leader, other := m.trial, m.leader(), m.follower(m.target)
	t.runFor(t.replicationTime())
	begun := t.world.Now()
	t.runFor(t.cluster.admission.election())
	if m.leader() != leader || t.stopwatch.beat[m.target] > begun || t.stopwatch.beat[other] <= begun {
		return false
	}
	m.discard()
	if !m.prepare() {
		return false
	}
	m.trial.world.Partition([][]raft.NodeID{{m.leader().id}})
	return !m.call(r, m.target).accepted()
}

// transferred reports whether the leadership goes to each node that is named.
func (m *memberSearch) transferred(r *memberRequest) bool {
	t, target := m.trial, m.target
	for range transferRepeats {
		if !t.within(t.cluster.admission.election(), func() bool { return t.stopwatch.leader == target }) {
			return false
		}
		t.runFor(t.replicationTime())
		target = m.follower(raft.None)
		m.call(r, target)
	}
	return true
}

// withOnlyClient returns a server that serves only to send the requests of a guessed client.
func (s *server) withOnlyClient(client string) (*server, error) {
	const header = `{"name": "guess", "size": 1, "command": ["guess"], "port": 1, "client": `
	f, err := serverfile.Parse("guess", []byte(header+client+"}"))
	if err != nil {
		return nil, err
	}
	guessed := &server{file: f, found: &findings{}, schema: s.schema}
	return guessed, guessed.findMethods()
}
