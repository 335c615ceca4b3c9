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
	firstPause = 160 * laterPause

	// A wait ends early once the machine's timers have fired about so often. With a tick per second, a full one lasts
	// 4.7 hours. That count is an estimate, so a wait whose length was written down gets a margin.
	briefWakeups, fullWakeups, writtenWakeups = 400, 12_000, 4 * fullWakeups
)

func hasWaits(steps []step) bool { return count(steps, statemachine.Wait) > 0 }

// withoutWaits replaces each wait by the snapshot that follows it in a trial.
func withoutWaits(steps []step) []step {
	steps = slices.Clone(steps)
	for i, s := range steps {
		if s.Op == statemachine.Wait {
			steps[i] = step{Op: statemachine.Snapshot}
		}
	}
	return steps
}

var earlyDate = regexp.MustCompile(`"00\d\d-\d\d-\d\dT[\d:.]+Z"`)

// withReachableDates moves the dates that a generator has counted from the zero [time.Time] ahead by 2000 years, as
// no clock can precede them. The zero time itself means "not set", and stays.
func withReachableDates(log []step) []step {
	log = slices.Clone(log)
	for i, s := range log {
		if !earlyDate.MatchString(s.Command) || !json.Valid([]byte(s.Command)) {
			continue
		}
		log[i].Command = earlyDate.ReplaceAllStringFunc(s.Command, func(date string) string {
			if date == `"0001-01-01T00:00:00Z"` {
				return date
			}
			return strings.Replace(date, "00", "20", 1)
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
	budget := writtenWakeups
	if s.Brief {
		budget = briefWakeups
	} else if s.Pause == laterPause {
		budget = fullWakeups
	}
	slept := x.host.Sleep(s.Pause, budget)
	if slept < s.Pause && !s.Brief {
		x.limitClock(Limit{
			Reason: fmt.Sprintf("its timers fire so often that a wait ended after %v", slept.Round(time.Second)),
			Remedy: "to test longer waits, lengthen their periods in this test",
		})
	}
	s.Pause, s.Brief = slept, false
}
