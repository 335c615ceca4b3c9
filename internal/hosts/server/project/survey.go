package project

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Durations of the survey, in virtual time.
const (
	// surveyLimit is the time within which a service must send a Raft message. Some elect only after half a minute.
	surveyLimit = 90 * time.Second
	// surveyQuiet passes without a new link before the survey ends, and surveyPatience if a listening container is
	// still unaccounted for.
	surveyQuiet, surveyPatience = time.Second, 15 * time.Second
)

// projectSurvey is a trial of a compose project in which every container is a node of its own. It shows which of them
// really are. It implements [wire.Observer].
type projectSurvey struct {
	trial   *trial.Trial
	project *compose.Project
	// names holds the container of each node, from n1 on.
	names   []string
	traffic compose.Traffic
	// dialed holds the addresses to which containers have connected.
	dialed map[netip.AddrPort]bool
	// firstMessage, firstLeader and lastNews are 0 until the event. News is the first Raft message on a link.
	firstMessage, firstLeader, lastNews time.Duration
	relays                              map[raftdef.NodeID]*relay
	// routes holds possible writes, of which requests were seen in the traffic.
	routes   *serverclient.Routes
	requests int
	// private holds the values that a route must not copy from the traffic.
	private []string
	// builtins is keyed by container.
	builtins map[string]builtinServer
}

// surveyResult is what a survey has found. It is cached as JSON.
type surveyResult struct {
	Nodes [][]string
	// Startup is the server file's key, or 0.
	Startup time.Duration
	// SharedLocalhost is set if the nodes have found each other only with localhost: shared.
	SharedLocalhost bool
	// Client is the server file's key as JSON, or "". Ports holds its port on each node.
	Client string
	Ports  []int
	// Template is a client for the user to complete, in case there is no Client or it proves wrong.
	Template string
	// Problem describes a request that behaves like a write but cannot be used, or is "".
	Problem string
	// Builtin names the built-in server that the nodes run, or is "". Decoded is set if Raft's messages were seen.
	Builtin string
	Decoded bool
	// Unformed is set if the nodes have not joined each other. The start-up check then looks for a client.
	Unformed bool
	// Sought holds the names and addresses that the nodes tried in vain to reach. It is not nil.
	Sought []string
	// LogGrew is [guess.WriteSearch].LogGrew.
	LogGrew bool
	// Unused lists the services that the nodes have not needed.
	Unused []string
	Notes  []string
}

// runSurvey runs the survey file of a project. names holds the container of each of its nodes.
func runSurvey(
	ctx context.Context, d *trial.Trial, p *compose.Project, names []string, routes serverclient.Routes,
) (surveyResult, error) {
	v := &projectSurvey{
		trial: d, project: p, names: names, dialed: map[netip.AddrPort]bool{},
		relays: map[raftdef.NodeID]*relay{}, private: p.PrivateValues(),
		traffic: compose.Traffic{
			Votes: map[compose.Link]bool{}, Appends: map[compose.Link]bool{}, Connections: map[compose.Link]bool{},
		},
	}
	d.SetPhase("finding the nodes")
	decoder := d.Cluster().Decoder()
	v.routes, v.builtins, decoder.OnUnmapped = &routes, findBuiltins(d.Cluster().File().Layout, names), v.noteRequest
	decoder.Observer, decoder.OnOpen, decoder.Lenient = v, v.opened, true
	for !v.settled() {
		if !d.RunFor(trial.StartupPoll) {
			return surveyResult{}, v.stopped()
		}
		d.SetStarting(v.firstLeader == 0)
	}
	d.SetStarting(false)
	var result surveyResult
	var err error
	if result.Nodes, err = v.recognize(); err != nil {
		return v.proposeNodes(), err
	}
	result.Unformed = v.unformed(result.Nodes)
	decoder.OnUnmapped, result.Decoded = nil, v.firstMessage > 0
	result.Notes, result.Sought = v.describe(result.Nodes), v.sought(result.Nodes)
	if v.firstLeader > trial.SlowStart {
		result.Startup = min(server.Rounded(v.firstLeader-trial.SlowStart+time.Second), 10*time.Minute)
	}
	if p.LacksClient() && !p.HasWorkload() && v.firstLeader > 0 {
		d.SetPhase("looking for a write")
		v.findWrite(&result)
	}
	if p.LacksPorts(result.Nodes) {
		err = v.findPorts(&result)
	}
	v.applyBuiltin(&result)
	result.Unused = p.Unused(slices.Concat(result.Nodes...), &v.traffic) // a node may call a service only for a write
	if ctx.Err() != nil {
		return result, d.Interrupted()
	}
	return result, err
}

func (v *projectSurvey) link(from, to raftdef.NodeID) compose.Link {
	return compose.Link{From: v.names[from-1], To: v.names[to-1]}
}

func (v *projectSurvey) nodeCalled(name string) *server.Node {
	return v.trial.Cluster().Node(raftdef.NodeID(slices.Index(v.names, name) + 1))
}

func (v *projectSurvey) opened(from, to raftdef.NodeID, address netip.AddrPort) {
	v.traffic.Connections[v.link(from, to)], v.dialed[address] = true, true
}

// Sent implements [wire.Observer].
func (v *projectSurvey) Sent(m *wire.Message) {
	v.trial.Sent(m)
	now, links := v.trial.World().Now(), v.traffic.Votes
	switch {
	case m.Kind.FromLeader():
		links, v.firstLeader = v.traffic.Appends, cmp.Or(v.firstLeader, now)
	case m.Kind != wire.Vote && m.Kind != wire.PreVote:
		return
	}
	if link := v.link(m.From, m.To); !links[link] {
		links[link], v.lastNews, v.firstMessage = true, now, cmp.Or(v.firstMessage, now)
	}
	v.relayAt(m.From).sent(m)
}

// Delivered implements [wire.Observer].
func (v *projectSurvey) Delivered(m *wire.Message) {
	v.trial.Delivered(m)
	v.relayAt(m.To).received[relayed(m)] = true
}

func (v *projectSurvey) Restarted(raftdef.NodeID) {}
func (v *projectSurvey) Off(string)               {}

// relay tells a proxy from a node: all its requests repeat those that it has received.
type relay struct {
	received                 map[string]bool
	votes, appends, original bool
}

func (v *projectSurvey) relayAt(id raftdef.NodeID) *relay {
	if v.relays[id] == nil {
		v.relays[id] = &relay{received: map[string]bool{}}
	}
	return v.relays[id]
}

// relayed returns the parts of a request that a proxy keeps. Candidates of one term differ only in their IDs.
func relayed(m *wire.Message) string { return m.String() + " " + m.CandidateID }

func (r *relay) sent(m *wire.Message) {
	r.original = r.original || !r.received[relayed(m)]
	r.votes, r.appends = r.votes || !m.Kind.FromLeader(), r.appends || m.Kind.FromLeader()
}

func (r *relay) isProxy() bool { return r.votes && r.appends && !r.original }

// speaks reports whether a container has sent or received a Raft request.
func (v *projectSurvey) speaks(name string) bool {
	return slices.ContainsFunc(v.names, func(other string) bool {
		out, in := compose.Link{From: name, To: other}, compose.Link{From: other, To: name}
		return v.traffic.Votes[out] || v.traffic.Votes[in] || v.traffic.Appends[out] || v.traffic.Appends[in]
	})
}

// settled reports whether a longer run is unlikely to show more.
func (v *projectSurvey) settled() bool {
	now := v.trial.World().Now()
	if v.trial.Cluster().Hosts() == nil || now == 0 {
		return false
	}
	limit := surveyLimit + v.trial.Cluster().File().Startup + v.trial.Cluster().OrderAllowance()
	if v.firstMessage == 0 && (v.hasOtherEvidence() || v.onlyBuiltins()) {
		limit -= surveyLimit - surveyPatience
	}
	ended, quiet := 0, surveyQuiet
	for _, name := range v.names {
		switch n := v.nodeCalled(name); {
		case n.Ended():
			ended++
		case !v.speaks(name):
			quiet = surveyPatience
		}
	}
	waiting, _ := v.trial.Cluster().Waiting()
	return now >= limit || ended == len(v.names) ||
		v.firstLeader > 0 && now >= max(v.lastNews, v.trial.Cluster().LastDelayedStart())+quiet && waiting == nil
}

// hasOtherEvidence reports whether a cluster can be checked although its messages are not decoded.
func (v *projectSurvey) hasOtherEvidence() bool {
	return v.project.HasClient() || v.project.Sets("log") || v.project.HasWorkload()
}

// recognize returns the containers of each node.
func (v *projectSurvey) recognize() ([][]string, error) {
	if nodes := v.project.Nodes(); nodes != nil {
		return nodes, nil
	}
	v.traffic.Outsiders = map[string]bool{}
	for _, name := range v.names {
		n := v.nodeCalled(name)
		v.traffic.Outsiders[name] = !n.Serves() || v.relayAt(n.ID).isProxy()
	}
	nodes, err := v.project.Recognize(&v.traffic)
	if errors.Is(err, compose.ErrNoRaft) && v.hasOtherEvidence() {
		if nodes = v.project.Lookalikes(&v.traffic); nodes != nil {
			err = nil
		}
	}
	if cluster := v.builtinCluster(); errors.Is(err, compose.ErrNoRaft) && cluster != nil && v.onlyBuiltins() {
		nodes, err = cluster, nil
	}
	if err != nil && !errors.Is(err, compose.ErrNoRaft) {
		return nil, v.fail(err, nil)
	}
	// A smaller cluster than the file intends must not be tested in its place.
	for _, name := range v.names {
		if n := v.nodeCalled(name); !n.Serves() && v.isWanted(name, nodes) {
			return nil, v.fail(v.explainSilence(n), n)
		}
	}
	if err != nil {
		return nil, v.fail(v.explainNoRaft(), v.mostTelling())
	}
	return nodes, nil
}

// isWanted reports whether a container that does not listen is meant to be a node.
func (v *projectSurvey) isWanted(name string, nodes [][]string) bool {
	target := v.nodeCalled(name)
	alike := func(other string) bool { return other != name && v.project.SameProgram(name, other) }
	return slices.ContainsFunc(v.names, func(other string) bool {
		link := compose.Link{From: other, To: name}
		if v.traffic.Votes[link] || v.traffic.Appends[link] {
			return true
		}
		return (nodes == nil || slices.Contains(slices.Concat(nodes...), other)) && alike(other) &&
			slices.ContainsFunc(v.nodeCalled(other).Machine.Kernel.Refused(), func(a netip.AddrPort) bool {
				return v.trial.Cluster().File().Layout.At(a.Addr()) == target.Spec
			})
	})
}

// explainSilence says why a container does not listen.
func (v *projectSurvey) explainSilence(n *server.Node) error {
	switch exit := n.Exit(); {
	case n.Waiting() != nil:
		return n.Waiting()
	case exit != nil && exit.Exit.Code == 0:
		return fmt.Errorf("%w; a server must stay in the foreground", exit)
	case exit != nil && len(n.Machine.Kernel.Unsupported()) > 0:
		return fmt.Errorf("%w, after system calls that raftsim does not support: %s",
			exit, strings.Join(n.Machine.Kernel.Unsupported(), ", "))
	case exit != nil:
		return fmt.Errorf("%w; check its command and environment, as with docker compose up %s", exit,
			v.project.ServiceOf(n.Spec.Name))
	}
	return fmt.Errorf("%s listens on no TCP port after %v; check its command and environment",
		n.Spec.Name, v.trial.World().Now().Round(time.Second))
}

// mostTelling returns the container whose output most likely explains why there is no cluster.
func (v *projectSurvey) mostTelling() *server.Node {
	for _, name := range v.names {
		n := v.nodeCalled(name)
		if exit := n.Exit(); exit != nil && exit.Exit.Code != 0 {
			return n
		}
	}
	if n, _ := v.trial.Cluster().Waiting(); n != nil {
		return n
	}
	return v.trial.Cluster().Node(1)
}

func (v *projectSurvey) explainNoRaft() error {
	listening := 0
	for _, name := range v.names {
		n := v.nodeCalled(name)
		if v.relayAt(n.ID).isProxy() {
			return fmt.Errorf("the Raft messages pass through %s, which hides their senders; "+
				"let the nodes connect directly, or add a client and %s", name, compose.NameTheNodes)
		}
		if n.Serves() {
			listening++
		}
	}
	if n := v.mostTelling(); listening == 0 || listening == 1 && !n.Serves() {
		return v.explainSilence(n)
	}
	reason, advice := "the services opened no TCP connection to each other", "check the addresses of their peers"
	if v.trial.Cluster().Decoder().Connected() {
		reason = cmp.Or(v.trial.Cluster().Decoder().Undecoded(), errors.New("only clients sent such messages")).Error()
		advice = "for a protocol that raftsim does not decode, add a client or log.leader under x-raftsim"
	}
	if v.hasOtherEvidence() {
		advice = compose.NameTheNodes
	}
	if profiles := v.project.OtherProfiles(); profiles != nil {
		advice = "if the nodes are in a profile, add --profile with one of " + strings.Join(profiles, ", ") +
			"; otherwise, " + advice
	}
	return fmt.Errorf("%w within %v: %s\n%s", compose.ErrNoRaft, v.trial.World().Now().Round(time.Second), reason, advice)
}

// stopped returns the error of a survey that has ended early. The numbers of its nodes mean nothing to the user.
func (v *projectSurvey) stopped() error {
	f := v.trial.World().Failure()
	if f == nil || v.trial.Cluster().Hosts() == nil || f.Node == raftdef.None || errors.Unwrap(f.Err) == nil {
		return v.trial.Failure()
	}
	name := v.names[f.Node-1]
	cause := fmt.Errorf("%s: %w", name, errors.Unwrap(f.Err))
	if !errors.Is(cause, kernel.ErrSpins) { // the nodes are not known yet, and a node must not be skipped
		cause = fmt.Errorf("%w\nif the cluster works without it, add --skip-services %s", cause, v.project.ServiceOf(name))
	}
	return v.fail(cause, v.nodeCalled(name))
}

// fail returns the error of the survey, with the last output of a container unless that is nil.
func (v *projectSurvey) fail(cause error, n *server.Node) error {
	return v.trial.Fail(fmt.Errorf("%s: %w", v.project.Path(), cause), n)
}

// sought returns the names and addresses that the nodes have tried in vain to reach.
func (v *projectSurvey) sought(nodes [][]string) []string {
	sought := []string{}
	for _, name := range slices.Concat(nodes...) {
		if !slices.Contains(v.names, name) {
			continue
		}
		n := v.nodeCalled(name)
		sought = append(sought, n.Machine.Kernel.Unresolved()...)
		for _, address := range n.Machine.Unreachable() {
			sought = append(sought, address.Addr().String())
		}
	}
	return sought
}

// describe returns notes on what could make the cluster differ from the intended one.
func (v *projectSurvey) describe(nodes [][]string) []string {
	var notes, unresolved []string
	members := slices.Concat(nodes...)
	for _, name := range members {
		if slices.Contains(v.names, name) {
			unresolved = append(unresolved, v.nodeCalled(name).Machine.Kernel.Unresolved()...)
		}
	}
	for _, name := range v.names {
		alike := slices.ContainsFunc(members, func(member string) bool { return v.project.SameProgram(name, member) })
		if v.project.Nodes() == nil && alike && !slices.Contains(members, name) &&
			v.nodeCalled(name).Serves() {
			notes = append(notes, name+" has a node's image, but exchanged no Raft messages; if it is a node, "+
				compose.NameTheNodes)
		}
	}
	// gRPC also looks up records for load balancers and service configurations.
	unresolved = slices.DeleteFunc(unresolved, func(name string) bool { return strings.HasPrefix(name, "_") })
	if unresolved = slices.Compact(slices.Sorted(slices.Values(unresolved))); len(unresolved) > 0 {
		notes = append(notes, "the nodes look for "+printable.Line(strings.Join(unresolved, ", "))+
			", which the project does not start; a voter among these would change the majority")
	}
	return notes
}
