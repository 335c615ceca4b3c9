package main

import (
	"maps"
	"slices"
	"strings"
	"sync"
)

// If -peers has the form n2=HOST:PORT, nodes are known by their names, and the configuration holds their addresses.

var keepsOldAddress = memberBugs.add("keeps-old-address", "a leader keeps the address that it first had for a name")

// dialed maps names to the addresses to which this node sends.
var dialed sync.Map

// useNames replaces the addresses of the flags by names, if the peers have some.
func (c *config) useNames() {
	if len(c.peers) == 0 || !strings.Contains(c.peers[0], "=") {
		return
	}
	c.address = c.id
	for i, peer := range c.peers {
		name, address, _ := strings.Cut(peer, "=")
		c.peers[i] = name
		dialed.Store(name, address)
	}
}

// resolve returns the address of a peer.
func resolve(peer string) string {
	if address, ok := dialed.Load(peer); ok {
		return address.(string)
	}
	return peer
}

// withAddress returns a list of NAME=ADDRESS in which one name has a new address.
func withAddress(list []string, name, address string) []string {
	byName := map[string]string{}
	for _, item := range append(slices.Clone(list), name+"="+address) {
		key, _, _ := strings.Cut(item, "=")
		byName[key] = item
	}
	return slices.Sorted(maps.Values(byName))
}

// learnAddresses adopts the addresses of the configuration.
func (n *node) learnAddresses() {
	for _, item := range n.members.addresses {
		name, address, _ := strings.Cut(item, "=")
		if n.role == leader && keepsOldAddress.on {
			dialed.LoadOrStore(name, address)
		} else {
			dialed.Store(name, address)
		}
	}
}
