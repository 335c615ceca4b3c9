package formats

import (
	"slices"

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
func hasVersions(events []event, keyed bool) bool {
	proven := false
	return !slices.ContainsFunc(events, func(e event) bool {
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

// dropVersions replaces each [version value] by its value, if the history is of that workload.
func (j *jepsenHistory) dropVersions() {
	keyed := hasVersions(j.events, true)
	if !keyed && !hasVersions(j.events, false) {
		return
	}
	for i := range j.events {
		e := &j.events[i]
		part := versionedPart(e, keyed)
		if part == nil || part.Kind == edn.Nil {
			continue
		}
		if _, value, ok := pair(part); ok {
			*part = *value
			j.versioned++
		} else if e.kind == "ok" {
			j.errorf(e.line, "this %s has %s, want [version value] as in the invocations", e.f, short(part))
		}
	}
}
