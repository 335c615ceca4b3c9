package direct

import (
	"regexp"
	"slices"
	"strconv"
	"time"
)

// Verify repeats saved steps until they fail, also against the model, and returns that failure. Without one, it
// returns the reason why the steps may have missed their bug, if there is any.
func (t *Tester) Verify(steps []step) (*Failure, Limit) {
	p := t.profile(new(startup), steps)
	if p.Failure != nil {
		return p.Failure, Limit{}
	}
	t.Profile, t.closes = p, p.closes
	if f := t.repeat(withoutWaits(steps), repetitions, true); f != nil {
		return t.isolate(f), Limit{}
	}
	switch {
	case hasWaits(steps) && p.ClockLimit != Limit{}:
		return nil, Limit{
			Reason: "the machine's clock cannot advance that far: " + p.ClockLimit.Reason,
			Remedy: p.ClockLimit.Remedy + "; or shorten or remove each wait",
		}
	case steps[0].Pause == pauseFrom1970 && !t.hasLateEpoch():
		return nil, Limit{
			Reason: "these steps were saved for a clock that starts in 1970, and it now starts in 2000",
			Remedy: "move the dates in the commands past 2000, and begin with wait " + firstPause.String(),
		}
	case t.Unstable && !p.Compared && !steps[len(steps)-1].HasCommand():
		return nil, Limit{Reason: "the snapshots of one state differ", Remedy: "add a Digest method, or end with a command"}
	}
	return nil, Limit{}
}

// pauseFrom1970 is the first wait by which release 02b5e77d started a trial in 1970. If the dates in the commands
// precede 2000, today's reference finds them as expired as the replica does, and a bug would pass.
const pauseFrom1970 = 129 * laterPause

var digits = regexp.MustCompile(`\d+`)

// hasLateEpoch reports whether the generator is seen to count Turn.Now from 2000 or later. It generates the same
// commands a year apart. The first number that differs is a year, or a Unix time whose unit the difference gives.
func (t *Tester) hasLateEpoch() bool {
	const commands, year = 100, 366 * 24 * time.Hour
	early, _ := t.generate(sample{commands: commands}) // a shorter log will do
	late, _ := t.generate(sample{commands: commands, start: year})
	for i := range min(len(early), len(late)) {
		a, b := digits.FindAllString(early[i].Command, -1), digits.FindAllString(late[i].Command, -1)
		if slices.Equal(a, b) || len(a) != len(b) {
			continue
		}
		for a[0] == b[0] {
			a, b = a[1:], b[1:]
		}
		from, errFrom := strconv.ParseInt(a[0], 10, 64)
		to, errTo := strconv.ParseInt(b[0], 10, 64)
		switch {
		case errFrom != nil || errTo != nil || to <= from:
			return false
		case to-from <= 2:
			return from >= 2000 || a[0] == "0001" // see withReachableDates
		}
		return from/(to-from) >= 2000-1970
	}
	return false
}
