package direct

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/model/statemachine"
)

const (
	// firstPause passes any date in a command, and laterPause any time to live. Both change every field of a date.
	laterPause = 9631*time.Hour + 7*time.Minute + 11*time.Second + 123456789
	firstPause = 129 * laterPause

	// A wait ends early once the machine's timers have fired so often. With a tick per second, a full one lasts 4.6 hours.
	fullWakeups, briefWakeups = 10_000, 50
	// wakeupsPerCommand converts them to the unit of [Tester].work.
	wakeupsPerCommand = 4
)

// startOf returns the time at which a trial starts. The reference stays there, so it must precede the dates in the
// commands, or both machines would find everything expired. A trial that begins with [firstPause] therefore spans 1970
// to 2111. Shorter waits start in 2000, which the steps in users' regression tests rely on.
func startOf(steps []step) time.Time {
	if len(steps) > 0 && steps[0].Pause >= firstPause {
		return time.Unix(0, 1)
	}
	return time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
}

var dateInYearOne = regexp.MustCompile(`"0001-\d\d-\d\dT[\d:.]+Z"`)

// withReachableDates moves the dates that a generator has counted from the zero [time.Time] to the year 2001, because
// no clock can precede them. The zero time itself means "not set", and stays.
func withReachableDates(log []step) []step {
	log = slices.Clone(log)
	for i, s := range log {
		if !dateInYearOne.MatchString(s.Command) || !json.Valid([]byte(s.Command)) {
			continue
		}
		log[i].Command = dateInYearOne.ReplaceAllStringFunc(s.Command, func(date string) string {
			if date == `"0001-01-01T00:00:00Z"` {
				return date
			}
			return strings.Replace(date, "0001", "2001", 1)
		})
	}
	return log
}

// rationWaits makes all waits brief but one, because each tick of a machine's ticker costs real time. That wait lies
// between two commands if possible, where something can expire and be missed.
func rationWaits(steps []step, draw func(int) int) []step {
	last, candidates := 0, []int(nil)
	for i, s := range steps {
		if s.Op != statemachine.Wait {
			continue
		}
		steps[i].Brief, last = true, i
		if i > 0 && i+1 < len(steps) && steps[i-1].HasCommand() && steps[i+1].HasCommand() {
			candidates = append(candidates, i)
		}
	}
	if len(candidates) > 0 {
		last = candidates[draw(len(candidates))]
	}
	steps[last].Brief = false
	return steps
}

// wait advances the replica's clock. A wait that ends early is rewritten, so that a failure lists the real duration.
func (x *trial) wait(s *step) {
	if x.clock == nil {
		x.ClockLimited = true
		return
	}
	budget := fullWakeups
	if s.Brief {
		budget = briefWakeups
	}
	slept, wakeups := x.clock.Sleep(s.Pause, budget)
	x.work += wakeups / wakeupsPerCommand
	if slept == s.Pause {
		return
	}
	if !s.Brief {
		x.ClockLimited = true
		x.ClockLimit = limit{
			Reason: fmt.Sprintf("its timers fire so often that a wait ended after %v", slept.Round(time.Second)),
			Remedy: "to test longer waits, lengthen their periods in this test",
		}
	}
	if s.Pause < firstPause { // or else the trial would start at another time
		s.Pause, s.Brief = slept, false
	}
}

// retiresReference reports whether the replica needs a clock of its own. The reference's timers would otherwise shorten
// the replica's waits, and make the same changes to both machines.
func (x *trial) retiresReference() bool {
	return x.clock != nil && count(x.steps, statemachine.Wait) > 0 && x.clock.HasTimers()
}

// finalDifference compares the replica with the reference. A retired reference is restored if the states seem to
// differ, because a snapshot may carry the time at which it was taken.
func (x *trial) finalDifference() string {
	if x.retired != nil {
		if x.match(x.stateOf(x.machine(), false), *x.retired) == equal {
			return ""
		}
		x.reference = new(x.Spec.New())
		must("Restore", x.reference.Restore(x.retired.snapshot))
	}
	return x.compare(x.machine(), x.reference, x.clock != nil)
}
