package server

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// MemberRequest is a guessed member command. It is sent as the write of a client, so it can have any protocol.
type MemberRequest struct {
	// Client is the JSON of that client, with the blanks of [serverclient.Member].
	Client string
	// Port is the port for the request. ID and Address are the member's names within Raft.
	Port, ID, Address PerNode
	Description       string
}

// PerNode holds the value of a setting for n1, n2 and so on.
type PerNode []string

var decimal = regexp.MustCompile(`\d+`)

// of returns the value for a node. For one beyond the list, it continues each number in the last two values.
func (p PerNode) of(layout *serverfile.Layout, id raftdef.NodeID) string {
	last := raftdef.NodeID(len(p))
	if id <= last {
		return p[id-1]
	}
	masked := func(id raftdef.NodeID) string {
		return strings.ReplaceAll(p[id-1], layout.Main(id).Addr.String(), "{ip}")
	}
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

// ClientFor returns the JSON of the request's client for a member.
func (r *MemberRequest) ClientFor(layout *serverfile.Layout, id raftdef.NodeID) string {
	return serverclient.Member{
		ID: r.ID.of(layout, id), Address: r.Address.of(layout, id), IP: layout.Main(id).Addr.String(),
		APIPort: r.Port.of(layout, id),
	}.Fill(r.Client)
}

// send sends the request for a member to a node.
func (r *MemberRequest) send(n *node, id raftdef.NodeID, done func(serverclient.Reply)) {
	s, err := n.server.withOnlyClient(r.ClientFor(n.file.Layout, id))
	if err != nil {
		done(serverclient.Reply{Err: fmt.Errorf("%w: %w", serverclient.ErrUnsupported, err)})
		return
	}
	vars := n.main.vars()
	vars["port"] = r.Port.of(n.file.Layout, n.id)
	n.gateway.clientFor(s, vars).Do(kv.Request{Op: kv.Put, Key: ProbeKey}, done)
}

// Settings returns the values of the node's flags and environment variables by name.
func (n *Node) Settings() map[string]string {
	main := n.node.main
	program, all := &main.spec.Program, map[string]string{}
	line := strings.Join(serverfile.ExpandAll(slices.Concat(program.Command, program.Args), main.vars()), " ")
	previous := ""
	for _, word := range slices.Concat(strings.Fields(line), main.environment(program.Env)) {
		if name, value, ok := strings.Cut(word, "="); ok {
			all[name] = value
		} else if strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") {
			all[previous] = word
		}
		previous = word
	}
	return all
}
