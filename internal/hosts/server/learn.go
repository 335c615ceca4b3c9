package server

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/wire"
	"raftsim/internal/wire/mapping"
	"raftsim/raft"
	"raftsim/scenarios/subject"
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
	options.Node = func(name string) raft.NodeID { return cmp.Or(s.nodeNamed(name), s.nodeAtLocalhost(cluster(), name)) }
	options.Route = s.groupRouter()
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

func (d *trial) listen() {
	d.entries = map[entryID]bool{}
	if d.file.Wire.None {
		return
	}
	config := d.server.decoderConfig(func() *cluster { return d.cluster })
	config.Interrupted = func() bool { return d.ctx.Err() != nil }
	d.decoder = tap.New(config, tap.Hooks{
		Observer: d, OnMessage: d.countGroups(),
		OnOutdated: func(path string) { d.found.outdatedProto = cmp.Or(d.found.outdatedProto, path) },
	})
}

func (d *trial) Sent(m *wire.Message) {
	d.stopwatch.sent(m, d.world.Now())
	d.consensus.sent(m)
	for i, e := range m.Entries {
		e.Index, e.Members = m.Index+int64(i), nil
		d.entries[entryID{e.Index, e.Term, e.Digest}] = true
	}
}

func (d *trial) Delivered(m *wire.Message) { d.stopwatch.delivered(m, d.world.Now()) }
func (d *trial) Restarted(raft.NodeID)     {}
func (d *trial) Off(string)                {}

func (d *trial) undecoded() error { return d.decoder.Undecoded() }

// nodeNamed returns the node that a message means by a name or an address, or [raft.None].
func (s *server) nodeNamed(name string) raft.NodeID {
	host, _, _ := strings.Cut(name, ":")
	if addr, err := netip.ParseAddr(host); err == nil && s.file.Layout.NodeAt(addr) != raft.None {
		return s.file.Layout.NodeAt(addr)
	}
	if p := s.file.Layout.Named(host); p != nil {
		return p.Node
	}
	for id := raft.NodeID(1); s.file.Peer != nil && int(id) <= s.file.Layout.MaxNodes(); id++ {
		if s.file.Peer.Expand(s.identity(id)) == name {
			return id
		}
	}
	return raft.None
}

// learn tests the client, measures the timeouts, and fixes the protocol for later runs.
func (u *trial) learn() error {
	u.setPhase("trying writes")
	if u.undecoded() == nil && (!u.file.TakesTimeouts() || u.file.ElectionTimeout != nil) {
		u.heartbeat = u.measureHeartbeat()
	} else if u.file.TakesTimeouts() {
		u.heartbeat = u.options.Timeouts.Heartbeat
	}
	if err := u.checkWrites(); err != nil {
		return err
	}
	if err := u.observeIdleCluster(); err != nil {
		return err
	}
	if u.undecoded() == nil {
		u.setPhase("timing elections")
		u.measureTiming()
		u.testCommitNumbering()
	} else {
		u.noteAssumedTimeout()
	}
	if err := (requestedDecoding{u}).verify(); err != nil {
		return err
	}
	if err := u.undecoded(); err != nil {
		u.found.WireOff = err.Error()
		if !u.file.Wire.None {
			u.found.notef("messages are not checked: %v", err)
		}
		return nil
	}
	vocabulary, err := u.decoder.Mapper().Vocabulary()
	if err != nil {
		return err
	}
	u.found.Protocol = u.decoder.Learned(vocabulary)
	dialect := u.found.Protocol.Dialect
	u.server.override(dialect)
	if u.found.Protocol.TLS {
		u.found.notef("TLS between the nodes is decrypted")
	}
	decoded, checks := vocabulary.Describe(), describeChecks(dialect)
	u.found.Summary = slices.Concat(decoded, u.found.Summary, checks)
	details := slices.DeleteFunc(decoded[1:], func(line string) bool { // the first line names the protocol
		return dialect.Fields[wire.AppendReply] == 0 && slices.Contains(vocabulary.Unrecognized(), line)
	})
	u.found.Details = slices.Concat(u.found.Details, details, checks)
	return nil
}

// override applies the server file to a learned dialect.
func (s *server) override(d *wire.Dialect) {
	if whole := s.file.Wire.WholeLog; whole != nil {
		d.WholeLog, d.Untested = *whole, d.Untested&^wire.SendsWholeLog
	}
	d.Required = s.file.Wire.Required()
	d.Volatile = slices.ContainsFunc(s.file.SkipFaults, func(t serverfile.Text) bool {
		return subject.Fault(t.Text) == subject.FaultCrash
	})
}

// entryID identifies an entry on the wire.
type entryID struct {
	index, term int64
	digest      uint64
}
