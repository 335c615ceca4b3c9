package lab

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/hosts/server"
	"raftsim/raft/raftdef"
)

// monitor checks the apply channels and clerks of one run, from the lines that report in _guest/main.go prints. The
// harness prints a message before it acts on it, so a wrong message is reported before its effects on clients.
type monitor struct {
	// first holds the first command that any node has applied at each index.
	first map[int64]application
	// waiting holds the goroutines that a node has listed before it reports a blocked call.
	waiting map[raftdef.NodeID][]string
	// erased holds the nodes that have saved an empty snapshot over another.
	erased map[raftdef.NodeID]bool
	// restored holds the index of the snapshot that a node has applied since its last entry, or 0. installed holds
	// the highest such index of all its boots.
	restored, installed map[raftdef.NodeID]raftdef.Index
	// leaders holds the node whose GetState has claimed each term.
	leaders  map[raftdef.Term]raftdef.NodeID
	versions *versions
	panics   panicWatch
	// warnedOfReply is set once any node has reported an old value in a reply.
	warnedOfReply bool
}

// callLimit is the time within which a call into the solution must return. The harness reports none before that.
const callLimit = 4 * time.Second

type application struct {
	node    raftdef.NodeID
	command string
}

func newMonitor() server.Monitor {
	m := &monitor{
		first: map[int64]application{}, waiting: map[raftdef.NodeID][]string{}, erased: map[raftdef.NodeID]bool{},
		restored: map[raftdef.NodeID]raftdef.Index{}, leaders: map[raftdef.Term]raftdef.NodeID{}, versions: newVersions(),
		installed: map[raftdef.NodeID]raftdef.Index{}, panics: panicWatch{},
	}
	return m.check
}

// report is a line of the harness, without its prefix.
type report string

// matches reports whether the line has a format, and scans its values.
func (r report) matches(format string, values ...any) bool {
	verb, _, _ := strings.Cut(format, " ")
	if !strings.HasPrefix(string(r), verb) {
		return false
	}
	_, err := fmt.Sscanf(string(r), format, values...)
	return err == nil
}

func (m *monitor) check(node raftdef.NodeID, line string, faults *fault.Record) error {
	line, ok := strings.CutPrefix(line, "[lab] ")
	if !ok {
		return m.panics.check(node, line)
	}
	if text, ok := strings.CutPrefix(line, "warning: "); ok {
		return server.Warning(text)
	}
	if text, ok := strings.CutPrefix(line, "old reply: "); ok && !m.warnedOfReply {
		m.warnedOfReply = true
		method, field, _ := strings.Cut(text, " ")
		return server.Warning(fmt.Sprintf("Call(%q) kept an old value in the reply's field %s, because gob does not "+
			"send a zero; use a new reply for each call", method, field))
	}
	if text, ok := strings.CutPrefix(line, "limit: "); ok {
		return errors.New(text)
	}
	if code, ok := strings.CutPrefix(line, "checked for "); ok {
		return server.Checked(code)
	}
	if found := cmp.Or(m.checkRaft(node, report(line), faults), m.checkService(node, report(line), faults)); found != nil {
		return found
	}
	var index int64
	r := report(line)
	applied := r.matches("applied %d", &index) || r.matches("restored snapshot %d", &index)
	if applied {
		return server.Applied(max(index, 0))
	}
	return nil
}

// unstalled returns the part of the latest milliseconds for which no thread of a node was stalled. The harness cannot
// see a stall. It repeats its reports, so a failure is found once the rest is long enough.
func unstalled(node raftdef.NodeID, milliseconds int64, faults *fault.Record) time.Duration {
	period := time.Duration(milliseconds) * time.Millisecond
	return period - faults.Stalled(node, faults.Now().At-period)
}

// checkRaft checks a line about the apply channel or about a call into the Raft.
func (m *monitor) checkRaft(node raftdef.NodeID, line report, faults *fault.Record) *failure.Error {
	var (
		index, claimed, previous, amount int64
		text                             string
	)
	e := &failure.Error{Fields: failure.Fields{Node: node}}
	switch f := &e.Fields; {
	case line.matches("applied %d after %d: %q", &index, &previous, &text):
		own := application{node, cmp.Or(text, "no command")}
		first := cmp.Or(m.first[index], own)
		if previous == 0 && index > 1 && m.erased[node] { // it has restarted without a snapshot
			e.Kind = failure.SnapshotErased
		} else if had := m.installed[node]; previous < int64(had) && int64(had) < index && had > 0 {
			// Only a restart takes the service back, and the Raft still relies on that snapshot.
			e.Kind, f.Last = failure.SnapshotLost, had
			*f = failure.Formerly(*f, failure.AppliedOutOfOrder)
		} else if index != previous+1 {
			e.Kind, f.Last = failure.AppliedOutOfOrder, m.restored[node]
		} else if first.command != own.command {
			e.Kind, f.Peer, f.Text, f.OtherText = failure.CommandsDiffer, first.node, own.command, first.command
		} else {
			m.first[index] = first
		}
		delete(m.restored, node)
	case line.matches("restored snapshot %d with index %d after %d", &index, &claimed, &previous):
		m.restored[node] = raftdef.Index(max(index, 0))
		if index != claimed {
			e.Kind = failure.SnapshotMislabeled
		} else if index < previous {
			e.Kind = failure.SnapshotOutdated
		}
		m.installed[node] = max(m.installed[node], m.restored[node])
	case line.matches("unreadable snapshot of %d bytes", &f.Bytes):
		e.Kind = failure.SnapshotUnreadable
	case line.matches("Start returned index %d for entry %d", &claimed, &index):
		e.Kind = failure.WrongStartIndex
	case line.matches("GetState claims term %d", &f.Term):
		m.leaders[f.Term] = cmp.Or(m.leaders[f.Term], node)
		if m.leaders[f.Term] != node {
			e.Kind, f.Peer = failure.TwoClaimLeadership, m.leaders[f.Term]
		}
	case line.matches("GetState returned %q while leading term %d", &f.Text, &f.Term):
		e.Kind = failure.LeadershipDenied
	case line == "erasing the saved snapshot":
		m.erased[node] = true
	case strings.HasPrefix(string(line), "waiting: "):
		m.waiting[node] = append(m.waiting[node], string(line))
	case line.matches("blocked in %s for %d ms", &f.Name, &amount):
		if unstalled(node, amount, faults) >= callLimit {
			e.Kind, f.Duration = failure.CallBlocked, callLimit
			e.Goroutines = strings.Join(m.waiting[node], "\n")
		}
		delete(m.waiting, node)
	}
	if e.Kind == nil {
		return nil
	}
	unsigned := func(i int64) raftdef.Index { return raftdef.Index(max(i, 0)) }
	e.Fields.Index, e.Fields.OtherIndex, e.Fields.Applied = unsigned(index), unsigned(claimed), unsigned(previous)
	return e
}
