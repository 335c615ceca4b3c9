package application_test

import (
	"encoding/json"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// lease is granted for an hour. Its command is the sender's time, and its result whether the lease was free.
type lease struct {
	Until time.Time
	bug   string
	used  time.Time
}

type leaseMachine = subject.StateMachine[time.Time, bool]

func (l *lease) Apply(sent time.Time) bool {
	expired := sent.After(l.Until)
	switch {
	case l.Until.IsZero():
	case l.bug == "own clock":
		expired = time.Now().After(l.Until)
	case l.bug == "idle":
		expired = expired || !l.used.IsZero() && time.Since(l.used) > time.Hour
	case l.bug == "expiry" && expired:
		panic("expired")
	}
	l.used = time.Now()
	if expired {
		l.Until = sent.Add(time.Hour)
	}
	return expired
}

func (l *lease) Snapshot() ([]byte, error) { return json.Marshal(l) }
func (l *lease) Restore(data []byte) error { return json.Unmarshal(data, l) }

func leases(year int, create func() leaseMachine) *subject.Subject {
	epoch := time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC)
	return subject.Application[time.Time, bool]{
		Name: "lease", New: create, Generate: func(t subject.Turn[bool]) time.Time { return epoch.Add(t.Now) },
	}.Subject()
}

func TestClockBugIsCaughtWithAnyEpoch(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, year := range []int{1, 1970, 2000, 2024, 2100} {
		for bug, want := range map[string]string{"": "", "own clock": "nondeterministic-apply"} {
			r := run(t, faultFree, leases(year, func() leaseMachine { return &lease{bug: bug} }), 1)
			require.Equal(t, want, r.Code, "%d: %s", year, r.Line())
		}
	}
}

func TestLongLeaseExpires(t *testing.T) {
	under := leases(2024, func() leaseMachine { return &lease{bug: "expiry"} })
	require.Equal(t, "panic", run(t, "duration: 60s\nclients: {count: 3, rate: 60/s}", under, 1).Code)
}

type withChannel struct {
	*lease
	stop    chan struct{}
	workers *sync.WaitGroup
}

func (m withChannel) ticking() withChannel {
	go ticking{stop: m.stop}.tick()
	return m
}

type withClose struct {
	withChannel
	release func()
}

func (m withClose) Close() error {
	m.release()
	return nil
}

func (m withChannel) closable() withClose { return withClose{m, func() { close(m.stop) }} }

func leasesWith(bug string, wrap func(withChannel) leaseMachine) *subject.Subject {
	return leases(2024, func() leaseMachine {
		return wrap(withChannel{&lease{bug: bug}, make(chan struct{}), new(sync.WaitGroup)})
	})
}

func TestChannelsDoNotHideAClockBug(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, wrap := range map[string]func(withChannel) leaseMachine{
		"no Close":             func(m withChannel) leaseMachine { return m },
		"ticker":               func(m withChannel) leaseMachine { return m.ticking().closable() },
		"Close blocks":         func(m withChannel) leaseMachine { return withClose{m, func() { <-m.stop }} },
		"Close of nil channel": func(m withChannel) leaseMachine { return withChannel{lease: m.lease}.closable() },
	} {
		r := run(t, faultFree, leasesWith("", wrap), 1)
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
		require.Equal(t, "nondeterministic-apply", run(t, faultFree, leasesWith("own clock", wrap), 1).Code, name)
	}
}

func TestTickerDoesNotHideAnExpiryAfterAnHour(t *testing.T) {
	tier.Require(t, tier.CI)
	under := leasesWith("idle", func(m withChannel) leaseMachine { return m.ticking().closable() })
	require.Equal(t, "nondeterministic-apply", run(t, faultFree, under, 1).Code)
}

func TestCloseMethodIsCalled(t *testing.T) {
	var open atomic.Int64
	r := run(t, stormy, leasesWith("", func(m withChannel) leaseMachine {
		open.Add(1)
		return withClose{m, func() { open.Add(-1) }}
	}), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Zero(t, open.Load())
}

func TestCloseOfASharedChannelIsNoFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	shutdown := make(chan struct{})
	r := run(t, faultFree, leasesWith("", func(m withChannel) leaseMachine {
		return withClose{m, func() { close(shutdown) }}
	}), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

func TestUntestedClockNamesItsCause(t *testing.T) {
	tier.Require(t, tier.CI)
	var kept []withClose
	var workers sync.WaitGroup
	outside := t.Context().Done()
	for want, wrap := range map[string]func(withChannel) leaseMachine{
		"field stop) stays in use": func(m withChannel) leaseMachine {
			runtime.SetFinalizer(&m, func(m *withChannel) { close(m.stop) })
			m.ticking()
			return &m
		},
		"field withChannel.stop) stays in use": func(m withChannel) leaseMachine {
			own := &withClose{m.ticking(), func() {}}
			runtime.SetFinalizer(own, func(m *withClose) { close(m.stop) })
			return own
		},
		"the test keeps each machine": func(m withChannel) leaseMachine {
			kept = append(kept, m.ticking().closable())
			return kept[len(kept)-1]
		},
		"WaitGroup in the field workers": func(m withChannel) leaseMachine {
			m.workers = &workers
			workers.Go(func() { <-outside })
			return m
		},
		"holds the clock back": func(m withChannel) leaseMachine {
			go func() { <-outside }()
			return m.lease
		},
		"a wait ended after 4h39m37s": func(m withChannel) leaseMachine { return m.ticking().closable() },
	} {
		r := run(t, faultFree, leasesWith("", wrap), 1)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, r.Exemptions, "clock-limited")
		require.Contains(t, fmt.Sprint(r.NotExercised), want)
	}
	for _, m := range kept {
		require.NoError(t, m.Close())
	}
}
