package server

import (
	"cmp"
	"maps"
	"net/netip"
	"path"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire"
	"raftsim/internal/wire/mapping"
	"raftsim/raft/raftdef"
)

// newDecoder returns the decoder of a run, and the tap to which it reports. Both are nil if nothing is decoded.
func (s *server) newDecoder(c *cluster, nodes int) (*tap.Decoder, *wire.Tap) {
	p := s.found.Protocol
	if p == nil {
		return nil, nil
	}
	dialect := *p.Dialect
	if tried := s.file.StartupNodes(); dialect.Bootstrap >= int64(tried) { // one entry per founding member, as in etcd
		dialect.Bootstrap += int64(nodes - tried)
	}
	dialect.Joins = dialect.Joins || s.file.Voters > 0 && nodes > s.file.Voters // the initial voters are then unknown, too
	dialect.Joins = dialect.Joins || s.found.Groups.PartialPrimary
	observer, config := wire.NewTap(&dialect), s.decoderConfig(func() *cluster { return c })
	config.Protocol, config.Interrupted = p, observer.Interrupted
	return tap.New(config, tap.Hooks{Observer: observer}), observer
}

// decoderConfig returns the settings that runs and trials share. cluster is called only once a node has booted.
func (s *server) decoderConfig(cluster func() *cluster) tap.Config {
	options := mapping.Options{Fields: s.file.Wire.FieldNames(), Values: s.file.Wire.FieldValues()}
	options.Node = func(name string) raftdef.NodeID { return cmp.Or(s.nodeNamed(name), s.nodeAtLocalhost(cluster(), name)) }
	options.Route, options.Routes = s.groupRouter(), maps.Clone(s.found.ProtoRoutes)
	options.ClientPaths = clientPaths(&s.file.Client)
	options.DefersSnapshots = s.desc.generated != nil && s.desc.generated.defersSnapshots
	if first := s.file.Wire.FirstIndex.Text; first != "" {
		options.FirstIndex = new(int64(first[0] - '0'))
	}
	return tap.Config{
		Layout: s.file.Layout, Schema: s.schema, SchemaProblem: s.desc.protoProblem, Scripts: s.desc.decoders,
		Mapping:     options,
		OnSent:      func(m *wire.Message) { cluster().formation.sent(m) },
		OnDelivered: func(m *wire.Message) { cluster().formation.delivered(m) },
	}
}

// clientPaths returns [mapping.Options].ClientPaths. It leaves out a path that ends in a placeholder, such as /{key},
// which would match Raft's own paths.
func clientPaths(client *serverfile.Client) (patterns []string) {
	operations := client.Operations()
	for _, name := range serverfile.OperationNames() {
		o := operations[name]
		if o == nil || o.HTTP == nil || o.HTTP.URL == nil {
			continue
		}
		url := o.HTTP.URL.ExpandEscaped(nil, func(string) string { return "*" })
		url, _, _ = strings.Cut(url, "?")
		_, url, _ = strings.Cut(url, "://")
		if _, pattern, ok := strings.Cut(url, "/"); ok && !strings.Contains(path.Base(pattern), "*") {
			patterns = append(patterns, "/"+pattern)
		}
	}
	return patterns
}

// nodeNamed returns the node that a message means by a name or an address, or [raftdef.None].
func (s *server) nodeNamed(name string) raftdef.NodeID {
	host, _, _ := strings.Cut(name, ":")
	if addr, err := netip.ParseAddr(host); err == nil && s.file.Layout.NodeAt(addr) != raftdef.None {
		return s.file.Layout.NodeAt(addr)
	}
	if p := s.file.Layout.Named(host); p != nil {
		return p.Node
	}
	for id := raftdef.NodeID(1); s.file.Peer != nil && int(id) <= s.file.Layout.MaxNodes(); id++ {
		p := s.file.Layout.Main(id)
		moved := p.SecondAddr.IsValid() && s.file.Peer.Expand(p.Moved().Identity()) == name
		if moved || s.file.Peer.Expand(s.identity(id)) == name {
			return id
		}
	}
	return raftdef.None
}

// nodeAtLocalhost returns the node that an address of a shared localhost means, or [raftdef.None].
func (s *server) nodeAtLocalhost(c *cluster, address string) raftdef.NodeID {
	host, digits, _ := strings.Cut(address, ":")
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil || host != "localhost" && host != "127.0.0.1" && host != "" || !s.file.SharesLocalhost() {
		return raftdef.None
	}
	for _, n := range c.nodes {
		if n != nil && !n.down && slices.Contains(n.listening(), uint16(port)) {
			return n.id
		}
	}
	return s.file.Layout.NodeAt(c.listeners[uint16(port)])
}
