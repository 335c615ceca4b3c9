package server

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/wire"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/scripted"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// protocol is what the start-up check has learned about the messages between nodes.
type protocol struct {
	Learned mapping.Learned
	Dialect *wire.Dialect
	// Foreign holds the ports on which nodes speak something that is not decoded, such as gossip.
	Foreign []uint16
	// TLS is set if connections between nodes were decrypted.
	TLS bool
}

// newDecoder returns the decoder of a run, and the tap to which it reports. Both are nil if nothing is decoded.
func (s *server) newDecoder(nodes int) (*decoder, *wire.Tap) {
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
	tap := wire.NewTap(&dialect)
	scripts := scripted.NewRun(s.desc.decoders, nil)
	scripts.InterruptWhen(tap.Interrupted)
	scripts.OnSkip(tap.Skipped)
	d := &decoder{
		layout: s.file.Layout, schema: s.schema, observer: tap,
		scripts:     scripts,
		keyLog:      newKeyLog(p.TLS),
		connections: map[kernel.Stream]*connection{},
		foreign:     func(port uint16, _ error) bool { return slices.Contains(p.Foreign, port) },
	}
	d.mapper = p.Learned.NewMapper(s.mappingOptions(d))
	return d, tap
}

func (s *server) mappingOptions(d *decoder) mapping.Options {
	options := mapping.Options{Fields: s.file.Wire.FieldNames(), Values: s.file.Wire.FieldValues()}
	options.Node = func(name string) raft.NodeID { return cmp.Or(s.nodeNamed(name), d.nodeAtLocalhost(name)) }
	options.Route = s.groupRouter()
	if first := s.file.Wire.FirstIndex.Text; first != "" {
		options.FirstIndex = new(int64(first[0] - '0'))
	}
	return options
}

func (d *trial) listen() {
	d.foreign, d.entries = map[uint16]error{}, map[entryID]bool{}
	if d.file.Wire.None {
		return
	}
	d.decoder = &decoder{
		layout: d.file.Layout, schema: d.server.schema, observer: d,
		connections: map[kernel.Stream]*connection{},
		scripts:     d.server.desc.newScripts(d.ctx, nil),
		keyLog:      newKeyLog(true),
		counted:     d.countGroups(),
		foreign: func(port uint16, err error) bool {
			d.foreign[port] = err
			return true
		},
		outdated: func(path string) { d.found.outdatedProto = cmp.Or(d.found.outdatedProto, path) },
	}
	d.decoder.mapper = mapping.New(d.server.mappingOptions(d.decoder))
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
func (d *trial) Off(reason string)         { d.trouble = reason }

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

// undecoded returns the reason why the messages so far cannot be checked, or nil if they can.
func (d *trial) undecoded() error {
	switch {
	case d.decoder == nil:
		return errors.New("the server file says wire: none")
	case d.trouble != "":
		return errors.New(d.trouble)
	case d.decoder.keyLog.incomplete():
		return errors.New("the secrets of some TLS connections are unknown; every node must write the file in wire.keylog")
	case d.decoder.lastID == 0:
		return errors.New("the nodes opened no TCP connection to each other")
	}
	_, err := d.decoder.mapper.Vocabulary()
	if err == nil {
		return nil
	}
	if ports := slices.Sorted(maps.Keys(d.foreign)); len(ports) > 0 {
		err = fmt.Errorf("%w; on port %d, %w", err, ports[0], d.foreign[ports[0]])
	}
	if d.server.desc.protoProblem != nil {
		err = fmt.Errorf("%w; %w", err, d.server.desc.protoProblem)
	}
	return err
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
	vocabulary, err := u.decoder.mapper.Vocabulary()
	if err != nil {
		return err
	}
	dialect := vocabulary.Dialect()
	u.server.override(dialect)
	decrypts := len(u.decoder.keyLog.known) > 0
	u.found.Protocol = &protocol{vocabulary.Learned(), dialect, slices.Sorted(maps.Keys(u.foreign)), decrypts}
	if decrypts {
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
