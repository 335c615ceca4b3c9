package application_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/child"
	"raftsim/internal/selftest/scenariotest"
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
			inSubtest(t, fmt.Sprint(year, bug), leases(year, func() leaseMachine { return &lease{bug: bug} }), hasCode(want))
		}
	}
}

func TestLongLeaseExpires(t *testing.T) {
	under := leases(2024, func() leaseMachine { return &lease{bug: "expiry"} })
	check := func(t *testing.T, r scenarios.Result) {
		require.Equal(t, "panic", r.Code, r.Line())
		require.Contains(t, r.Detail, "Turn.Now had jumped")
	}
	check(t, run(t, faultFree, under, 1))
	inSubtest(t, "children", under, check)
}

// The model has no expiry, which is right for any run.
func TestModelNeedNotCoverJumps(t *testing.T) {
	app := subject.Application[time.Time, bool]{
		Name: "lease", New: func() leaseMachine { return new(lease) },
		Generate: func(t subject.Turn[bool]) time.Time { return time.Unix(0, 0).Add(t.Now) },
		Model: porcupine.Model{
			Init: func() any { return true }, Step: func(free, _, out any) (bool, any) { return out == free, false },
		},
	}
	r := run(t, "duration: 30s\nclients: {count: 3, rate: 60/s}", withChildren(t, app.Subject()), 1)
	hasGap("the model rejects a result after Turn.Now has jumped")(t, r)
}

func TestMachineNeedOnlyServeItsScenarios(t *testing.T) {
	app := poolApp(func(p *pool) machine { return threeClients{p} })
	app.Generate, app.Model = func(t subject.Turn[int]) int { return t.Client }, porcupine.Model{}
	hasGap("ended early.*out of range")(t, run(t, faultFree, withChildren(t, app.Subject()), 1))
}

type threeClients struct{ *pool }

func (p threeClients) Apply(client int) int { return p.pool.Apply([]int{0, 0, 1, 2}[client]) }

func TestFailedTrialGivesOneResult(t *testing.T) {
	var lines [2]string
	for i := range lines {
		t.Run("", func(t *testing.T) {
			r := run(t, stormy, withChildren(t, sessionApp("stamps").Subject()), 1)
			require.Zero(t, r.Machine.Commands)
			lines[i] = fmt.Sprint(r.Line(), r.Fingerprint, r.Fields.Steps)
		})
	}
	require.Equal(t, lines[0], lines[1])
}

func TestRunContinuesAfterAKnownTrialFailure(t *testing.T) {
	o := scenarios.Options{Subject: withChildren(t, sessionApp("expires").Subject())}
	o.Continue = []string{"replicas-identical/nondeterministic-apply"}
	r := scenariotest.Parse(t, faultFree).Run(1, o)
	require.Equal(t, "nondeterministic-apply", r.Code, r.Line())
	require.NotZero(t, r.Machine.Commands)
	require.Contains(t, r.Exemptions, "clock-limited")
}

type withChannel struct {
	*lease
	stop chan struct{}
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
		return wrap(withChannel{&lease{bug: bug}, make(chan struct{})})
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
		inSubtest(t, name, leasesWith("", wrap), hasCode(""))
		inSubtest(t, name+" and a bug", leasesWith("own clock", wrap), hasCode("nondeterministic-apply"))
	}
}

func TestTickerDoesNotHideAnExpiryAfterAnHour(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, wrap := range map[string]func(withChannel) leaseMachine{
		"closed": func(m withChannel) leaseMachine { return m.ticking().closable() },
		"leaked": func(m withChannel) leaseMachine { return m.ticking() },
	} {
		inSubtest(t, name, leasesWith("idle", wrap), hasCode("nondeterministic-apply"))
	}
}

func TestHeldClockDoesNotHideADeadline(t *testing.T) {
	outside := t.Context().Done()
	under := leasesWith("own clock", func(m withChannel) leaseMachine {
		go func() { <-outside }()
		return m
	})
	hasCode("nondeterministic-apply")(t, run(t, faultFree, withChildren(t, under), 1))
}

func TestUntestedClockNamesItsCause(t *testing.T) {
	tier.Require(t, tier.CI)
	outside, confirmations := t.Context().Done(), make(chan chan struct{})
	t.Cleanup(func() { close(confirmations) })
	go func() {
		for confirmed := range confirmations {
			close(confirmed)
		}
	}()
	refuses := func(wrong func(year int) bool) func(withChannel) leaseMachine {
		return func(m withChannel) leaseMachine {
			if wrong(time.Now().Year()) {
				panic("invalid certificate")
			}
			return m
		}
	}
	for want, wrap := range map[string]func(withChannel) leaseMachine{
		"died: fatal error: .*synctest": func(m withChannel) leaseMachine {
			confirmations <- m.stop
			<-time.After(0)
			return m
		},
		"a wait .* a goroutine started by .*TestUntestedClock": func(m withChannel) leaseMachine {
			go func() { <-outside }()
			return m
		},
		"a wait ended after [2-9]h":                 func(m withChannel) leaseMachine { return m.ticking().closable() },
		"only under the fake clock.*New panicked":   refuses(func(year int) bool { return year < 2020 }),
		"only under the fake clock.*invalid certif": refuses(func(year int) bool { return year > 2150 }),
		"created a .*lease instead of a .*withChannel": func(m withChannel) leaseMachine {
			if child.Active() {
				return m.lease
			}
			return m
		},
	} {
		inSubtest(t, want, leasesWith("", wrap), func(t *testing.T, r scenarios.Result) {
			hasGap(want)(t, r)
			require.Contains(t, r.Exemptions, "clock-limited")
		})
	}
}

func TestFrozenClockIsNotBlamedOnTheMachine(t *testing.T) {
	var files sync.Map
	app := sessionApp("")
	app.New = func() subject.StateMachine[request, int] {
		file, _ := files.LoadOrStore(time.Now(), newSessions(""))
		return file.(*sessions)
	}
	hasGap("only under the fake clock.*a replica")(t, run(t, faultFree, withChildren(t, app.Subject()), 1))
}

// signing adds a key to its results, which each process draws.
type signing struct{ *sessions }

var processKey = rand.IntN(1 << 40)

func (s signing) Apply(q request) int { return s.sessions.Apply(q) + processKey }

func TestOtherProcessIsNotBlamedOnTheClock(t *testing.T) {
	app := sessionApp("")
	app.New = func() subject.StateMachine[request, int] { return signing{newSessions("")} }
	hasGap("differs even if no time passes")(t, run(t, faultFree, withChildren(t, app.Subject()), 1))
}

func TestRunWithoutATestNamesTheGap(t *testing.T) {
	hasGap("only package suite and cli.Main")(t, run(t, faultFree, sessionApp("expires").Subject(), 1))
}

// deadlines is a lock table that reads its clock. On the real clock every deadline has passed, so the table is always
// empty, and its second bug shows only under the fake one.
type deadlines struct {
	until map[int]time.Time
	bug   string
}

type lockCommand struct {
	Lock  int
	Until time.Time
}

func (d *deadlines) Apply(c lockCommand) bool {
	_, held := d.until[c.Lock]
	if held {
		delete(d.until, c.Lock)
	} else {
		d.until[c.Lock] = c.Until
	}
	maps.DeleteFunc(d.until, func(_ int, until time.Time) bool { return until.Before(time.Now()) })
	return held
}

func (d *deadlines) Snapshot() ([]byte, error) { return json.Marshal(d.until) }

func (d *deadlines) Restore(data []byte) error {
	if d.bug != "merges" {
		clear(d.until)
	}
	err := json.Unmarshal(data, &d.until)
	if d.bug == "forgets" {
		delete(d.until, 0)
	}
	return err
}

func TestSecondBugHidesNoClock(t *testing.T) {
	epoch := time.Date(2024, 1, 1, 0, 0, 1, 0, time.UTC)
	for _, bug := range []string{"merges", "forgets"} {
		app := subject.Application[lockCommand, bool]{
			Name:     "deadlines",
			New:      func() subject.StateMachine[lockCommand, bool] { return &deadlines{map[int]time.Time{}, bug} },
			Generate: func(t subject.Turn[bool]) lockCommand { return lockCommand{t.Draw(2), epoch.Add(t.Now)} },
		}
		inSubtest(t, bug, app.Subject(), hasCode("nondeterministic-apply"))
	}
}
