package script

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/util/lists"
)

// otherClients stands in [Partition].Clients for all clients that no group names.
const otherClients = 0

// namesClients reports whether a word has the form of c1, or is the word for all clients. A service keeps its name.
func (r *reader) namesClients(s string) bool {
	digits, named := strings.CutPrefix(s, "c")
	_, isService := r.roster.Services[s]
	return !isService && (s == clientsWord || named && decimal(digits))
}

// splitClients separates a partition's group into its nodes and its clients. nodes is nil for a group of clients
// alone, which only clients with regions may form.
func (r *reader) splitClients(group *node) (nodes *node, clients []int) {
	items := group.items
	if group.kind == scalar {
		items = []*node{group}
	}
	nodes = &node{kind: list, pos: group.pos, name: group.name}
	for _, item := range items {
		if ofRegion := r.clientsOfBareRegion(item.text); ofRegion != nil {
			clients = lists.AppendNew(clients, ofRegion...)
			continue
		}
		if !r.namesClients(item.text) {
			nodes.items = append(nodes.items, item)
			continue
		}
		number, ok := r.client(item)
		if ok && slices.Contains(clients, number) {
			r.on(item, "%s is named twice", item.text)
		} else if ok {
			clients = append(clients, number)
		}
	}
	switch {
	case len(nodes.items) == len(items):
		return group, nil
	case len(nodes.items) > 0:
	case r.to.ClientRegions() != nil:
		return nil, clients
	default:
		r.on(group, "a group needs a node, as in [leader, c1]; to disconnect the clients, write cut: {from: clients}")
		nodes.kind = 0
	}
	return nodes, clients
}

// client reads a client that sends requests, or the word for all clients.
func (r *reader) client(n *node) (number int, ok bool) {
	number, ok = r.clientNumber(n)
	if ok && number != otherClients && r.to.Clients.Every == 0 && r.to.ClientRegions() == nil {
		r.on(n, "%s sends nothing at a rate of 0/s; for the clients of a burst, write clients", n.text)
		return 0, false
	}
	return number, ok
}

func (r *reader) clientNumber(n *node) (number int, ok bool) {
	c := &r.to.Clients
	number, err := strconv.Atoi(n.text[1:])
	switch {
	case c.Count == 0:
		r.on(n, "the scenario has no clients; add clients: {count: 2}")
	case n.text == clientsWord:
		return otherClients, true
	case err != nil || number < 1 || number > c.Count:
		r.on(n, "there is no client %s; clients.count is %d, and the first is c1", quote(n.text), c.Count)
	default:
		return number, true
	}
	return 0, false
}

// placeClients sets the clients of each group. Once a group names a client, `rest` includes the others, unless they
// have regions to follow.
func (p *Partition) placeClients(clients [][]int, inRegions bool) {
	named := slices.Concat(clients...)
	if len(named) == 0 {
		return
	}
	p.Clients = clients
	for i, group := range p.Groups {
		parts := Parts(group)
		hasRest := slices.ContainsFunc(parts, func(s Selector) bool { return s.Kind == SelRest })
		if hasRest && !inRegions && !slices.Contains(named, otherClients) {
			clients[i] = append(clients[i], otherClients)
		}
		if len(clients[i]) > 0 { // as it is formatted
			p.Groups[i] = Selector{Kind: SelList, List: parts}
		}
	}
}

// ClientName returns an element of [Partition].Clients in scenario syntax.
func ClientName(number int) string {
	if number == otherClients {
		return clientsWord
	}
	return "c" + strconv.Itoa(number)
}

func (p Partition) format() string {
	var groups []string
	for i, group := range p.Groups {
		text := group.String()
		if i < len(p.Clients) && len(p.Clients[i]) > 0 {
			var names []string
			if len(Parts(group)) > 0 {
				names = append(names, strings.Trim(text, "[]"))
			}
			for _, number := range p.Clients[i] {
				names = append(names, ClientName(number))
			}
			text = "[" + join(names) + "]"
		}
		groups = append(groups, text)
	}
	return "[" + join(groups) + "]"
}
