package formats

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/checker"
	"raftsim/raft/kv"
)

// This file checks registers with versions, by the model of jepsen.etcd.register: a key starts absent at version 0,
// each write or successful cas adds 1 and returns the result, and a read returns the current version and value.
//
// The versions give the order of the writes, apart from those that have timed out. Once each skipped version has one of
// these (versions_gaps.go), the key is an ordinary register of [version value], in which every write is a cas from the
// previous version.

// versionedRegisters holds the operations of a history with versions. Failed ones are left out, since they consume no
// version.
type versionedRegisters struct {
	keys   map[string][]versionedOp
	labels checker.Labels
}

type versionedOp struct {
	client uint64
	op     kv.Op
	// value is written or read. A read of "" is a read of nil, which the model accepts with any value.
	expect, value string
	// version is valid if returned is set. Otherwise the operation is a write that may have any version, or none.
	version   int64
	returned  bool
	call, ret time.Duration
	line      int
}

// versionMark precedes each [version value]. [codec.format] removes it, and no value of a register has it.
const versionMark = mistyped

// check returns the first violation among the keys, or else the first inconclusive outcome. Unless startsAbsent is
// set, the keys have had earlier writes, so each starts at the lowest version that it shows.
func (r *versionedRegisters) check(startsAbsent bool, budget int) checker.Outcome {
	out := checker.Outcome{Verdict: checker.VerdictLinearizable}
	for _, key := range slices.Sorted(maps.Keys(r.keys)) {
		found := r.checkKey(key, startsAbsent, budget)
		if found.Verdict == checker.VerdictNotLinearizable {
			return found
		}
		if out.Verdict == checker.VerdictLinearizable {
			out = found
		}
	}
	return out
}

func (r *versionedRegisters) checkKey(key string, startsAbsent bool, budget int) checker.Outcome {
	ops := r.keys[key]
	chain := newVersionChain(ops, startsAbsent)
	search := fillGaps(chain, budget)
	out := checker.Linearizable(r.build(key, chain), budget)
	if c := out.Culprit(); c != nil {
		c.Partial = c.Partial || len(chain.uncertain) > 0 // only one use of those writes was tried
		if o := operationAt(ops, c.Operation.Call); o.op == kv.Put {
			c.Operation.Op = kv.Put
			c.Value = r.labels.Value(c.Operation.Value)
		}
	}
	if out.Verdict == checker.VerdictLinearizable && search.gaveUp {
		out.Verdict, out.Tier = checker.VerdictInconclusive, checker.TierSearch
		out.Key = key
		out.Operations = len(ops)
		out.Steps = search.steps()
		out.From, out.To = ops[0].call, chain.returned[len(chain.returned)-1].ret
	}
	return out
}

// build returns the history of one key as a register of [version value].
func (r *versionedRegisters) build(key string, chain *versionChain) *checker.History {
	state := func(version int64, value string) string {
		return fmt.Sprintf("%s[%d %s]", versionMark, version, r.labels.Value(value))
	}
	ops := slices.Clone(chain.returned)
	for _, g := range chain.gaps {
		if g.write != nil {
			ops = append(ops, versionedOp{
				client: g.write.client, op: kv.Put, value: g.after.value, version: g.version,
				call: g.write.call, line: g.write.line,
			})
		}
	}
	slices.SortFunc(ops, func(a, b versionedOp) int { return cmp.Compare(a.call, b.call) })
	h := &checker.History{}
	h.Begin(state(chain.first, chain.at(chain.first).value))
	for _, o := range ops {
		q := kv.Request{Op: kv.Get, Key: key}
		result := kv.Result{Value: state(o.version, cmp.Or(o.value, chain.at(o.version).value))}
		if o.op == kv.Put {
			o.expect = chain.at(o.version - 1).value
		}
		if o.op != kv.Get {
			q = kv.Request{Op: kv.CAS, Key: key, Expect: state(o.version-1, o.expect), Value: state(o.version, o.value)}
			result = kv.Result{Value: q.Expect, Swapped: true}
		}
		handle := h.Call(o.client, &q, o.call)
		if o.returned {
			h.Return(handle, result, o.ret)
		} else {
			h.Lost(handle)
		}
	}
	h.CountEvents()
	labels := r.labels
	labels.Position = func(handle int) (string, int) { return "", ops[handle].line }
	labels.Culprit = r.describeWrite
	h.SetLabels(labels)
	return h
}

// operationAt returns the operation with a call time. Those are positions in the file, and therefore unique.
func operationAt(ops []versionedOp, call time.Duration) *versionedOp {
	return &ops[slices.IndexFunc(ops, func(o versionedOp) bool { return o.call == call })]
}

// describeWrite describes a write that has returned an impossible version. It returns "" for a read.
func (r *versionedRegisters) describeWrite(key string, c *checker.Culprit, where string) string {
	ops := r.keys[key]
	o := operationAt(ops, c.Operation.Call)
	action := "write of " + r.labels.Value(o.value)
	switch o.op {
	case kv.Get:
		return ""
	case kv.CAS:
		action = fmt.Sprintf("cas from %s to %s", r.labels.Value(o.expect), r.labels.Value(o.value))
	}
	text := fmt.Sprintf("client %s's %s returned version %d (%s)", c.Client, action, o.version, where)
	if key != "" {
		text = fmt.Sprintf("key %q: %s", key, text)
	}
	rival := slices.IndexFunc(ops, func(other versionedOp) bool {
		wrote := other.returned && other.op != kv.Get
		return wrote && other.version == o.version && other.call != o.call
	})
	switch held := strings.Join(c.Possible, " or "); {
	case rival >= 0:
		return fmt.Sprintf("%s, and so did the write on line %d", text, ops[rival].line)
	case held == "":
		return text + ", which no order of the operations allows"
	case c.Partial:
		return text + ", but the register held for example " + held
	default:
		return text + ", but the register held " + held
	}
}
