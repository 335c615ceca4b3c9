package application_test

import (
	"context"
	"math"
	"os"
	"runtime"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestCloseMethodIsCalled(t *testing.T) {
	var open atomic.Int64
	under := leasesWith("", func(m withChannel) leaseMachine {
		open.Add(1)
		return withClose{m, func() { open.Add(-1) }}
	})
	r := run(t, stormy, withChildren(t, under), 1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Zero(t, open.Load())
}

func TestHarmfulCloseIsNotCalled(t *testing.T) {
	tier.Require(t, tier.CI)
	shutdown := make(chan struct{})
	var users atomic.Int64
	for want, wrap := range map[string]func(withChannel) leaseMachine{
		"Close panicked": func(m withChannel) leaseMachine { return withClose{m, func() { close(shutdown) }} },
		"Close has not":  func(m withChannel) leaseMachine { return withClose{m, func() { <-m.stop }} },
		"exit status 3":  func(m withChannel) leaseMachine { return withClose{m, func() { os.Exit(3) }} },
		"never used": func(m withChannel) leaseMachine {
			return withClose{m, func() {
				if m.used.IsZero() {
					panic("never used")
				}
			}}
		},
		"the log is closed": func(m withChannel) leaseMachine {
			if users.Add(1) < 0 {
				panic("the log is closed")
			}
			return withClose{m, func() {
				users.Add(-1)
				users.CompareAndSwap(0, math.MinInt32)
			}}
		},
		"the rest of the test fails": func(m withChannel) leaseMachine {
			t.Cleanup(func() { close(m.stop) })
			return m.closable()
		},
		"died: panic: close of closed": func(m withChannel) leaseMachine {
			own := new(m.closable())
			runtime.SetFinalizer(own, func(m *withClose) { close(m.stop) })
			return own
		},
	} {
		inSubtest(t, want, leasesWith("", wrap), hasGap("it is not called: .*"+want))
	}
}

// shuttingDown ignores its commands once any machine has been closed. With silent, no result shows that.
type shuttingDown struct {
	*sessions
	process  context.Context
	shutdown func()
	silent   bool
}

func (m shuttingDown) Close() { m.shutdown() }

func (m shuttingDown) Apply(q request) (result int) {
	if m.process.Err() == nil {
		result = m.sessions.Apply(q)
	}
	if m.silent {
		return 0
	}
	return result
}

func TestCloseDoesNotHideABug(t *testing.T) {
	for name, c := range map[string]struct {
		traits string
		silent bool
	}{"results": {"derives-last nonce", false}, "states": {"derives-last", true}} {
		process, shutdown := context.WithCancel(t.Context())
		app := sessionApp("")
		app.NewClient = nil
		app.Generate = func(t subject.Turn[int]) request {
			return request{Op: []string{"close", "open"}[t.Serial%2], ID: t.Serial / 2}
		}
		app.New = func() subject.StateMachine[request, int] {
			return shuttingDown{newSessions(c.traits), process, shutdown, c.silent}
		}
		inSubtest(t, name, app.Subject(), hasCode("different-after-restore"))
	}
}
