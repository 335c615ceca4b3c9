package triage

import (
	"encoding/binary"

	"raftsim/scenarios"
	"raftsim/sim"
)

const (
	maxCheckpoints = 4096
	checkpointSize = 2
)

// Checkpoints executes a run that is expected to have the given number of events, and returns evenly spaced samples
// of its running fingerprint. Saved with a failure, they show where a later build diverges from it.
func Checkpoints(f scenarios.File, seed uint64, o scenarios.Options, events uint64) []byte {
	var samples []byte
	o.Each = func(r *scenarios.Run, e *sim.Event) {
		if id := uint64(e.ID); id <= events && id%stride(events) == 0 {
			samples = binary.BigEndian.AppendUint16(samples, uint16(r.World().Fingerprint()>>48))
		}
	}
	f.Run(seed, o)
	return samples
}

func stride(events uint64) uint64 { return events/maxCheckpoints + 1 }

// Divergence returns the range of events in which two results of [Checkpoints] first differ.
func Divergence(saved, current []byte, events uint64) (first, last uint64) {
	same := 0
	for same < min(len(saved), len(current)) && saved[same] == current[same] {
		same++
	}
	agreed := uint64(same/checkpointSize) * stride(events)
	return min(agreed+1, events), min(agreed+stride(events), events)
}
