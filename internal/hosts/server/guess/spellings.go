package guess

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverfile"
)

// plainWord matches the values that need no quoting in a request.
var plainWord = regexp.MustCompile(`^[\w.:/=@-]+$`)

// distinctSettings returns the accepted settings in which all nodes differ.
func distinctSettings(nodes []*server.Node, accept func(name, value string) bool) (found []server.PerNode) {
	first := nodes[0].Settings()
	for _, name := range slices.Sorted(maps.Keys(first)) {
		var values server.PerNode
		for _, n := range nodes {
			if value := n.Settings()[name]; plainWord.MatchString(value) && !slices.Contains(values, value) {
				values = append(values, value)
			}
		}
		if len(values) == len(nodes) && accept(name, first[name]) {
			found = append(found, values)
		}
	}
	return found
}

func eachNode(nodes []*server.Node, value func(*server.Node) string) (values server.PerNode) {
	for _, n := range nodes {
		values = append(values, value(n))
	}
	return values
}

var idSetting = regexp.MustCompile(`(?i)(id|name|node|replica)$`)

// spellings returns the ways in which a request to a port of the leader may name a member, the likeliest first.
func spellings(file *serverfile.File, nodes []*server.Node, leader int, api uint16) (all []server.MemberRequest) {
	portsOf := func(port uint16) server.PerNode {
		ports := correspondingPorts(nodes, leader, port)
		if ports == nil { // a node may open a port only once it has joined
			ports = slices.Repeat([]int{int(port)}, len(nodes))
		}
		return eachNode(nodes, func(n *server.Node) string { return strconv.Itoa(ports[n.ID-1]) })
	}
	var addresses, urls []server.PerNode
	others := slices.DeleteFunc(nodes[leader].Ports(), func(port uint16) bool { return port == api })
	for _, port := range append(others, api) {
		ports := portsOf(port)
		addresses = append(addresses, distinctSettings(nodes, func(_, value string) bool {
			host, ok := strings.CutSuffix(value, ":"+ports[0])
			return ok && host != "" && host != "0.0.0.0"
		})...)
		numeric := eachNode(nodes, func(n *server.Node) string {
			if file.SharesLocalhost() && ports[0] != ports[1] {
				return "127.0.0.1:" + ports[n.ID-1]
			}
			return n.Spec.Addr.String() + ":" + ports[n.ID-1]
		})
		addresses = append(addresses, numeric)
		urls = append(urls, eachNode(nodes, func(n *server.Node) string { return "http://" + numeric[n.ID-1] }))
	}
	if peer := file.Peer; peer != nil {
		addresses = append(addresses, eachNode(nodes, func(n *server.Node) string { return peer.Expand(n.Spec.Identity()) }))
	}
	ids := distinctSettings(nodes, func(name, _ string) bool { return idSetting.MatchString(name) })
	ids = append(ids, nil, // the address
		eachNode(nodes, func(n *server.Node) string { return n.Spec.Names()[0] }),
		eachNode(nodes, func(n *server.Node) string { return strconv.Itoa(int(n.ID)) }))
	for _, id := range ids {
		for _, address := range slices.Concat(addresses, urls) {
			r := server.MemberRequest{Port: portsOf(api), ID: id, Address: address}
			if id == nil {
				r.ID = address
			}
			all = append(all, r)
		}
	}
	return all
}
