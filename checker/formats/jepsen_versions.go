package formats

import (
	"strconv"

	"raftsim/checker"
	"raftsim/checker/formats/edn"
	"raftsim/raft/kv"
)

// The register workload of Jepsen's test of etcd (jepsen.etcd.register) has [version value] in place of each value. It
// invokes every operation with the version nil: [nil nil], [nil new] or [nil [old new]]. The whole history has these
// in [key value] tuples, and the history of one key has them bare.

// versionedPart returns the part of an event's value that should be [version value], or nil.
func versionedPart(e *event, keyed bool) *edn.Value {
	if !keyed {
		return &e.value
	}
	_, value, _ := pair(&e.value)
	return value
}

// hasVersions reports whether all invocations have that form. Writes alone could be those of ordinary pairs.
func hasVersions(events *eventStore, keyed bool) bool {
	proven := false
	return !events.contains(func(e event) bool {
		if e.kind != "invoke" {
			return false
		}
		part := versionedPart(&e, keyed)
		if part == nil {
			return true
		}
		version, value, ok := pair(part)
		if !ok || version.Kind != edn.Nil {
			return true
		}
		_, _, isPair := pair(value)
		reads, swapsPair := operationOf(e.f) == kv.Get && value.Kind == edn.Nil, swaps(e.f) && isPair
		proven = proven || reads || swapsPair
		return !reads && !swapsPair && operationOf(e.f) != kv.Put
	}) && proven
}

// splitVersions moves the version of each [version value] into its event, if the history is of that workload.
func (j *jepsenHistory) splitVersions() {
	keyed := hasVersions(&j.events, true)
	if !keyed && !hasVersions(&j.events, false) {
		return
	}
	for i, e := range j.events.all() {
		e.value = e.value.Clone() // other events may share it
		part := versionedPart(&e, keyed)
		if part == nil || part.Kind == edn.Nil {
			continue
		}
		if version, value, ok := pair(part); ok {
			e.version = parseVersion(version)
			*part = *value
			j.events.set(i, &e)
			j.versioned++
		} else if e.kind == "ok" {
			j.errorf(e.line, "this %s has %s, want [version value] as in the invocations", e.f, short(part))
		}
	}
}

// parseVersion returns nil for anything but an integer.
func parseVersion(v *edn.Value) *int64 {
	const bits = 63 // so that the previous version does not overflow
	version, err := strconv.ParseInt(edn.Whole(v.Text), 10, bits)
	if err != nil || v.Kind != edn.Number {
		return nil
	}
	return &version
}

// addVersions gives a history the operations with their versions.
func (j *jepsenHistory) addVersions(h *History) {
	clients := &clientNames{ids: map[string]uint64{}}
	keyName := j.keyNames()
	h.versions = &versionedRegisters{
		keys: map[string][]versionedOp{}, labels: checker.Labels{Client: clients.name, Value: j.codec.format},
	}
	unversioned := 0
	for i := range j.ops {
		o := &j.ops[i]
		key := ""
		if o.key != nil {
			key = keyName(o.key)
		}
		v := versionedOp{client: clients.id(o.process), op: operationOf(o.f), call: o.call, ret: o.ret, line: o.line}
		if v.op == kv.CAS {
			v.expect, v.value = j.encode(&o.value.Items[0]), j.encode(&o.value.Items[1])
		} else {
			v.value = j.encode(&o.value)
		}
		if o.version != nil {
			v.version, v.returned = *o.version, true
		} else if o.kind == "ok" && !o.readsNil() {
			unversioned++
		}
		if v.returned || v.op != kv.Get {
			h.versions.keys[key] = append(h.versions.keys[key], v)
		}
	}
	h.note(unversioned, "operation", "completed without a version: only the values are checked")
}
