package generate

import "raftsim/internal/model/script"

// SeededTimeouts returns the scenario of a random [Timeouts] schedule.
func SeededTimeouts(seed uint64) *script.Scenario {
	w := begin(seed, "fuzz-timeouts")
	s := Timeouts(timeoutSchedule(w.roll("schedule")))
	s.Name, s.Seeds = w.s.Name, w.s.Seeds
	return s
}

// timeoutSchedule generates the bytes of a schedule. Uniform bytes would space records 128 ms apart, so each schedule
// picks its own density, fault length and subset of kinds.
func timeoutSchedule(d dice) []byte {
	random := func(bound int) byte { return byte(d.below(bound)) }
	enabled := []byte{byte(d.between(1, optionKind-1))}
	for kind := 1; kind < optionKind; kind++ {
		if d.chance(60) {
			enabled = append(enabled, byte(kind))
		}
	}
	gap, length := one(d, 256, 100, 40), one(d, 256, 64, 16)
	schedule := []byte{byte(optionKind), random(256), random(256), random(256)}
	for range d.between(4, MostRecords-1) {
		// A third of the records follow within one round trip, where elections race.
		schedule = append(schedule, one(d, enabled...), random(256), random(one(d, gap, gap, 12)), random(length))
	}
	return schedule
}
