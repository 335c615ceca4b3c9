// Package draw forwards to raftsim/internal/generate.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package draw

import (
	impl "raftsim/internal/generate"
	script "raftsim/internal/model/script"
	subject "raftsim/scenarios/subject"
	sim "raftsim/sim"
)

func Aimed(seed uint64, nodes int) *script.Scenario { return impl.Aimed(seed, nodes) }

func All(name string) *script.Scenario { return impl.All(name) }

func Around(base *script.Scenario, seed uint64, under *subject.Subject, faults Selection) *script.Scenario {
	return impl.Around(base, seed, under, faults)
}

func Faults(schedule []byte) *script.Scenario { return impl.Faults(schedule) }

func Fit(s *script.Scenario, seed uint64, under *subject.Subject, faults Selection) *script.Scenario {
	return impl.Fit(s, seed, under, faults)
}

func MeetingFaults() []string { return impl.MeetingFaults() }

const MostRecords = impl.MostRecords

func Mutate(stream *sim.Stream, name string, of, other *script.Scenario) *script.Scenario {
	return impl.Mutate(stream, name, of, other)
}

func Played(schedule []byte) int { return impl.Played(schedule) }

func Priority(seed uint64) *script.Scenario { return impl.Priority(seed) }

const RecordBytes = impl.RecordBytes

func SeededTimeouts(seed uint64) *script.Scenario { return impl.SeededTimeouts(seed) }

type Selection = impl.Selection

func Situations() []script.Metric { return impl.Situations() }

func Swarm(seed uint64, nodes int) *script.Scenario { return impl.Swarm(seed, nodes) }

func Timeouts(schedule []byte) *script.Scenario { return impl.Timeouts(schedule) }

func World(seed uint64) *script.Scenario { return impl.World(seed) }

func WorldOf(seed uint64, nodes int) *script.Scenario { return impl.WorldOf(seed, nodes) }
