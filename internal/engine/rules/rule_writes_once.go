package rules

import (
	"fmt"
	"strconv"
	"strings"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

const (
	deposedWrite     = "write(s) committed by the next leader"
	deposedAppend    = "append(s)"
	deposedIncrement = "increment(s)"
	deposedForwarded = "sent through a follower"
)

var writeRepeated = failure.Define(failure.Kind{
	Check: script.Linearizability, Code: "write-repeated", About: failure.Read,
	Detail: "{text:q} took effect twice on {key}: a client issued it once, at {peer}, and it committed after the " +
		"leader was deposed; {node} returned {other_text:q} after the old leader was back",
	Was: []string{"{text:q} took effect twice on {key}: it was sent once, to {peer}, and committed after the leader was " +
		"deposed; {node} returned {other_text:q} after the old leader was back"},
	Rule: failure.RuleRetryOnce,
})

var _ = situation.Define(175, unacknowledgedWrites, rule.Rule{
	Name: "writes-once", Title: "a write takes effect once", Area: rule.Clients, Section: "§8", Nodes: 3,
	Needs:    rule.Writes | rule.Reads,
	About:    "A leader is deposed after sending a write that its successor commits. The server must not retry it.",
	Failures: []string{"linearizability/write-repeated"},
	Symptoms: []string{"linearizability/increment-repeated"},
}, situation.Requires(situation.Tested(writeRepeated), deposedWrite), requiresReplacedRequest)

// unacknowledgedWrites leaves a leader in doubt about each kind of write. A server that takes the loss of its
// leadership for a failure, and sends the request to the next leader, has it applied twice.
func unacknowledgedWrites(d *situation.Tester) {
	if !d.ChecksReads() {
		d.Evidence.Checkable, d.Evidence.Remedy = false, d.Watch().Capabilities().Leader().Remedy
		d.Missed("only the leader's reads are fresh, and nothing shows which node leads")
		return
	}
	if d.Subject.Capabilities().Has(capability.Clerks) {
		d.Try(replaceWaitingEntries, "no request waited at a leader while it was replaced", replacedRequest)
	}
	last := kv.Put
	for _, s := range []struct {
		op   kv.Op
		what string
	}{{kv.Put, deposedWrite}, {kv.Append, deposedAppend}, {kv.Increment, deposedIncrement}} {
		if !d.Clients().Supports(s.op) {
			continue
		}
		d.RequireLike(s.what, deposedWrite)
		last = s.op
		for range driver.Attempts {
			if deposeDuring(d, s.op, s.what) {
				break
			}
		}
	}
	// A follower that passes requests on may retry them, too. Many refuse them instead.
	if d.ReadsMessages() {
		deposeDuring(d, last, deposedForwarded)
	}
}

// deposeDuring isolates the leader between the delivery of a write and the acknowledgements. It counts a situation
// and reports true if the next leader has committed that write, and its key was read after the old leader's return.
func deposeDuring(d *situation.Tester, op kv.Op, what string) bool {
	old := d.Settle()
	if old == raftdef.None || d.Over() {
		return false
	}
	// The other writes have just left this key. A new counter has no earlier increment of unknown outcome.
	key, rest, at := d.LastKey(), d.Others(old), old
	get, start := d.Clients().Get, d.Clients().Put
	switch op {
	case kv.Append:
		start = d.Clients().Append
	case kv.Increment:
		const firstCounter = 100
		key, get, start = firstCounter+key, d.Clients().GetCounter, d.Clients().Increment
	}
	if what == deposedForwarded {
		at = rest[0]
	}
	read := func(leader raftdef.NodeID) *workload.Call {
		if leader == raftdef.None || d.Over() {
			return &workload.Call{}
		}
		call := get(leader, key, d.Timeouts(2))
		d.Finish(d.Timeouts(2), call)
		return call
	}
	before := read(old)
	if !before.OK {
		d.Missed("the leader did not answer a read")
		return false
	}

	from, write := d.Trace().Mark(), start(at, key, d.Timeouts(driver.Patience))
	if d.ReadsMessages() && d.ShowsLogs() {
		d.Await(from, d.Heartbeats(2), func(e *trace.Event) bool {
			return e.Delivered && e.From == old && len(e.Entries) > 0
		})
		d.Hold("replies", rest, nodeset.Just(old), trace.Everything)
		d.Wait(d.Moment()) // for the other followers to receive theirs
	} else {
		d.Hold("replies", rest, nodeset.Just(old), trace.Everything)
		d.Wait(d.Heartbeats(1))
	}
	if write.Done && !write.Unknown {
		d.Missed("the write was answered before the leader could be isolated")
		return false
	}
	d.Split(rest)
	leader := d.Commit(rest, 1)
	after := read(leader)
	if !after.OK || after.Value == before.Value {
		d.Missed("the next leader did not commit the write")
		return false
	}
	// A repeated put shows only once its key has another value.
	if op == kv.Put && d.Finish(d.Timeouts(2), d.PutKey(leader, key)) == 0 {
		d.Missed("the next leader did not take another write")
		return false
	}
	d.EndFaults()
	d.Finish(d.Timeouts(4), write)
	d.Wait(d.Timeouts(1)) // a server may go on retrying after it has answered
	leader = d.Settle()
	final := read(leader)
	// The workload checks counters itself.
	if final.OK && op != kv.Increment && showsRepetition(op, write.Value, final.Value) {
		if server, ok := d.World().Process(at).(operator.Redirecting); ok && server.RedirectedWrite(write.Value) != 0 {
			d.Preceded(fmt.Sprintf("the client had followed a redirect to %v", server.RedirectedWrite(write.Value)))
		}
		d.Fail(writeRepeated, failure.Fields{
			Node: leader, Peer: at, Key: write.Key, Text: write.Value, OtherText: final.Value,
		})
	}
	if final.OK {
		d.SawTested(what, showsRepetition(op, write.Value, applyAgain(op, before.Value, after.Value)))
	}
	return final.OK
}

// showsRepetition reports whether a value proves that a write took effect twice. A put has been overwritten, and an
// increment is the only one of its counter.
func showsRepetition(op kv.Op, written, value string) bool {
	switch op {
	case kv.Append:
		return strings.HasSuffix(value, written+written)
	case kv.Increment:
		count, err := strconv.Atoi(value)
		return err == nil && count > 1
	}
	return value == written
}

// applyAgain returns the value after a repetition of a write, given the subject's values before and after that write.
func applyAgain(op kv.Op, before, after string) string {
	if op == kv.Append {
		return after + strings.TrimPrefix(after, before)
	}
	if count, err := strconv.Atoi(after); err == nil && op == kv.Increment {
		return strconv.Itoa(count + 1)
	}
	return after
}
