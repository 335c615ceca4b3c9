package server

import (
	"slices"
	"strconv"
	"sync"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/operator"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// TrialOptions say how a [TrialCluster] is observed, and what its hosts may do.
type TrialOptions struct {
	// Hooks and Interrupted are those of the decoder.
	Hooks       tap.Hooks
	Interrupted func() bool
	// OnReply receives each reply to the server's own client.
	OnReply func(raftdef.NodeID, kv.Request, serverclient.Reply)
	// OnLoggedLeader, if set, receives the group of each line that matches log.leader. All lines then count as the
	// primary group's. MixGroups does the same for messages.
	OnLoggedLeader func(group string)
	MixGroups      bool
	// AnyExit lets any host exit without ending the simulation.
	AnyExit bool
}

// TrialCluster holds the nodes of one simulation that precedes all scenarios. It has its own copy of a profile. The
// nodes add to that copy, and follow what the trial adds.
type TrialCluster struct {
	server *server
	// file and found are fields of server.
	file    *serverfile.File
	found   *Profile
	decoder *tap.Decoder
	replied func(raftdef.NodeID, kv.Request, serverclient.Reply)
	// linksLibrary reports whether the nodes embed a known Raft library.
	linksLibrary func() bool
	// world and cluster are nil until the first boot.
	world   *sim.World
	cluster *cluster
	nodes   [sim.MaxNodes + 1]*Node
}

// NewTrialCluster returns a cluster whose nodes have yet to boot.
func (s *Description) NewTrialCluster(assumed Profile, o TrialOptions) (*TrialCluster, error) {
	c, err := s.with(assumed)
	if err != nil {
		return nil, err
	}
	c.surveying, c.loggedLeader = o.AnyExit, o.OnLoggedLeader
	d := &TrialCluster{server: c, file: c.file, found: c.found, replied: o.OnReply}
	d.linksLibrary = sync.OnceValue(func() bool { return c.recognizeLibrary() != nil })
	if !c.file.Wire.None {
		config := c.decoderConfig(func() *cluster { return d.cluster })
		config.Interrupted, config.Mapping.OnRoute = o.Interrupted, c.found.addProtoRoute
		if o.MixGroups {
			config.Mapping.Route = nil
		}
		d.decoder = tap.New(config, o.Hooks)
	}
	return d, nil
}

// Boot boots a node.
func (d *TrialCluster) Boot(id raftdef.NodeID, env sim.Env, o nodeenv.Options) (sim.Process, error) {
	n, err := d.server.bootNode(id, env, o, func(*cluster, int) (*tap.Decoder, *wire.Tap) { return d.decoder, nil })
	if err != nil {
		return nil, err
	}
	d.world, d.cluster = n.env.World(), n.cluster
	d.nodes[id] = &Node{Server: n, ID: id, Host: Host{n.main.spec, n.machine}, node: n}
	n.gateway.replied = func(q kv.Request, reply serverclient.Reply) { d.replied(id, q, reply) }
	return n, nil
}

// Node returns the latest boot of a node, or nil.
func (d *TrialCluster) Node(id raftdef.NodeID) *Node { return d.nodes[id] }

// File returns the server file, as the assumed profile corrects it.
func (d *TrialCluster) File() *serverfile.File { return d.file }

// Profile returns the cluster's copy of the profile.
func (d *TrialCluster) Profile() *Profile { return d.found }

// Decoder returns nil if the server file says wire: none.
func (d *TrialCluster) Decoder() *tap.Decoder { return d.decoder }

// Client returns the server's own client.
func (d *TrialCluster) Client() *Client { return &Client{d.server} }

// Number returns a number that no request of this simulation has used.
func (d *TrialCluster) Number() int64 { return d.cluster.numbers.Next() }

// Sent is [serverclient.Numbers.Sent].
func (d *TrialCluster) Sent(value string) string { return d.cluster.numbers.Sent(value) }

// Requests counts the client requests that have reached a node.
func (d *TrialCluster) Requests() int64 { return d.cluster.requests }

// Logged reports whether the log pattern of a role has matched a line.
func (d *TrialCluster) Logged(role raftdef.Role) bool { return d.cluster.matched[role] }

// Skips reports whether the server file rules out a fault.
func (d *TrialCluster) Skips(fault subject.Fault) bool { return d.server.skips(fault) }

// Assume is [Profile.Assume], and changes the running client too.
func (d *TrialCluster) Assume(keys, format string, args ...any) error {
	extended, err := d.file.WithClient(keys)
	if err != nil {
		return err
	}
	d.file.Client = extended.Client
	d.found.Assume(keys, format, args...)
	for _, n := range d.cluster.nodes[1 : d.file.StartupNodes()+1] {
		n.gateway.client = nil
	}
	return nil
}

// SetEarlyAnswer makes the client take a response that client.unknown matches for an answer that promises no commit.
func (d *TrialCluster) SetEarlyAnswer(r *serverclient.Response) {
	d.found.EarlyAnswer, d.found.WritesOnlyAccepted = &EarlyAnswer{r.Status, r.Body}, true
	d.server.acceptEarlyAnswer()
}

// Host is one boot of a simulated computer.
type Host struct {
	Spec    *serverfile.Placement
	Machine *native.Host
}

// Hosts returns the hosts that have booted.
func (d *TrialCluster) Hosts() (all []Host) {
	for _, h := range d.hosts() {
		all = append(all, Host{h.spec, h.machine})
	}
	return all
}

// Node is one boot of a node of a [TrialCluster], with its main host.
type Node struct {
	operator.Server
	Host
	ID   raftdef.NodeID
	node *node
}

// Listening returns the TCP ports of all the node's hosts.
func (n *Node) Listening() []uint16 { return n.node.listening() }

// Ports is like [Node.Listening], but sorted and without repetitions.
func (n *Node) Ports() []uint16 { return slices.Compact(slices.Sorted(slices.Values(n.Listening()))) }

// Serves reports whether one of the node's hosts listens on a TCP port, or awaits datagrams.
func (n *Node) Serves() bool { return n.node.serves() }

// Exit returns the main host's latest exit that raftsim has not asked for, or nil.
func (n *Node) Exit() *native.ExitError { return n.node.cluster.record(n.Spec).lastExit }

// Ended reports whether the main host's command has exited, and is not started again.
func (n *Node) Ended() bool { return n.node.cluster.record(n.Spec).final != nil }

// Waiting returns the reason why depends_on has not let the main host start, or nil.
func (n *Node) Waiting() error { return n.node.main.explainWait() }

// LastError returns the reason why the latest request of the server's own client has failed, or nil.
func (n *Node) LastError() error { return n.node.gateway.lastError }

// Unfinished returns the part of a reply that the server's own TCP client has received so far.
func (n *Node) Unfinished() []byte {
	if tcp, ok := n.node.gateway.client.(*serverclient.TCP); ok {
		return tcp.Unfinished()
	}
	return nil
}

// Sender returns the function that passes a client's requests to the node. port replaces {port} unless it is 0.
func (n *Node) Sender(c *Client, port int) func(kv.Request, func(serverclient.Reply)) {
	if c.server == n.node.server {
		return n.node.gateway.do
	}
	vars := n.node.main.vars()
	if port != 0 {
		vars["port"] = strconv.Itoa(port)
	}
	return n.node.gateway.clientFor(c.server, vars).Do
}

// Ask sends the node a request about a member.
func (n *Node) Ask(r *MemberRequest, member raftdef.NodeID, done func(serverclient.Reply)) {
	r.send(n.node, member, done)
}
