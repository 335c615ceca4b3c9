package trial

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Sent implements [wire.Observer].
func (d *Trial) Sent(m *wire.Message) {
	d.stopwatch.sent(m, d.world.Now())
	d.consensus.sent(m)
	d.noteSent(m)
	d.commit = max(d.commit, m.Commit)
	for i, e := range m.Entries {
		e.Index, e.Members = m.Index+int64(i), nil
		d.entries[entryID{e.Index, e.Term, e.Digest}] = true
	}
}

func (d *Trial) Delivered(m *wire.Message) {
	d.stopwatch.delivered(m, d.world.Now())
	d.noteDelivered(m)
}

func (d *Trial) Restarted(raftdef.NodeID) {}
func (d *Trial) Off(string)               {}

func (d *Trial) undecoded() error { return d.decoder.Undecoded() }

// learn tests the client, measures the timeouts, and fixes the protocol for later runs.
func (u *Trial) learn() error {
	u.SetPhase("trying writes")
	if u.undecoded() == nil && (!u.file.TakesTimeouts() || u.file.ElectionTimeout != nil) {
		u.heartbeat = u.MeasureHeartbeat()
	} else if u.file.TakesTimeouts() {
		u.heartbeat = u.options.Timeouts.Heartbeat
	}
	u.checkWrites()
	if err := u.observeIdleCluster(); err != nil {
		return err
	}
	if u.undecoded() == nil {
		u.SetPhase("timing elections")
		u.measureTiming()
		u.testCommitNumbering()
		u.testCodes()
	} else {
		u.noteAssumedTimeout()
	}
	return u.fixProtocol()
}

// fixProtocol records how later runs decode the messages.
func (u *Trial) fixProtocol() error {
	if err := (requestedDecoding{u}).verify(); err != nil {
		return err
	}
	if err := u.undecoded(); err != nil {
		u.found.WireOff = err.Error()
		if !u.file.Wire.None {
			u.found.Notef("messages are not checked: %v", err)
		}
		return nil
	}
	vocabulary, err := u.decoder.Mapper().Vocabulary()
	if err != nil {
		return err
	}
	u.found.Protocol = u.decoder.Learned(vocabulary)
	dialect := u.found.Protocol.Dialect
	u.override(dialect)
	if u.found.Protocol.TLS {
		u.found.Notef("TLS between the nodes is decrypted")
	}
	decoded, checks := vocabulary.Describe(), describeChecks(dialect)
	for _, line := range slices.Concat(vocabulary.Assumptions(), u.decoder.Unclassified()) {
		decoded = slices.DeleteFunc(decoded, func(other string) bool { return strings.HasPrefix(line, other) })
		u.found.Notef("%s", line)
	}
	u.found.Summary = slices.Concat(decoded, u.found.Summary, checks)
	details := slices.DeleteFunc(decoded[1:], func(line string) bool { // the first line names the protocol
		return dialect.Fields[wire.AppendReply] == 0 && slices.Contains(vocabulary.Unrecognized(), line)
	})
	u.found.Details = slices.Concat(u.found.Details, details, checks)
	return nil
}

// override applies the server file to a learned dialect.
func (u *Trial) override(d *wire.Dialect) {
	if whole := u.file.Wire.WholeLog; whole != nil {
		d.WholeLog, d.Untested = *whole, d.Untested&^wire.SendsWholeLog
	}
	d.Required = u.file.Wire.Required()
	d.Volatile = u.cluster.Skips(subject.FaultCrash)
}

// entryID identifies an entry on the wire.
type entryID struct {
	index, term int64
	digest      uint64
}

// describeChecks lists the invariants that follow from a dialect, and the rules that do not.
func describeChecks(d *wire.Dialect) []string {
	var checked, skipped []string
	for _, rule := range check.Coverage(d) {
		if len(rule.Missing) > 0 {
			skipped = append(skipped, "not checked without "+strings.Join(rule.Missing, ", ")+": "+rule.Text)
		} else if !slices.Contains(checked, rule.Check) {
			checked = append(checked, rule.Check)
		}
	}
	if len(checked) == 0 {
		return skipped
	}
	return append([]string{"checked on the wire: " + strings.Join(checked, ", ")}, skipped...)
}

// detailf is like [server.Profile.Notef], for a line that is printed only on request.
func (u *Trial) detailf(format string, args ...any) {
	u.found.Notef(format, args...)
	u.found.Details = append(u.found.Details, fmt.Sprintf(format, args...))
}

// Entries counts the different log entries that leaders have sent.
func (d *Trial) Entries() int { return len(d.entries) }

// HasSeen reports whether an earlier message has had the entry at position i of a message.
func (d *Trial) HasSeen(m *wire.Message, i int) bool {
	return d.entries[entryID{m.Index + int64(i), m.Entries[i].Term, m.Entries[i].Digest}]
}
