package lab

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// versions checks that the history of a store with versioned puts is linearizable.
//
// No search is needed. The versions of a key order its writes, and a reported Put names version 0 or one that has been
// seen, so a Put fails only if another has replaced that version. A Put that has not returned, or has returned
// ErrMaybe, may take effect at any later time.
type versions struct {
	calls map[string]*clerkCall // by ID, until they return
	keys  map[string]*keyHistory
}

type keyHistory struct {
	// reached is the highest version that the operations that have returned prove.
	reached uint64
	// steps is indexed by the version that a Put replaces.
	steps map[uint64]*step
}

// step holds the evidence on the change from one version of a key to the next.
type step struct {
	puts []*clerkCall
	// value is the key's value after the change, once isKnown is set. succeeded is set once a Put has returned OK.
	value              string
	isKnown, succeeded bool
}

// clerkCall is a Get or a Put.
type clerkCall struct {
	node       raftdef.NodeID
	key, value string
	version    uint64
	// reached is that of the key's history when the call began.
	reached  uint64
	rejected bool
	// calls counts the requests that the clerk has sent for a Put that has returned.
	calls uint64
}

// mayApply reports whether a Put can be the one that has replaced its version.
func (c *clerkCall) mayApply() bool { return !c.rejected && c.reached <= c.version }

func newVersions() *versions {
	return &versions{calls: map[string]*clerkCall{}, keys: map[string]*keyHistory{}}
}

func (h *keyHistory) step(version uint64) *step {
	if h.steps[version] == nil {
		h.steps[version] = &step{}
	}
	return h.steps[version]
}

// explained reports whether some Put can account for the change.
func (s *step) explained() bool {
	return slices.ContainsFunc(s.puts, func(p *clerkCall) bool {
		return p.mayApply() && (!s.isKnown || p.value == s.value)
	})
}

func (v *versions) beginGet(id string, node raftdef.NodeID, key string) *clerkCall {
	if v.keys[key] == nil {
		v.keys[key] = &keyHistory{steps: map[uint64]*step{}}
	}
	v.calls[id] = &clerkCall{node: node, key: key, reached: v.keys[key].reached}
	return v.calls[id]
}

func (v *versions) beginPut(id string, node raftdef.NodeID, key, value string, version uint64) {
	c := v.beginGet(id, node, key)
	c.value, c.version = value, version
	s := v.keys[key].step(version)
	s.puts = append(s.puts, c)
}

// end returns a call and the history of its key, or nil for an unknown ID.
func (v *versions) end(id string) (*clerkCall, *keyHistory) {
	c := v.calls[id]
	if c == nil {
		return nil, nil
	}
	delete(v.calls, id)
	return c, v.keys[c.key]
}

// endGet checks the result of a Get. A missing key has version 0 and an empty value.
func (v *versions) endGet(id, value string, version uint64) *failure.Error {
	c, h := v.end(id)
	if c == nil {
		return nil
	}
	c.value, c.version, h.reached = value, version, max(h.reached, version)
	switch {
	case version < c.reached:
		return c.failure(failure.StaleVersion, "")
	case version == 0 && value == "":
		return nil
	case version == 0:
		return c.failure(failure.VersionNotWritten, "")
	}
	s := h.step(version - 1)
	if s.isKnown && s.value != value {
		return c.failure(failure.VersionReused, s.value)
	}
	s.value, s.isKnown = value, true
	switch {
	case s.explained():
		return nil
	case slices.ContainsFunc(s.puts, func(p *clerkCall) bool { return p.rejected && p.value == value }):
		c.version--
		return c.failure(failure.RejectedPutApplied, "")
	}
	return c.failure(failure.VersionNotWritten, "")
}

// endPut checks the result of a Put. ErrMaybe leaves the outcome unknown.
func (v *versions) endPut(id, result string, calls uint64) *failure.Error {
	c, h := v.end(id)
	if c == nil {
		return nil
	}
	s := h.step(c.version)
	c.calls = calls
	switch result {
	case "OK":
		if c.reached > c.version {
			return c.failure(failure.StalePutAccepted, "")
		}
		if s.succeeded || s.isKnown && s.value != c.value {
			c.version++
			return c.failure(failure.VersionReused, s.value)
		}
		s.value, s.isKnown, s.succeeded = c.value, true, true
	case "ErrVersion":
		c.rejected = true
		if !s.explained() && s.isKnown {
			return c.failure(failure.RejectedPutApplied, "")
		}
		if !s.explained() {
			return c.failure(failure.CurrentPutRejected, result)
		}
	case "ErrNoKey": // version 0 creates the key, and any other has been seen
		return c.failure(failure.CurrentPutRejected, result)
	default:
		return nil
	}
	h.reached = max(h.reached, c.version+1)
	return nil
}

func (c *clerkCall) failure(kind *failure.Kind, other string) *failure.Error {
	return &failure.Error{Kind: kind, Fields: failure.Fields{
		Node: c.node, Key: c.key, Text: c.value, OtherText: other, Count: c.version, Limit: c.reached,
		Request: c.calls,
	}}
}
