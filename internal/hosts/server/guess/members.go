package guess

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// SlowElection is the time that a founder is given if the assumed timeouts were not enough.
const SlowElection = 20 * time.Second

// transferRepeats makes it unlikely that a leader which picks its own successor passes for one that obeys.
const transferRepeats = 4

// memberSearch is the search for one member command. A wrong guess can ruin a cluster, as a voter with a wrong address
// does, so a new trial follows each request that may have had an effect.
type memberSearch struct {
	ctx     context.Context
	desc    *server.Description
	assumed server.Profile
	op      serverclient.MemberOperation
	nodes   int
	// trial is nil if the next guess needs a new cluster. target is the member that requests name.
	trial  *trial.Trial
	target raftdef.NodeID
	// doubt describes the first request that has taken effect and then failed its test.
	doubt string
}

// Member returns a request whose effect the messages have confirmed. Without one, it returns a line for the user if a
// request has taken effect but is not used. nodes is that of [trial.Options].
func Member(
	ctx context.Context, d *server.Description, assumed server.Profile, op serverclient.MemberOperation, nodes int,
) (_ *server.MemberRequest, note string) {
	client, undecoded := &d.File().Client, d.File().Wire.None || assumed.WireOff != ""
	if undecoded || client.Guess != nil && !*client.Guess || op != serverclient.AddMember && d.File().StartupNodes() < 3 {
		return nil, ""
	}
	families := serverclient.GuessMembers(op, d.Schema(), Routes(d))
	assumed.Operations = 0
	m := &memberSearch{ctx: ctx, desc: d, assumed: assumed, op: op, nodes: nodes}
	defer m.discard()
	if families == nil || !m.prepare() {
		return nil, ""
	}
	var searches [][]memberGuess
	for _, family := range families {
		for _, port := range m.leader().Ports() {
			searches = append(searches, m.candidates(family, port))
		}
	}
	for _, guesses := range searches {
		if found := m.search(guesses); found != nil {
			return found, ""
		}
	}
	if m.doubt == "" {
		return nil, ""
	}
	return nil, fmt.Sprintf("members: %s; it is not used, and to have that checked, add it under members", m.doubt)
}

// reject records that a request has taken effect and then failed its test. It returns false.
func (m *memberSearch) reject(r *server.MemberRequest, problem string) bool {
	m.doubt = cmp.Or(m.doubt, r.Description+", but "+problem)
	return false
}

// memberGuess is a request, and the place of its route in its family.
type memberGuess struct {
	server.MemberRequest
	route int
}

// candidates returns the requests of a family for a port. All routes get the likeliest spelling first.
func (m *memberSearch) candidates(family serverclient.Family, port uint16) (all []memberGuess) {
	t, seen := m.trial, map[string]bool{}
	for _, r := range spellings(t.Cluster().File(), t.Nodes(), int(m.leader().ID)-1, port) {
		for i, route := range family {
			for _, guess := range route {
				r.Client, r.Description = guess.JSON(), guess.DescribeMember(m.op)
				if text := r.ClientFor(t.Cluster().File().Layout, m.target); !seen[text] {
					seen[text], all = true, append(all, memberGuess{r, i})
				}
			}
		}
	}
	return all
}

func (m *memberSearch) search(guesses []memberGuess) (found *server.MemberRequest) {
	missing, answers := map[int]bool{}, false
	tryGuesses([][]memberGuess{guesses}, func(g memberGuess) outcome {
		if missing[g.route] {
			return refused
		}
		if !m.prepare() {
			return hopeless
		}
		asked := m.leader().ID
		e := m.call(&g.MemberRequest, m.target)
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
		case e.Accepted() && m.works(&g.MemberRequest, asked):
			found = &g.MemberRequest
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
		m.trial.Close()
		m.trial = nil
	}
}

func (m *memberSearch) leader() *server.Node {
	return m.trial.Cluster().Node(cmp.Or(m.trial.Leader(), m.assumed.Joins.Founder))
}

// prepare starts a cluster unless there is one, and reports whether it is ready for a request.
func (m *memberSearch) prepare() bool {
	if m.trial != nil {
		return m.trial.RunFor(0)
	}
	t, err := trial.New(m.ctx, m.desc, m.assumed, trial.Options{Nodes: m.nodes, AnyExit: true}) // a removed node may exit
	if err != nil {
		return false
	}
	m.trial = t
	t.SetStarting(false)
	t.SetPhase("looking for a request to " + string(m.op) + " a member")
	ready := t.RunFor(trial.StartupPoll) && t.Within(m.assumed.Joins.Took+trial.MeasureLimit, func() bool {
		if m.op != serverclient.AddMember {
			return t.Cluster().Formed()
		}
		return t.Cluster().Admitted() && t.World().Now() > m.assumed.Joins.Took && t.Cluster().SilentNode() == nil
	})
	if ready && m.op == serverclient.AddMember {
		m.target = slices.Max(append(t.Cluster().Outsiders(), raftdef.None))
	} else if ready {
		m.target = m.follower(raftdef.None)
	}
	if !ready || m.target == raftdef.None {
		m.discard()
	}
	return m.trial != nil
}

// follower returns the next node after the leader, except one.
func (m *memberSearch) follower(except raftdef.NodeID) raftdef.NodeID {
	nodes := m.trial.Size()
	id := m.leader().ID%nodes + 1
	if id == except {
		return id%nodes + 1
	}
	return id
}

// memberExchange is a member request and its reply. waited is set if the leader has not answered at once.
type memberExchange struct {
	*trial.Exchange
	waited bool
}

func (m *memberSearch) call(r *server.MemberRequest, id raftdef.NodeID) *memberExchange {
	t, leader, begun := m.trial, m.leader(), m.trial.World().Now()
	e := &memberExchange{Exchange: t.Ask(leader, r, id)}
	t.Within(t.Cluster().Election(), e.Answered)
	e.waited = t.World().Now()-begun >= noticeableWait
	return e
}

// works tests the effect of a request that the node asked has just accepted for the target.
func (m *memberSearch) works(r *server.MemberRequest, asked raftdef.NodeID) bool {
	switch m.op {
	case serverclient.AddMember:
		return m.added(r)
	case serverclient.RemoveMember:
		return m.removed(r)
	}
	return m.transferred(r, asked)
}

// added reports whether the target has become a voter. A leader also replicates to a learner, and to a node that it
// knows under a wrong ID, but neither campaigns.
func (m *memberSearch) added(r *server.MemberRequest) bool {
	t := m.trial
	patience := t.Cluster().Election()
	if !t.Within(patience, func() bool { return t.Cluster().Joined(m.target) }) || !t.RunFor(server.JoinCatchUp) {
		return false
	}
	begun := t.World().Now()
	// Holding only these lets the target connect, so that its vote requests are seen.
	for _, kind := range []wire.Kind{wire.Append, wire.Snapshot} {
		t.World().HoldSome(m.leader().ID, m.target, kind.String())
	}
	if !t.Within(SlowElection+patience, func() bool { return t.LastCampaign(m.target) > begun }) {
		return m.reject(r, "that node never campaigns, so it may be a learner")
	}
	return true
}

// removed reports whether the leader has stopped sending to the target alone, and whether a success needs a quorum.
func (m *memberSearch) removed(r *server.MemberRequest) bool {
	t, leader, other := m.trial, m.leader(), m.follower(m.target)
	t.RunFor(t.ReplicationTime())
	begun := t.World().Now()
	t.RunFor(t.Cluster().Election())
	switch {
	case t.LastBeat(m.target) > begun:
		return false
	case m.leader() != leader:
		return m.reject(r, "the leader then changes")
	case t.LastBeat(other) <= begun:
		return m.reject(r, "the leader then stops sending to another follower too")
	}
	m.discard()
	if !m.prepare() {
		return false
	}
	m.trial.World().Partition([][]raftdef.NodeID{{m.leader().ID}})
	if m.call(r, m.target).Accepted() {
		return m.reject(r, "a leader without its peers also answers it with success, before any commit")
	}
	return true
}

// transferred reports whether the leadership goes to each node that is named. asked had it at first.
func (m *memberSearch) transferred(r *server.MemberRequest, asked raftdef.NodeID) bool {
	t, target := m.trial, m.target
	for i := range transferRepeats {
		switch {
		case t.Within(t.Cluster().Election(), func() bool { return t.Leader() == target }):
		case i == 0 && t.Leader() == asked:
			return false
		default:
			return m.reject(r, "not always to the node that it names")
		}
		t.RunFor(t.ReplicationTime())
		target = m.follower(raftdef.None)
		m.call(r, target)
	}
	return true
}
