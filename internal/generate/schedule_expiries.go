package generate

import (
	"bytes"
	"encoding/binary"

	"raftsim/internal/model/script"
)

// A schedule that starts with expiriesMark selects activities of [Expiries]. Its next record is the seed of the
// cluster, and each further one is
//
//	activity  aim  variant variant
//
// activity counts from 1 in timedActivities, modulo activitySlots; a number without an activity does nothing. The
// mark is an otherwise meaningless record, so the schedules of earlier releases keep their scenarios.
const (
	expiriesMark   = "\x00T\x00X"
	activitySlots  = 32
	mostActivities = 6
	expiriesBytes  = (2 + mostActivities) * RecordBytes
)

func selectsExpiries(schedule []byte) bool { return bytes.HasPrefix(schedule, []byte(expiriesMark)) }

func scheduledExpiries(name string, schedule []byte) *script.Scenario {
	var padded [expiriesBytes]byte
	copy(padded[:], schedule)
	t := newTour(uint64(binary.BigEndian.Uint32(padded[RecordBytes:])), name, Setup{})
	t.s.Name, t.s.About, t.s.Seeds = name, "Generated from a fuzz input.", script.Seeds{{First: 1, Last: 1}}
	t.start()
	for r := padded[2*RecordBytes:]; len(r) > 0; r = r[RecordBytes:] {
		if k := int(r[0])%activitySlots - 1; k >= 0 && k < len(timedActivities) && t.allows(timedActivities[k]) {
			t.aim, t.d = 1+aim(r[1])%aimRepeated, roll(uint64(binary.BigEndian.Uint16(r[2:])), "variant")
			t.perform(timedActivities[k])
			t.recover()
		}
	}
	return t.end()
}
