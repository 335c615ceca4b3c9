package library

import (
	"regexp"
	"strconv"
	"strings"

	"raftsim/internal/wire"
)

// This file reads hashicorp/raft's own log lines and errors. They show what the library has asked of the stores, which
// the messages do not. Both of hclog's formats match.

var (
	compactionLine = regexp.MustCompile(`compacting logs.*\bto(?:=|":)(\d+)`)
	snapshotLine   = regexp.MustCompile(`(?:snapshot complete up to|restored from snapshot).*\bindex(?:=|":)(\d+)`)
)

const (
	hasLeaderLine = "rejecting pre-vote request since we have a leader"
	transferError = "leadership transfer in progress"
	openError     = "failed to open snapshot"
)

// Note records a log line, a response or a request.
func Note(w *Witness, r wire.Remark) {
	if w == nil {
		return
	}
	switch n := w.node(r.Node); {
	case r.Kind == wire.Logged:
		if index := indexIn(r.Text, compactionLine); index > 0 {
			n.dropped, w.logsCompactions = max(n.dropped, index), true
		}
		n.misled = n.misled || n.candidate && strings.Contains(r.Text, hasLeaderLine)
		if strings.Contains(r.Text, "snapshot") { // this pattern has no literal prefix, and is slow
			n.newest = max(n.newest, indexIn(r.Text, snapshotLine))
		}
	case r.Kind == wire.TransferRequested:
		n.transfers++
	case strings.Contains(r.Text, transferError):
		n.blockedWrites++
	default:
		n.blockedWrites = 0
	}
}

// indexIn returns the index that a pattern captures in a line, or 0.
func indexIn(line string, pattern *regexp.Regexp) int64 {
	match := pattern.FindStringSubmatch(line)
	if match == nil {
		return 0
	}
	index, err := strconv.ParseInt(match[1], 10, 64)
	if err != nil {
		return 0
	}
	return index
}

// Failed records that a request was answered with an error.
func (w *Witness) Failed(request *wire.Message, text string) {
	if w == nil || request.Kind != wire.Snapshot {
		return
	}
	if n := w.node(request.To); strings.Contains(text, openError) && request.Index < n.newest {
		n.unopened++
	} else {
		n.unopened = 0
	}
}
