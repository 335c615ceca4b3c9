package server

import (
	"fmt"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/kernel"
	"raftsim/raft"
	"raftsim/scenarios/internal/hosts/native"
	"raftsim/scenarios/internal/hosts/serverfile"
)

// configure applies the server file to the node's host.
func (n *node) configure(c *kernel.Config) {
	vars := identity(n.ID)
	for id := raft.NodeID(1); int(id) <= n.Env.World().Nodes(); id++ {
		for _, name := range serverfile.ExpandAll(n.server.Hostnames, identity(id)) {
			c.Hosts[name] = native.Addr(id)
		}
	}
	if names := n.server.Hostnames; names != nil {
		c.Name = names[0].Expand(vars)
	}
	n.names = maps.Clone(c.Hosts)
	n.names["localhost"] = netip.AddrFrom4([4]byte{127, 0, 0, 1})
	c.ChildKilled = n.childKilled
	c.DataDirs = serverfile.ExpandAll(n.server.Data, vars)
	c.Files = n.generateFiles()
	if n.server.SharesLocalhost() {
		c.Forward = n.cluster.listener
	}
	if d := n.cluster.decoder; d != nil {
		c.Tap, n.Label = d, d.label
	}
}

// generateFiles returns the node's configuration files by path.
func (n *node) generateFiles() map[string][]byte {
	files, vars := map[string][]byte{}, n.vars()
	for _, g := range n.server.Files {
		name := g.Path.Expand(vars)
		if !path.IsAbs(name) {
			name = path.Join(n.workdir(), name)
		}
		files[name] = []byte(g.Text.Expand(vars))
	}
	return files
}

// listener returns the node that a port of localhost leads to. A node that is down keeps the ports at which it has
// been reached, so that connections to it behave as they do for any other address.
func (c *cluster) listener(port uint16) (netip.Addr, bool) {
	for _, n := range c.nodes {
		if n != nil && !n.down && slices.Contains(n.Kernel.Listening(), port) {
			c.listeners[port] = n.ID
			break
		}
	}
	id, ok := c.listeners[port]
	return native.Addr(id), ok
}

// commandLine returns the server's program and arguments.
func (n *node) commandLine() []string {
	host := n.server.Layout.Main(n.ID)
	command, extra := host.Command, host.Args
	if n.joins() {
		extra = slices.Concat(extra, n.server.Members.JoinArgs)
	}
	return append(serverfile.ExpandAll(slices.Concat(command, extra), n.vars()), n.server.args...)
}

func (n *node) workdir() string {
	if dir := n.server.Workdir; dir != nil {
		return dir.Expand(identity(n.ID))
	}
	return kernel.DataDir
}

// start runs a program in the server file's environment. It returns nil after aborting the run.
func (n *node) start(c kernel.Command) *kernel.Process {
	c.Path, c.Dir = c.Args[0], n.workdir()
	c.Env = []string{"PYTHONUNBUFFERED=1"} // or log lines would wait in a buffer
	c.Env = append(c.Env, n.environment(n.server.Env)...)
	if o := n.server.Nodes[n.ID.String()]; o != nil {
		c.Env = append(c.Env, n.environment(o.Env)...)
	}
	process, err := n.Kernel.Start(c)
	if err != nil {
		n.Abort(err)
		return nil
	}
	return process
}

func (n *node) environment(templates map[string]serverfile.Template) []string {
	var env []string
	vars := n.vars()
	for _, name := range slices.Sorted(maps.Keys(templates)) {
		value := templates[name]
		env = append(env, name+"="+value.Expand(vars))
	}
	return env
}

// identity returns the placeholders that do not depend on the scenario.
func identity(id raft.NodeID) serverfile.Vars {
	return serverfile.Vars{
		"name": id.String(), "id": strconv.Itoa(int(id)), "ip": native.Addr(id).String(),
		"dir": kernel.DataDir, "here": native.AppDir,
	}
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
		"nodes":       strconv.Itoa(len(members)),
		"election_ms": milliseconds(timeouts.ElectionMin), "election_max_ms": milliseconds(timeouts.ElectionMax),
		"heartbeat_ms": milliseconds(timeouts.Heartbeat),
		"pre_vote":     strconv.FormatBool(o.PreVote), "snapshot_every": strconv.Itoa(o.SnapshotEvery),
	}
	vars.SetList("peers", peers)
	vars.SetList("others", others)
	maps.Copy(vars, identity(n.ID))
	return vars
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(max(1, d.Milliseconds()), 10) }

// crashSignals names the signals by which a program dies of its own bug. Programs end their children with the others.
func crashSignals() map[int]string {
	return map[int]string{4: "SIGILL", 5: "SIGTRAP", 6: "SIGABRT", 7: "SIGBUS", 8: "SIGFPE", 11: "SIGSEGV", 31: "SIGSYS"}
}

// childKilled reports the crash of a child process. That is no violation, because the server may restart its children.
func (n *node) childKilled(program string, signal int) {
	if name, ok := crashSignals()[signal]; ok {
		n.Warn(fmt.Sprintf("a child process, %s, died of %s", program[strings.LastIndex(program, "/")+1:], name))
	}
}
