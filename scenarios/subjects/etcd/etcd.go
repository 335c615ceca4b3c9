// Package etcd adapts go.etcd.io/raft to raftsim. Copy it as a starting point for an adapter of your own.
package etcd

import "raftsim/scenarios/subject"

// Each subject drives the library in one of the ways that its documentation describes.
var (
	// Sync keeps stepping the core while a Ready is being written, as raft.Node does. The effects of those steps only
	// appear in the next Ready, so refinement, which matches each effect to its message, cannot be checked.
	Sync = newSubject("etcd", modeSync, "refinement")
	// Blocking does nothing else while a Ready is being written, like a single loop around a RawNode. It then handles
	// the waiting inputs as a batch.
	Blocking = newSubject("etcd-blocking", modeBlocking)
	// Async sets AsyncStorageWrites and holds MsgVote back until the candidate's own vote is durable.
	Async = newSubject("etcd-async", modeAsync)
	// Early sets AsyncStorageWrites and sends MsgVote immediately, as documented. Every election then violates
	// durable-promises, so that check is off to expose the consequences.
	Early = newSubject("etcd-early", modeEarly, "durable-promises")
)

// mode is the way in which the host writes to storage.
type mode int

const (
	modeSync mode = iota
	modeBlocking
	modeAsync
	modeEarly
)

func (m mode) async() bool { return m == modeAsync || m == modeEarly }

func newSubject(name string, m mode, unchecked ...string) *subject.Subject {
	return newStepped(name, m, unchecked...).Subject()
}

func newStepped(name string, m mode, unchecked ...string) subject.Stepped[message] {
	return subject.Stepped[message]{
		Name:     name,
		Version:  version,
		New:      func(host *subject.Host) (subject.Core[message], error) { return newCore(host, m) },
		Unjudged: unchecked,
		Options: []string{
			"max_inflight", "max_inflight_bytes", "max_uncommitted_bytes", "max_append_bytes", "own_timeouts",
		},
		Blocking:    m == modeBlocking,
		Batches:     m == modeBlocking, // the seeds of the documented bugs need the other modes as they are
		RetryReads:  true,
		ExactTimers: true,
	}
}
