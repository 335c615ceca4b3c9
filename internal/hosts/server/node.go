package server

import (
	"fmt"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/sim"
)

const (
	// maxStartDelay keeps the servers' tickers out of step, as they are on real machines.
	maxStartDelay = 50 * time.Millisecond
	// maxStagger separates the first starts. Servers that bootstrap simultaneously may wait for each other.
	maxStagger = 200 * time.Millisecond
	// joinPoll is how often a node that is not a member checks whether it has been added.
	joinPoll = 20 * time.Millisecond
)

// node is one boot of a node's hosts, with its client.
type node struct {
	// host is the main host, and the first of hosts.
	*host
	hosts   []*host
	options replica.Options

	// retiming is set while the daemons are being killed for new timeouts.
	retiming bool
	down     bool

	transport *serverclient.Transport
	client    serverclient.Client
	// replied, if set, is called for each reply of the client.
	replied func(kv.Request, serverclient.Reply)
	// lastError is the reason for the latest failed request.
	lastError error
	// responses is kept only in runs that are logged.
	responses map[replica.ClientID]response
	// served is set once a request has succeeded. An exit of a daemon clears only servedSinceStart.
	served, servedSinceStart bool

	// logged is the state according to the server's log, and observed the state that the checker has seen.
	logged          state
	observed        *state
	observedChanges raft.Index
	// heardTerm is the highest logged term whose leader has sent the node a packet.
	heardTerm raft.Term
	// delayed holds the packets that wait while an election is being forced. It is nil otherwise.
	delayed     []replica.Message
	delayOver   bool
	cancelDelay func()
	backlog     backlog
	traffic     [sim.MaxNodes + 1]traffic // by sender
	// changing is set while a membership command is in progress.
	changing bool
	operated
}

func (s *server) boot(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
	n, err := s.bootNode(id, env, o, s.newDecoder)
	if err != nil {
		return nil, err
	}
	return n, nil
}

func (s *server) bootNode(id raft.NodeID, env replica.Env, o replica.Options, source decoderSource) (*node, error) {
	machine, err := native.NewHost(id, env)
	if err != nil {
		return nil, err
	}
	if limit := s.Layout.MaxNodes(); int(id) > limit {
		err := fmt.Errorf("%s has addresses and commands for only %d nodes; use a smaller cluster", s.Name.Text, limit)
		machine.Abort(err)
		return nil, err
	}
	n := &node{options: o, logged: state{role: raft.Follower}}
	c := clusterOf(machine.Env, o, source)
	if s.Disk.Text == "posix" {
		machine.Env.Drive().POSIX = true
	}
	c.booted(id, raft.FirstIncarnation+raft.Incarnation(machine.Env.Wipes()), o.Voters)
	for _, spec := range s.Layout.Hosts(id) {
		if !spec.IsMain() {
			machine = n.AddHost(spec.Name)
		}
		h, err := c.powerOn(s, machine, spec, n)
		if err != nil {
			return nil, err
		}
		n.hosts = append(n.hosts, h)
	}
	c.nodes[id] = n
	n.transport = &serverclient.Transport{Host: clientHost{n.Kernel}, Secure: n.tlsHost(), Names: n.names}
	if n.Pristine() && !n.joins() {
		n.after(time.Duration(id-1)*min(o.Timeouts.ElectionMin/5, maxStagger), n.scheduleStart)
	} else {
		n.scheduleStart()
	}
	return n, n.bootServices()
}

// bootServices boots the hosts that are no node, with the first node of a run.
func (n *node) bootServices() error {
	for _, spec := range n.server.Layout.Services {
		if n.cluster.host(spec) != nil {
			continue
		}
		h, err := n.cluster.powerOn(n.server, n.NewService(spec.Name), spec, nil)
		if err != nil {
			return err
		}
		h.after(1+h.startDelay(), h.launch) // after the boots of all nodes at this instant
	}
	return nil
}

func (h *host) startDelay() time.Duration {
	return time.Duration(h.Env.Draw("server start", uint64(maxStartDelay)))
}

// scheduleStart starts the daemons of all the node's hosts after a short delay.
func (n *node) scheduleStart() {
	for _, h := range n.hosts {
		h.after(h.startDelay(), func() { n.whenAdmitted(h, h.launch) })
	}
}

// joins reports whether the node joins a running cluster instead of founding one.
func (n *node) joins() bool { return n.options.Voters == nil }

// whenAdmitted calls start on one of the node's hosts once the node is a member.
func (n *node) whenAdmitted(h *host, start func()) {
	if n.admitted() {
		start()
	} else {
		h.after(joinPoll, func() { n.whenAdmitted(h, start) })
	}
}

// WireTap implements [wire.Source].
func (n *node) WireTap() *wire.Tap { return n.cluster.tap }

// Close is a crash.
func (n *node) Close() error {
	n.noteParticipation()
	n.down = true
	if d := n.cluster.decoder; d != nil {
		d.powerless = n.Env.World().Disk(n.ID).Unsynced != sim.FateKept
		defer func() { d.powerless, d.states[n.ID] = false, state{} }()
	}
	return n.Host.Close()
}
