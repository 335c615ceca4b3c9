package recording

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"raftsim/internal/explain/words"
	"raftsim/internal/linux/kernel/netstack"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Delivery is the arrival or the loss of a message between nodes, in the same form for every kind of subject.
type Delivery struct {
	Event    int
	From, To raftdef.NodeID
	// Name is the type and the outcome, such as "AppendEntriesReply (rejected)". Fields holds the other known contents.
	Name, Fields string
	// Request and Reply are both false if the message's meaning is unknown.
	Request, Reply bool
	Lost           bool
}

// The names of the packets that are no part of a decoded message.
const (
	Undecoded = "packet with undecoded data"
	Reset     = "connection reset"
)

// Deliveries returns the messages of the recorded events, in order. It is empty without [KeepDeliveries].
func Deliveries(r *Run) []Delivery {
	return slices.DeleteFunc(slices.Clone(r.deliveries), func(d Delivery) bool { return d.Name == "" })
}

// KeepDeliveries makes a recorder keep the contents of messages.
func KeepDeliveries(r *Recorder) { r.streams = map[[2]netip.AddrPort]*stream{} }

// stream holds the packets that a connection has delivered since its last decoded message.
type stream struct {
	deliveries []int
	bytes      int
}

// deliver records the message of a simulator's event.
func (r *Recorder) deliver(e *sim.Event) {
	if r.streams == nil || !r.open || e.Message == nil || e.From == raftdef.None || e.Node == raftdef.None {
		return
	}
	d := Delivery{Event: r.main, From: e.From, To: e.Node, Name: e.Message.Name(), Lost: e.Kind == sim.EventDrop}
	switch m := e.Message.(type) {
	case *netstack.Packet:
		d.Name = Undecoded
		r.deliverPacket(d, m)
	case interface{ Unlabelled() *netstack.Packet }: // it carries decoded messages, which are recorded on arrival
		// A lost attempt at a snapshot is kept, because its retries may differ from it.
		if d.Lost && d.Name == wire.Snapshot.String() {
			d.Name, d.Fields = "packet of "+d.Name, words.Count(len(m.Unlabelled().Data), "byte")
			r.deliveries = append(r.deliveries, d)
		}
		d.Name = ""
		r.deliverPacket(d, m.Unlabelled())
	default:
		if meaning := subject.MeaningOf(m); meaning != nil {
			d.describe(meaning)
		}
		if !d.Lost { // a decoded message may replace it
			r.stream = &stream{deliveries: []int{len(r.deliveries)}}
		}
		r.deliveries = append(r.deliveries, d)
	}
}

func (r *Recorder) deliverPacket(d Delivery, packet *netstack.Packet) {
	switch {
	case d.Lost:
		return
	case packet.Name() == "RST":
		d.Name = Reset
	case len(packet.Data) == 0:
		return
	default:
		key := [2]netip.AddrPort{packet.From, packet.To}
		r.stream = cmp.Or(r.streams[key], &stream{})
		r.streams[key] = r.stream
		r.stream.deliveries = append(r.stream.deliveries, len(r.deliveries))
		r.stream.bytes += len(packet.Data)
		d.Fields = words.Count(len(packet.Data), "byte")
	}
	r.deliveries = append(r.deliveries, d)
}

// deliverDecoded records a decoded message in place of the packets that have carried it.
func (r *Recorder) deliverDecoded(m *wire.Message) {
	if r.streams == nil || !r.open {
		return
	}
	d := Delivery{Event: r.main, From: m.From, To: m.To, Name: m.Kind.String(), Reply: m.Kind.IsReply()}
	d.Request = !d.Reply && m.Kind != wire.TimeoutNow
	if m.Kind == wire.Append {
		d.Name += contents(len(m.Entries))
	} else if m.Has.All(wire.HasOK) && d.Reply {
		d.Name += outcome(m.OK)
	}
	fields := decodedFields(m)
	if s := r.stream; s != nil {
		for _, i := range s.deliveries {
			r.deliveries[i].Name = ""
		}
		fields.add(m.Kind == wire.Snapshot && s.bytes > 0, "in %d bytes of packets", s.bytes)
		*s = stream{}
	}
	d.Fields = strings.Join(fields, ", ")
	r.deliveries = append(r.deliveries, d)
}

type fieldList []string

func (l *fieldList) add(known bool, format string, args ...any) {
	if known {
		*l = append(*l, fmt.Sprintf(format, args...))
	}
}

func contents(entries int) string {
	if entries == 0 {
		return " (empty)"
	}
	return " (with entries)"
}

func outcome(ok bool) string {
	if ok {
		return " (yes)"
	}
	return " (no)"
}

func decodedFields(m *wire.Message) (l fieldList) {
	entry := "last"
	if m.Kind == wire.Append {
		entry = "prev"
	}
	placed := m.Has.All(wire.HasIndex) && m.Flaw.Kind == 0
	l.add(m.Has.All(wire.HasTerm), "term %d", m.Term)
	l.add(m.Flaw.Kind != 0, "%v", m.Flaw)
	l.add(placed && m.Kind.IsReply(), "index %d", m.Index)
	l.add(placed && !m.Kind.IsReply(), "%s index %d", entry, m.Index)
	l.add(placed && m.Has.All(wire.HasLogTerm), "%s term %d", entry, m.LogTerm)
	l.add(len(m.Entries) > 0, "entries: %d", len(m.Entries))
	l.add(m.Has.All(wire.HasCommit), "commit %d", m.Commit)
	l.add(m.Has.All(wire.HasLastIndex), "last index or hint %d", m.LastIndex)
	l.add(m.Kind == wire.AppendReply && !m.Has.All(wire.HasOK), "outcome not decoded")
	l.add(m.Partial, "not the last chunk")
	if q := m.Request; q != nil && q.Kind == wire.Append {
		l.add(q.Has.All(wire.HasIndex) && q.Flaw.Kind == 0, "to prev index %d", q.Index)
	}
	return l
}

// describe leaves out the optional fields that are zero, because an adapter may not fill them in.
func (d *Delivery) describe(m *raftdef.Message) {
	l := fieldList{fmt.Sprintf("term %d", m.Term)}
	switch m.Kind {
	case raftdef.MsgRequestVote:
		d.Request = true
		l.add(true, "last index %d, last term %d", m.RequestVote.LastIndex, m.RequestVote.LastTerm)
	case raftdef.MsgRequestPreVote:
		d.Request, l = true, fieldList{fmt.Sprintf("for term %d", m.PreVote.Campaign)}
	case raftdef.MsgVoteReply:
		d.Reply, d.Name = true, d.Name+outcome(m.VoteReply.Granted)
	case raftdef.MsgPreVoteReply:
		d.Reply, d.Name = true, d.Name+outcome(m.PreVoteReply.Granted)
	case raftdef.MsgAppendEntries:
		a := &m.Append
		d.Request, d.Name = true, d.Name+contents(len(a.Entries))
		l.add(a.PrevIndex > 0 || len(a.Entries) > 0, "prev index %d, prev term %d", a.PrevIndex, a.PrevTerm)
		l.add(len(a.Entries) > 0, "entries: %d", len(a.Entries))
		l.add(true, "commit %d", a.Commit)
	case raftdef.MsgAppendReply:
		a := &m.AppendReply
		d.Reply, d.Name = true, d.Name+outcome(a.Success)
		l.add(a.Success && a.Match > 0, "match %d", a.Match)
		l.add(!a.Success && a.PrevIndex > 0, "to prev index %d", a.PrevIndex)
		l.add(a.HintIndex > 0, "hint index %d", a.HintIndex)
		l.add(a.HintTerm > 0, "hint term %d", a.HintTerm)
	case raftdef.MsgInstallSnapshot:
		d.Request = true
		l.add(m.Install.Index > 0, "last index %d", m.Install.Index)
		l.add(m.Install.Term > 0, "last term %d", m.Install.Term)
		l.add(m.Install.Offset > 0, "offset %d", m.Install.Offset)
		l.add(len(m.Install.Data) > 0, "%d bytes", len(m.Install.Data))
	case raftdef.MsgInstallReply:
		d.Reply = true
		l.add(m.InstallReply.Offset > 0, "offset %d", m.InstallReply.Offset)
		l.add(m.InstallReply.Done, "has index %d", m.InstallReply.Index)
	}
	d.Fields = strings.Join(l, ", ")
}
