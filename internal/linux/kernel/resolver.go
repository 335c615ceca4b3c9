//go:build linux && (amd64 || arm64)

package kernel

import (
	"maps"
	"net/netip"
	"slices"
	"strings"

	"golang.org/x/net/dns/dnsmessage"
)

// maxReported bounds the lists of failed lookups and connections.
const maxReported = 16

// Unresolved lists the first names whose address guests asked for in vain.
func (h *Host) Unresolved() []string { return slices.Clone(h.unresolved) }

// Refused lists the first addresses that refused a connection from this host.
func (h *Host) Refused() []netip.AddrPort { return slices.Clone(h.refused) }

// Accepts reports whether a TCP listener would take a connection from another host to the address.
func (h *Host) Accepts(to netip.AddrPort) bool { return h.net.Accepts(to) }

func remember[T comparable](list *[]T, item T) {
	if len(*list) < maxReported && !slices.Contains(*list, item) {
		*list = append(*list, item)
	}
}

// lookupHost returns the addresses of a name, or nil if it is unknown.
func (h *Host) lookupHost(name string) []netip.Addr {
	for _, known := range slices.Sorted(maps.Keys(h.config.Hosts)) {
		if strings.EqualFold(known, name) {
			return []netip.Addr{h.config.Hosts[known]}
		}
	}
	for _, known := range slices.Sorted(maps.Keys(h.config.Aliases)) {
		if strings.EqualFold(known, name) {
			return h.config.Aliases[known]
		}
	}
	switch {
	case strings.EqualFold(name, "localhost"):
		return []netip.Addr{netip.AddrFrom4([4]byte{127, 0, 0, 1})}
	case strings.EqualFold(name, h.config.Name) && h.config.Addr.IsValid():
		return []netip.Addr{h.config.Addr}
	}
	return nil
}

// Resolve is the name server of /etc/resolv.conf, which knows the aliases and the names in /etc/hosts. Resolvers that
// bypass that file, or ask for other records as gRPC does, would otherwise wait for a timeout.
func (e networkEnv) Resolve(query []byte) []byte {
	var parser dnsmessage.Parser
	header, err := parser.Start(query)
	if err != nil || header.Response {
		return nil
	}
	question, err := parser.Question()
	if err != nil {
		return nil
	}
	reply := dnsmessage.Message{
		Header: dnsmessage.Header{
			ID: header.ID, Response: true, Authoritative: true,
			RecursionDesired: header.RecursionDesired, RecursionAvailable: true,
		},
		Questions: []dnsmessage.Question{question},
	}
	name := strings.TrimSuffix(question.Name.String(), ".")
	addrs, wantsAddress := e.h.lookupHost(name), question.Type == dnsmessage.TypeA
	if addrs == nil {
		reply.RCode = dnsmessage.RCodeNameError
		if wantsAddress {
			remember(&e.h.unresolved, name)
		}
	}
	for _, addr := range addrs {
		if wantsAddress && addr.Is4() {
			reply.Answers = append(reply.Answers, dnsmessage.Resource{
				Header: dnsmessage.ResourceHeader{Name: question.Name, Class: dnsmessage.ClassINET, TTL: 60},
				Body:   &dnsmessage.AResource{A: addr.As4()},
			})
		}
	}
	packed, err := reply.Pack()
	if err != nil {
		return nil
	}
	return packed
}
