package direct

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
	case t.Unstable && !p.Compared && !steps[len(steps)-1].HasCommand():
		return nil, Limit{Reason: "the snapshots of one state differ", Remedy: "add a Digest method, or end with a command"}
	}
	return nil, Limit{}
}

// pauseFrom1970 is the first wait by which release 0.10.0 started a trial in 1970.
const pauseFrom1970 = 129 * laterPause

// trySavedWaits repeats saved steps that have waits. If they were saved for a clock that started in 1970, today's
// reference may find their dates as expired as the replica does, so the trials that found the bug search for it again.
func (t *Tester) trySavedWaits(steps []step) *Failure {
	if f := t.tryWaits(steps, t.isolate); f != nil || steps[0].Pause != pauseFrom1970 {
		return f
	}
	return t.tryClock()
}
