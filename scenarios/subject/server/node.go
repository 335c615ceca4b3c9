package server

import (
	"fmt"
	"net/netip"
	"time"

	"raftsim/internal/kernel"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/native"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/sim"
)

const (
	// maxStartDelay keeps the servers' tickers out of step, as they are on real machines.
	maxStartDelay = 50 * time.Millisecond
	// maxStagger separates the first starts. Servers that bootstrap simultaneously may wait for each other.
	maxStagger = 200 * time.Millisecond
	// joinPoll is how often a node that is not a member checks whether it has been added.
	joinPoll = 20 * time.Millisecond
	// restartDelay passes between an exit by design and the next start.
	restartDelay = 250 * time.Millisecond
)

// node is one boot of a host, with the server and its client.
type node struct {
	*native.Host
	server  *server
	cluster *cluster
	options replica.Options
	// names resolves host names for the client.
	names map[string]netip.Addr

	// process is nil while the server is not running. retiming is set while it is being killed for new timeouts.
	process  *kernel.Process
	retiming bool
	down     bool

	transport *serverclient.Transport
	client    serverclient.Client
	// lastError is the reason for the latest failed request.
	lastError error
	// served is set once a request has succeeded.
	served bool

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
}

func (s *server) boot(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
	n, err := s.bootNode(id, env, o, s.newDecoder)
	if err != nil {
		return nil, err
	}
	return n, nil
}

func (s *server) bootNode(id raft.NodeID, env replica.Env, o replica.Options, source decoderSource) (*node, error) {
	host, err := native.NewHost(id, env)
	if err != nil {
		return nil, err
	}
	n := &node{Host: host, server: s, options: o, logged: state{role: raft.Follower}}
	n.cluster = clusterOf(host.Env, len(o.Voters), source)
	if s.Disk.Text == "posix" {
		host.Env.Drive().POSIX = true
	}
	n.cluster.booted(id, n.Incarnation(), o.Voters)
	if err := host.PowerOn(s.programs, n.configure); err != nil {
		return nil, err
	}
	n.cluster.nodes[id] = n
	n.transport = &serverclient.Transport{Host: clientHost{host.Kernel}, Names: n.names}
	if n.Pristine() && !n.joins() {
		n.Kernel.After(time.Duration(id-1)*min(o.Timeouts.ElectionMin/5, maxStagger), n.scheduleStart)
	} else {
		n.scheduleStart()
	}
	return n, nil
}

func (n *node) scheduleStart() {
	n.Kernel.After(time.Duration(n.Env.Draw("server start", uint64(maxStartDelay))), n.startServer)
}

// joins reports whether the node joins a running cluster instead of founding one.
func (n *node) joins() bool { return n.options.Voters == nil }

func (n *node) startServer() {
	if !n.admitted() {
		n.Kernel.After(joinPoll, n.startServer)
		return
	}
	output := &native.Tail{}
	line := func(line string) {
		output.Add(line)
		n.Log(line)
		n.matchRole(line)
	}
	stdout, stderr := &native.Lines{Each: line}, &native.Lines{Each: line}
	n.process = n.start(kernel.Command{
		// A console loop would spin at the end of its input, so standard input stays open.
		Args: n.commandLine(), Stdin: true, Stdout: stdout.Add, Stderr: stderr.Add,
		Exited: func(exit kernel.Exit) {
			stdout.Flush()
			stderr.Flush()
			n.serverExited(&native.ExitError{Program: n.server.Name.Text, Exit: exit, Output: output})
		},
	})
}

func (n *node) serverExited(err *native.ExitError) {
	n.logged.role, n.process = raft.Follower, nil
	if d := n.cluster.decoder; d != nil {
		d.states[n.ID] = state{}
		n.cluster.tap.Restarted(n.ID)
	}
	switch status, restart := n.cluster.member(n.ID).status, n.server.Log.Restart; {
	case n.retiming:
		n.retiming = false
		n.scheduleStart()
	case status == absent || status == removing:
		n.Log("raftsim: the removed server has exited")
	case restart != nil && err.Output.Contains(restart.Regexp):
		n.Log("raftsim: restarting the server")
		n.Kernel.After(restartDelay, n.startServer)
	case err.Exit.Code == 0 && n.Env.World().Boots(n.ID) == 1 && !n.served && (n.Pristine() || !n.server.checked):
		n.Abort(fmt.Errorf("%w; the server must stay in the foreground, so a script should start it with exec", err))
	case n.Pristine() && !n.served:
		hint := "check the command line and the scenario's timeouts"
		n.Abort(fmt.Errorf("%w; %s (the program is %s)", err, hint, n.server.programs.Main()))
	default:
		n.Crashed(err)
	}
}

// WireTap implements [wire.Source].
func (n *node) WireTap() *wire.Tap { return n.cluster.tap }

// Close is a crash.
func (n *node) Close() error {
	n.down = true
	if d := n.cluster.decoder; d != nil {
		d.powerless = n.Env.World().Disk(n.ID).Unsynced != sim.FateKept
		defer func() { d.powerless, d.states[n.ID] = false, state{} }()
	}
	return n.Host.Close()
}
