package direct

import (
	"errors"
	"time"

	"raftsim/internal/model/statemachine"
	"raftsim/internal/util/fakeclock"
	"raftsim/internal/util/sharing"
)

// The start-up check decides whether the machines can have a fake clock, and whether their Close method is called.
// A channel, timer or WaitGroup that is created under a fake clock belongs to that clock, and Go ends the process if
// any other code uses it. A machine that keeps sharing new ones therefore stays on the real clock.

type limit = statemachine.ClockLimit

// Start applies the result of the start-up check. Call it before any other use of a machine. The check is made once
// for all runs, with commands that depend on no seed.
func (t *Tester) Start() {
	if t.RealClock {
		return
	}
	t.starting = true
	var steps []step
	prepare := func() {
		steps = t.sample()
		t.rehearse(steps)
	}
	t.adopt(statemachine.ProfileOf(t.shared, prepare, func() statemachine.Profile { return t.check(steps) }))
}

// StartWith is like [Tester.Start], but makes its own check with the given steps.
func (t *Tester) StartWith(steps []step) {
	if t.RealClock {
		return
	}
	t.starting = true
	t.rehearse(steps)
	t.adopt(t.check(steps))
}

func (t *Tester) adopt(p statemachine.Profile) {
	t.closes, t.starting = p.Closes, false
	if p.NoClock != (limit{}) {
		t.RealClock, t.ClockLimit = true, p.NoClock
	}
	if t.closes {
		for _, release := range t.unclosed {
			t.Guard(release)
		}
	}
	t.unclosed = nil
}

// managed returns a machine whose own Close method is called only once the start-up check allows it.
func (t *Tester) managed(m statemachine.Machine) statemachine.Machine {
	if t.starting {
		statemachine.StartupMachines(t.shared).Add(1)
	}
	if release := m.Close; statemachine.OriginOf(&m).Closer == statemachine.CloseMethod {
		m.Close = func() {
			if t.closes {
				release()
			} else if t.starting {
				t.unclosed = append(t.unclosed, release)
			}
		}
	}
	return m
}

func (t *Tester) check(steps []step) (p statemachine.Profile) {
	sharing.Alone(func() {
		t.measured = true
		defer func() { t.measured = false }()
		t.Guard(func() { p.NoClock = t.obstacle(steps) }) // the runs report a panic
	})
	p.Closes = t.closes
	return p
}

// obstacle returns the reason why the machines cannot have a fake clock, if there is one.
func (t *Tester) obstacle(steps []step) limit {
	create := func() statemachine.Origin {
		m := t.Spec.New()
		m.Close()
		return *statemachine.OriginOf(&m)
	}
	origin := create()
	if field := statemachine.SharedWaitGroup(origin.Value, create().Value); field != "" {
		return limit{Reason: "the machines share the WaitGroup in the field " + field, Remedy: "give each its own"}
	}
	channels := t.channelsOf(steps)
	if l := sharedChannels(channels); l != (limit{}) {
		return l
	}
	field := statemachine.ChannelField(origin.Value)
	atRisk := field != "" || channels.Retained
	closable := origin.Closer == statemachine.CloseMethod
	switch {
	case origin.Closer == statemachine.CloseFunction:
	case (atRisk || closable) && sharing.KeptByTest(func() { create() }, statemachine.StartupMachines(t.shared).Load()):
		if atRisk {
			return limit{
				Reason: "the test keeps each machine, and may close " + channelIn(field),
				Remedy: "release machines in Application.Close instead",
			}
		}
	case closable:
		return t.tryCloseMethod(steps, field)
	case field != "" && channels.Retained:
		return outlives(field)
	}
	_, err := t.tryClock(steps)
	return clockFailure(err)
}

// tryCloseMethod decides whether to call the machines' own Close, and returns any obstacle to the fake clock. A test
// that was written without that call may create machines whose Close panics or blocks.
func (t *Tester) tryCloseMethod(steps []step, field string) limit {
	t.closes = true
	end, err := t.tryClock(steps)
	if end.closed { // it may have closed something that all machines share, which works only once
		var second ending
		second, err = t.tryClock(nil)
		end.closed, end.goroutinesRemain = second.closed, end.goroutinesRemain || second.goroutinesRemain
	}
	t.closes = err == nil && end.closed
	switch {
	case err != nil:
		return clockFailure(err)
	case field != "" && end.goroutinesRemain:
		return outlives(field)
	}
	// Close may return objects to a pool. A short life shows that, and measuring is slow.
	return sharedChannels(t.channelsOf(steps[:min(len(steps), fewSteps)]))
}

func (t *Tester) channelsOf(steps []step) sharing.Channels {
	return sharing.ChannelsOf(func() { t.rehearse(steps) }, func() { t.rehearse(nil) })
}

// ending describes a machine some time after the call of its Close.
type ending struct{ closed, goroutinesRemain bool }

// tryClock takes one machine through its life under the fake clock.
func (t *Tester) tryClock(steps []step) (ending, error) {
	var end ending
	err := fakeclock.Run(startOf(nil), func(clock *fakeclock.Clock) {
		var m statemachine.Machine
		f := t.Guard(func() {
			m = t.Spec.New()
			clock.Sleep(time.Second, briefWakeups)
			for _, s := range steps {
				must(string(s.Op), rehearseStep(&m, s))
			}
			clock.Sleep(time.Hour, briefWakeups)
		})
		origin := statemachine.OriginOf(&m)
		if f == nil && (t.closes || origin.Closer != statemachine.CloseMethod) {
			end.closed = clock.Completes(m.Close, time.Hour, briefWakeups)
		}
		end.goroutinesRemain = clock.HasGoroutines()
		if end.goroutinesRemain {
			clock.Keep(origin.Value)
		}
	})
	t.Interrupted() // Close may not have returned
	if err != nil {
		return ending{}, err
	}
	return end, nil
}

func sharedChannels(c sharing.Channels) limit {
	switch {
	case c.Pooled:
		return limit{
			Reason: "the machines reuse objects with channels, as from a sync.Pool",
			Remedy: "give each machine its own in this test",
		}
	case c.Handed:
		return limit{Reason: "the machines wait for a shared goroutine", Remedy: "start one for each machine in this test"}
	}
	return limit{}
}

func outlives(field string) limit {
	return limit{
		Reason: channelIn(field) + " stays in use after the machine is dropped",
		Remedy: "stop its goroutines and timers in a Close method, or in Application.Close",
	}
}

func channelIn(field string) string {
	if field == "" {
		return "its channels"
	}
	return "a channel (see the field " + field + ")"
}

func clockFailure(err error) limit {
	switch {
	case err == nil:
		return limit{}
	case errors.Is(err, fakeclock.ErrUnavailable):
		return limit{Reason: err.Error(), Remedy: "use the Go release of raftsim's go.mod, without GODEBUG=asynctimerchan"}
	}
	return limit{Reason: err.Error(), Remedy: "let it wait only for timers, and for channels that the machine creates"}
}
