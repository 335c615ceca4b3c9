package project

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/serverclient"
)

// clientPorts returns the TCP ports of a node's container, the likeliest for clients first: those that other nodes do
// not use, and among these the exposed ones.
func (v *projectSurvey) clientPorts(name string, nodes [][]string) []int {
	n, exposed := v.nodeCalled(name), v.project.Exposed(name)
	// The nodes need not connect to the leader, so a port also counts as theirs if they use it at any other node.
	rank := func(port int) (rank int) {
		if slices.ContainsFunc(slices.Concat(nodes...), func(other string) bool {
			return v.dialed[netip.AddrPortFrom(v.trial.Cluster().File().Layout.Named(other).Addr, uint16(port))]
		}) {
			rank += 2
		}
		if !slices.Contains(exposed, port) {
			rank++
		}
		return rank
	}
	var ports []int
	for _, port := range n.Ports() {
		ports = append(ports, int(port))
	}
	slices.SortStableFunc(ports, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	return ports
}

// findPorts sets the value of {port} for the nodes whose services do not imply one. Of several ports, it takes the
// first at which the project's client gets a response.
func (v *projectSurvey) findPorts(result *surveyResult) error {
	client := serverclient.NewGuess(v.project.Client())
	var described []string
	result.Ports = make([]int, len(result.Nodes))
	for i, node := range result.Nodes {
		if v.project.HasPort(node[0]) {
			continue
		}
		if !slices.Contains(v.names, node[0]) || len(v.nodeCalled(node[0]).Listening()) == 0 {
			return v.fail(fmt.Errorf("x-raftsim uses {port}, but %s listens on no TCP port", node[0]), nil)
		}
		ports := v.clientPorts(node[0], result.Nodes)
		if len(ports) > 1 && client.Protocol() != "" {
			ports = ports[max(0, slices.IndexFunc(ports, func(port int) bool {
				return guess.Responds(v.trial, v.nodeCalled(node[0]), port, client)
			})):]
		}
		result.Ports[i], described = ports[0], append(described, fmt.Sprintf("%d on %s", ports[0], node[0]))
	}
	result.Notes = append(result.Notes, "{port} is a listening port: "+strings.Join(described, ", "))
	return nil
}

// clientTemplate returns a compose file with a client for the user to complete.
func (v *projectSurvey) clientTemplate(w *guess.WriteSearch, e *guess.Endpoint) string {
	var lines []string
	port := fmt.Sprint(e.Ports[0])
	if slices.Min(e.Ports) != slices.Max(e.Ports) {
		port, lines = "{port}", []string{"services:"}
		for i, n := range e.Peers {
			service := v.project.ServiceOf(v.names[n.ID-1])
			lines = append(lines, fmt.Sprintf("  %s: {x-raftsim: {port: %d}}", service, e.Ports[i]))
		}
	}
	return strings.Join(append(lines, "x-raftsim:", "  client: "+w.Template(e, port)), "\n")
}
