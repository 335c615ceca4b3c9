package subject

import (
	"slices"

	"raftsim/internal/model/capability"
)

// Fault is a kind of injected fault. The values are the names that --faults and --skip-faults accept.
type Fault string

// Faults that Raft is designed to survive. They make up the default fault model.
const (
	FaultLoss       Fault = "loss"       // messages are dropped at random
	FaultDuplicate  Fault = "duplicate"  // messages arrive twice
	FaultReorder    Fault = "reorder"    // messages overtake each other
	FaultDelay      Fault = "delay"      // links become slow or hold messages back
	FaultPartition  Fault = "partition"  // links are cut in one or both directions
	FaultCrash      Fault = "crash"      // nodes crash, lose unsynced writes and restart
	FaultPause      Fault = "pause"      // nodes freeze and resume
	FaultClock      Fault = "clock"      // clocks drift and jump, within the configured bound if leases are on
	FaultTimeout    Fault = "timeout"    // timeouts change, and timers fire early or late
	FaultSlowDisk   Fault = "slow-disk"  // syncs are slow or finish out of order
	FaultSlowApply  Fault = "slow-apply" // the state machine is slow
	FaultDiskError  Fault = "disk-error" // disks fill up or fail syncs; a node may stop, and is then restarted
	FaultWipe       Fault = "wipe"       // a node loses its disk and is replaced by a node with a new ID
	FaultMembership Fault = "membership" // nodes join and leave
	FaultTransfer   Fault = "transfer"   // the leader is asked to hand over
	FaultSnapshot   Fault = "snapshot"   // nodes are asked to compact their logs
)

// Faults outside Raft's model. A scenario may script them, and a subject opts in through [Subject].Tolerates.
const (
	FaultRollback   Fault = "rollback"   // a disk reverts to an older copy
	FaultLyingSync  Fault = "lying-sync" // a sync reports success without saving anything
	FaultCorruption Fault = "corruption" // a bit flips in a stored file
	FaultReusedID   Fault = "reused-id"  // a removed node is added again under its old ID
)

// An operator's work on a real server. It is within the fault model of a server whose file describes it.
const (
	FaultAction  Fault = "action"  // one of the server file's actions runs
	FaultStop    Fault = "stop"    // a server shuts down gracefully and restarts
	FaultUpgrade Fault = "upgrade" // a server restarts with another version
)

// DefaultFaults returns Raft's fault model.
func DefaultFaults() []Fault {
	return []Fault{
		FaultLoss, FaultDuplicate, FaultReorder, FaultDelay, FaultPartition, FaultCrash, FaultPause, FaultClock,
		FaultTimeout, FaultSlowDisk, FaultSlowApply, FaultDiskError, FaultWipe, FaultMembership, FaultTransfer,
		FaultSnapshot,
	}
}

// AllFaults returns every kind of fault, starting with [DefaultFaults].
func AllFaults() []Fault {
	return append(DefaultFaults(), FaultRollback, FaultLyingSync, FaultCorruption, FaultReusedID,
		FaultAction, FaultStop, FaultUpgrade)
}

// Survives reports whether a fault is within the subject's fault model.
func (s *Subject) Survives(f Fault) bool {
	if s != nil && slices.Contains(s.Excludes, f) {
		return false
	}
	if f == FaultReusedID && s.Capabilities().Has(capability.Internals) {
		return true // the built-in Raft identifies a node by its disk as well as its ID
	}
	return slices.Contains(DefaultFaults(), f) || s != nil && slices.Contains(s.Tolerates, f)
}

// RenewsIDs reports whether a removed node is wiped, and so gets a new ID, before it joins again. That is the case for
// a [Stepped] core unless it tolerates [FaultReusedID].
func (s *Subject) RenewsIDs() bool { return s != nil && s.stepped && !s.Survives(FaultReusedID) }
