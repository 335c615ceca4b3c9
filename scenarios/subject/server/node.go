package server

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/kernel"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/internal/hosts/native"
	"raftsim/scenarios/internal/hosts/serverclient"
	"raftsim/scenarios/internal/hosts/serverfile"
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

	// process is nil while the server is not running. retiming is set while it is being killed for new timeouts.
	process  *kernel.Process
	retiming bool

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
	host, err := native.Boot(id, env, s.programs)
	if err != nil {
		return nil, err
	}
	n := &node{Host: host, server: s, options: o, cluster: clusterOf(host.Env), logged: state{role: raft.Follower}}
	n.cluster.booted(id, n.Incarnation(), o.Voters)
	n.transport = &serverclient.Transport{Host: clientHost{host.Kernel}}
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
	vars := n.vars()
	args := serverfile.ExpandAll(n.server.Command, vars)
	if n.joins() {
		args = append(args, serverfile.ExpandAll(n.server.Members.JoinArgs, vars)...)
	}
	output := &native.Tail{}
	line := func(line string) {
		output.Add(line)
		n.Log(line)
		n.matchRole(line)
	}
	stdout, stderr := &native.Lines{Each: line}, &native.Lines{Each: line}
	n.process = n.start(kernel.Command{
		Args: append(args, n.server.args...), Stdout: stdout.Add, Stderr: stderr.Add,
		Exited: func(exit kernel.Exit) {
			stdout.Flush()
			stderr.Flush()
			n.serverExited(&native.ExitError{Program: n.server.Name.Text, Exit: exit, Output: output})
		},
	})
}

// start runs a program in the server file's environment. It returns nil after aborting the run.
func (n *node) start(c kernel.Command) *kernel.Process {
	c.Path = c.Args[0]
	vars := n.vars()
	c.Env = []string{"PYTHONUNBUFFERED=1"} // or log lines would wait in a buffer
	for _, name := range slices.Sorted(maps.Keys(n.server.Env)) {
		value := n.server.Env[name]
		c.Env = append(c.Env, name+"="+value.Expand(vars))
	}
	process, err := n.Kernel.Start(c)
	if err != nil {
		n.Abort(err)
		return nil
	}
	return process
}

func (n *node) serverExited(err *native.ExitError) {
	n.logged.role, n.process = raft.Follower, nil
	switch status, restart := n.cluster.member(n.ID).status, n.server.Log.Restart; {
	case n.retiming:
		n.retiming = false
		n.scheduleStart()
	case status == absent || status == removing:
		n.Log("raftsim: the removed server has exited")
	case restart != nil && err.Output.Contains(restart.Regexp):
		n.Log("raftsim: restarting the server")
		n.Kernel.After(restartDelay, n.startServer)
	case n.Pristine() && !n.served:
		hint := "check the command line and the scenario's timeouts"
		n.Abort(fmt.Errorf("%w; %s (the program is %s)", err, hint, n.server.programs.Main()))
	default:
		n.Crashed(err)
	}
}

func identity(id raft.NodeID) serverfile.Vars {
	return serverfile.Vars{"name": id.String(), "id": strconv.Itoa(int(id)), "ip": native.Addr(id).String()}
}

// vars returns the values of the node's placeholders.
func (n *node) vars() serverfile.Vars {
	o, timeouts := &n.options, acceptable(n.options.Timeouts)
	members := o.Voters
	if n.joins() {
		members = n.cluster.registered()
	}
	var peers, others []string
	if template := n.server.Peer; template != nil {
		for _, id := range members {
			peer := template.Expand(identity(id))
			peers = append(peers, peer)
			if id != n.ID {
				others = append(others, peer)
			}
		}
	}
	vars := serverfile.Vars{
		"dir": kernel.DataDir, "here": native.AppDir, "nodes": strconv.Itoa(len(members)),
		"peers": strings.Join(peers, ","), "others": strings.Join(others, ","),
		"election_ms": milliseconds(timeouts.ElectionMin), "election_max_ms": milliseconds(timeouts.ElectionMax),
		"heartbeat_ms": milliseconds(timeouts.Heartbeat),
		"pre_vote":     strconv.FormatBool(o.PreVote), "snapshot_every": strconv.Itoa(o.SnapshotEvery),
	}
	maps.Copy(vars, identity(n.ID))
	return vars
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(max(1, d.Milliseconds()), 10) }
