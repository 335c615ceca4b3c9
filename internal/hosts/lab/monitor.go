package lab

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/hosts/server"
	"raftsim/raft"
)

// monitor checks the apply channels of one run, from the lines that report in _guest/main.go prints. The harness
// prints a message before it acts on it, so a wrong message is reported before its effects on clients.
type monitor struct {
	// first holds the first command that any node has applied at each index.
	first map[int64]application
	// waiting holds the goroutines that a node has listed before it reports a blocked call.
	waiting map[raft.NodeID][]string
	// erased holds the nodes that have saved an empty snapshot over another.
	erased map[raft.NodeID]bool
}

// callLimit is the time within which a call into the solution must return. The harness reports none before that.
const callLimit = 4 * time.Second

type application struct {
	node    raft.NodeID
	command string
}

func newMonitor() server.Monitor {
	m := &monitor{first: map[int64]application{}, waiting: map[raft.NodeID][]string{}, erased: map[raft.NodeID]bool{}}
	return m.check
}

func (m *monitor) check(node raft.NodeID, line string, faults *fault.Record) *failure.Error {
	line, ok := strings.CutPrefix(line, "[lab] ")
	if !ok {
		return nil
	}
	matches := func(format string, values ...any) bool {
		_, err := fmt.Sscanf(line, format, values...)
		return err == nil
	}
	var (
		index, claimed, previous, amount int64
		text                             string
	)
	e := &failure.Error{Fields: failure.Fields{Node: node}}
	switch f := &e.Fields; {
	case matches("applied %d after %d: %q", &index, &previous, &text):
		own := application{node, cmp.Or(text, "no command")}
		first := cmp.Or(m.first[index], own)
		if previous == 0 && index > 1 && m.erased[node] { // it has restarted without a snapshot
			e.Kind = failure.SnapshotErased
		} else if index != previous+1 {
			e.Kind = failure.AppliedOutOfOrder
		} else if first.command != own.command {
			e.Kind, f.Peer, f.Text, f.OtherText = failure.CommandsDiffer, first.node, own.command, first.command
		} else {
			m.first[index] = first
		}
	case matches("restored snapshot %d with index %d after %d", &index, &claimed, &previous):
		if index != claimed {
			e.Kind = failure.SnapshotMislabeled
		} else if index < previous {
			e.Kind = failure.SnapshotOutdated
		}
	case matches("unreadable snapshot of %d bytes", &f.Bytes):
		e.Kind = failure.SnapshotUnreadable
	case matches("Start returned index %d for entry %d", &claimed, &index):
		e.Kind = failure.WrongStartIndex
	case line == "erasing the saved snapshot":
		m.erased[node] = true
	case strings.HasPrefix(line, "waiting: "):
		m.waiting[node] = append(m.waiting[node], line)
	case matches("blocked in %s for %d ms", &f.Name, &amount):
		// The harness cannot see a stall. It repeats its report, so a deadlock is found once the rest is long enough.
		blocked := time.Duration(amount) * time.Millisecond
		if blocked-faults.Stalled(node, faults.Now().At-blocked) >= callLimit {
			e.Kind, f.Duration = failure.CallBlocked, callLimit
			e.Goroutines = strings.Join(m.waiting[node], "\n")
		}
		delete(m.waiting, node)
	}
	if e.Kind == nil {
		return nil
	}
	unsigned := func(i int64) raft.Index { return raft.Index(max(i, 0)) }
	e.Fields.Index, e.Fields.OtherIndex, e.Fields.Applied = unsigned(index), unsigned(claimed), unsigned(previous)
	return e
}
