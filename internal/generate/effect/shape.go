package effect

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/scenarios/subject"
)

// Degrees says by how much the odd node differs, for each trait that it may have.
type Degrees struct {
	// EarlyEvery and LateEvery are its snapshot thresholds.
	EarlyEvery, LateEvery int
	// Sync and Apply are the longest times of one sync and of one entry. Delay is added to each message that it sends.
	Sync, Apply, Delay time.Duration
	// FastDrift and SlowDrift are the drifts of its clock, in parts per million.
	FastDrift, SlowDrift int64
}

const (
	million = 1_000_000
	// minDrift is the least drift that decides most elections. maxDrift is near the limit of a simulated clock.
	minDrift, maxDrift = 200_000, 900_000
	// usualSync is the longest sync of a healthy disk.
	usualSync = time.Millisecond
)

// DegreesOf returns differences with which the odd node still takes part: its heartbeats and replies arrive within
// every election timeout, and it keeps up even if it syncs several times for each heartbeat.
func DegreesOf(under *subject.Subject, s *script.Scenario) Degrees {
	const earliest, later = 3, 100
	c, latency, cluster := &s.Cluster, s.Network.Latency.Max, under.Capabilities().Cluster
	slack := min(c.ElectionTimeout.Min-c.Heartbeat, c.ElectionTimeout.Max-c.ElectionTimeout.Min) - 2*latency
	d := Degrees{
		EarlyEvery: min(max(cmp.Or(c.SnapshotEvery, later)/4, 1), earliest),
		LateEvery:  max(min(later*c.SnapshotEvery, million), c.SnapshotEvery),
		Sync:       min(c.Heartbeat/5, slack/10).Truncate(time.Microsecond),
		Apply:      min(c.Heartbeat, c.ElectionTimeout.Min/4).Truncate(time.Microsecond),
		Delay:      (cluster.FitLatency(latency+min(c.Heartbeat*3/2, slack/3)) - latency).Truncate(time.Microsecond),
	}
	rate := c.ElectionTimeout.Min.Microseconds() * million / max((c.Heartbeat*3/2+latency).Microseconds(), 1)
	d.FastDrift = min(max(rate-million, 0), maxDrift)
	d.SlowDrift = million*million/(million+d.FastDrift) - million
	return d
}

// faultOfTrait returns the kind of fault that a trait amounts to, or "" for a mere setting.
func faultOfTrait(trait shape.Traits) subject.Fault {
	switch {
	case trait == shape.SyncsSlowly:
		return subject.FaultSlowDisk
	case trait == shape.AppliesSlowly:
		return subject.FaultSlowApply
	case trait == shape.RepliesLate:
		return subject.FaultDelay
	case trait.Has(shape.Timing):
		return subject.FaultClock
	case trait.Has(shape.OneWay):
		return subject.FaultPartition
	}
	return ""
}

// Trait returns the gap if a node of the subject cannot have one trait in a scenario, with a selection of faults.
func Trait(under *subject.Subject, s *script.Scenario, faults faultmodel.Selection, trait shape.Traits) capability.Gap {
	degrees, c := DegreesOf(under, s), &s.Cluster
	switch f := faultOfTrait(trait); {
	case trait.Has(shape.Compaction):
		return compactionGap(under, c.SnapshotEvery, degrees, trait)
	case trait == shape.AppliesSlowly && !under.Has(subject.SlowApply):
		return capability.Gap{Reason: "raftsim cannot slow down its state machine"}
	case !faults.Allows(under, f):
		return capability.Gap{Reason: fmt.Sprintf("it needs the fault %s, which is excluded", f)}
	case trait.Has(shape.Timing) && (c.Lease > 0 || under.Capabilities().Cluster.ClockDrift != nil):
		return capability.Gap{Reason: "leases are safe only if all nodes time out alike"}
	case trait.Has(shape.OneWay) && !under.Has(subject.NamedRPCs):
		return capability.Gap{Reason: "the messages do not identify their RPC"}
	case trait.Has(shape.Timing) && degrees.FastDrift < minDrift,
		trait == shape.SyncsSlowly && degrees.Sync <= usualSync, trait == shape.RepliesLate && degrees.Delay <= 0:
		return capability.Gap{
			Reason: "the timeouts are too tight for such a node to take part", Remedy: "lengthen the election timeout",
		}
	}
	return capability.Gap{}
}

func compactionGap(under *subject.Subject, every int, degrees Degrees, trait shape.Traits) capability.Gap {
	if gap := Option(under, "snapshot_every"); gap.Open() {
		return capability.Gap{Reason: "raftsim cannot set the snapshot threshold", Remedy: gap.Remedy}
	}
	switch {
	case !under.Survives(subject.FaultSnapshot):
		return capability.Gap{Reason: "it needs the fault snapshot, which is excluded"}
	case trait == shape.CompactsEarly && degrees.EarlyEvery == every,
		trait == shape.CompactsLate && degrees.LateEvery == every:
		return capability.Gap{
			Reason: "the other nodes have the same threshold", Remedy: "set cluster.snapshot_every, to 20 for example",
		}
	}
	return capability.Gap{}
}

// Traits returns those of some traits that have no gap.
func Traits(under *subject.Subject, s *script.Scenario, faults faultmodel.Selection, some shape.Traits) shape.Traits {
	for _, row := range some.Rows() {
		if Trait(under, s, faults, row.Trait).Open() {
			some &^= row.Trait
		}
	}
	return some
}
