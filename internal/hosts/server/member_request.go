package server

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft"
	"raftsim/raft/kv"
)

// memberRequest is a guessed member command. It is sent as the write of a client, so it can have any protocol.
type memberRequest struct {
	// Client is the JSON of that client, with the blanks of [serverclient.Member].
	Client string
	// Port is the port for the request. ID and Address are the member's names within Raft.
	Port, ID, Address perNode
	Description       string
}

// perNode holds the value of a setting for n1, n2 and so on.
type perNode []string

var decimal = regexp.MustCompile(`\d+`)

// of returns the value for a node. For one beyond the list, it continues each number in the last two values.
func (p perNode) of(layout *serverfile.Layout, id raft.NodeID) string {
	last := raft.NodeID(len(p))
	if id <= last {
		return p[id-1]
	}
	masked := func(id raft.NodeID) string { return strings.ReplaceAll(p[id-1], layout.Main(id).Addr.String(), "{ip}") }
	before := decimal.FindAllString(masked(last-1), -1)
	value := decimal.ReplaceAllStringFunc(masked(last), func(digits string) string {
		if len(before) == 0 {
			return digits
		}
		a, errA := strconv.Atoi(before[0])
		b, errB := strconv.Atoi(digits)
		before = before[1:]
		if errA != nil || errB != nil {
			return digits
		}
		return fmt.Sprintf("%0*d", len(digits), b+(b-a)*int(id-last))
	})
	return strings.ReplaceAll(value, "{ip}", layout.Main(id).Addr.String())
}

// client returns the JSON of the request's client for a member.
func (r *memberRequest) client(layout *serverfile.Layout, id raft.NodeID) string {
	return serverclient.Member{
		ID: r.ID.of(layout, id), Address: r.Address.of(layout, id), IP: layout.Main(id).Addr.String(),
		APIPort: r.Port.of(layout, id),
	}.Fill(r.Client)
}

// send sends the request for a member to a node.
func (r *memberRequest) send(n *node, id raft.NodeID, done func(serverclient.Reply)) {
	s, err := n.server.withOnlyClient(r.client(n.file.Layout, id))
	if err != nil {
		done(serverclient.Reply{Err: fmt.Errorf("%w: %w", serverclient.ErrUnsupported, err)})
		return
	}
	vars := n.main.vars()
	vars["port"] = r.Port.of(n.file.Layout, n.id)
	n.gateway.clientFor(s, vars).Do(kv.Request{Op: kv.Put, Key: probeKey}, done)
}

// plainWord matches the values that need no quoting in a request.
var plainWord = regexp.MustCompile(`^[\w.:/=@-]+$`)

// launchSettings returns the values of a node's flags and environment variables by name.
func launchSettings(n *node) map[string]string {
	program, all := &n.main.spec.Program, map[string]string{}
	line := strings.Join(serverfile.ExpandAll(slices.Concat(program.Command, program.Args), n.main.vars()), " ")
	previous := ""
	for _, word := range slices.Concat(strings.Fields(line), n.main.environment(program.Env)) {
		if name, value, ok := strings.Cut(word, "="); ok {
			all[name] = value
		} else if strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") {
			all[previous] = word
		}
		previous = word
	}
	return all
}

// distinctSettings returns the accepted settings in which all nodes differ.
func distinctSettings(nodes []*node, accept func(name, value string) bool) (found []perNode) {
	first := launchSettings(nodes[0])
	for _, name := range slices.Sorted(maps.Keys(first)) {
		var values perNode
		for _, n := range nodes {
			if value := launchSettings(n)[name]; plainWord.MatchString(value) && !slices.Contains(values, value) {
				values = append(values, value)
			}
		}
		if len(values) == len(nodes) && accept(name, first[name]) {
			found = append(found, values)
		}
	}
	return found
}

func eachNode(nodes []*node, value func(*node) string) (values perNode) {
	for _, n := range nodes {
		values = append(values, value(n))
	}
	return values
}

var idSetting = regexp.MustCompile(`(?i)(id|name|node|replica)$`)

// spellings returns the ways in which a request to a port of the leader may name a member, the likeliest first.
func spellings(nodes []*node, leader int, api uint16) (all []memberRequest) {
	portsOf := func(port uint16) perNode {
		ports := correspondingPorts(nodes, leader, port)
		if ports == nil { // a node may open a port only once it has joined
			ports = slices.Repeat([]int{int(port)}, len(nodes))
		}
		return eachNode(nodes, func(n *node) string { return strconv.Itoa(ports[n.id-1]) })
	}
	var addresses, urls []perNode
	others := slices.DeleteFunc(sortedPorts(nodes[leader]), func(port uint16) bool { return port == api })
	for _, port := range append(others, api) {
		ports := portsOf(port)
		addresses = append(addresses, distinctSettings(nodes, func(_, value string) bool {
			host, ok := strings.CutSuffix(value, ":"+ports[0])
			return ok && host != "" && host != "0.0.0.0"
		})...)
		numeric := eachNode(nodes, func(n *node) string {
			if n.file.SharesLocalhost() && ports[0] != ports[1] {
				return "127.0.0.1:" + ports[n.id-1]
			}
			return n.main.spec.Addr.String() + ":" + ports[n.id-1]
		})
		addresses = append(addresses, numeric)
		urls = append(urls, eachNode(nodes, func(n *node) string { return "http://" + numeric[n.id-1] }))
	}
	if peer := nodes[0].file.Peer; peer != nil {
		addresses = append(addresses, eachNode(nodes, func(n *node) string { return peer.Expand(n.main.spec.Identity()) }))
	}
	ids := distinctSettings(nodes, func(name, _ string) bool { return idSetting.MatchString(name) })
	ids = append(ids, nil, // the address
		eachNode(nodes, func(n *node) string { return n.main.spec.Names()[0] }),
		eachNode(nodes, func(n *node) string { return strconv.Itoa(int(n.id)) }))
	for _, id := range ids {
		for _, address := range slices.Concat(addresses, urls) {
			r := memberRequest{Port: portsOf(api), ID: id, Address: address}
			if id == nil {
				r.ID = address
			}
			all = append(all, r)
		}
	}
	return all
}
