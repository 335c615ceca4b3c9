package commands

import (
	"bytes"
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/abandon"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// stuckAfter returns a subject that blocks within an event once some runs have ended, until the test is over.
func stuckAfter(t *testing.T, runs int64) *subject.Subject {
	var started atomic.Int64
	under := mine("v1")
	under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 && started.Add(1) > runs {
			<-t.Context().Done()
		}
		return replica.New(o)(id, env)
	}
	return under
}

// These tests use synctest's virtual clock, which advances only while the run is stuck.
func TestStuckRunDelaysNoCommand(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm, "early.yaml": tooEarly})
	for _, c := range []struct {
		line, want string
		runs       int64
		code       int
	}{
		{"fuzz x.yaml --time 1m", "abandoned 1 run", 0, console.ExitNothingRan},
		{"fuzz x.yaml --skip-faults delay --time 1m", "abandoned 1 run", 1, console.ExitPass},
		{"fuzz x.yaml --skip-faults delay", "interrupted after 1 run", 1, console.ExitUnfinished},
		{"run x.yaml --details", "inconclusive, no failure so far", 1, console.ExitInconclusive},
		{"run x.yaml --check-determinism", "no difference so far", 2, console.ExitInconclusive},
		{"run early.yaml --reports r --details", "no time was left", 2, console.ExitViolation},
		{"retest x.yaml", "interrupted after 1 of", 1, console.ExitInconclusive},
		{"sweep x.yaml", "1 of 1 run", 1, console.ExitInconclusive},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			if !strings.Contains(c.line, "--time") {
				time.AfterFunc(time.Minute, interrupt)
			}
			var out bytes.Buffer
			s, start := console.Streams{Out: &out, Err: &out, Still: true}, time.Now()
			s.Subject = stuckAfter(t, c.runs)
			code := Execute(abandon.After(ctx, abandon.Grace), strings.Fields(c.line+" --workers 1"), s)
			require.Less(t, time.Since(start), time.Minute+2*time.Second, c.line)
			require.Contains(t, out.String(), c.want, c.line)
			require.Equal(t, c.code, code, c.line)
		})
	}
}

func TestShrinkKeepsItsResultIfARunIsStuck(t *testing.T) {
	file, err := scenarios.Parse("early.yaml", []byte(tooEarly))
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		within := func(runs int64) (*shrink.Minimum, error) {
			ctx, _, release := limitTime(t.Context(), time.Minute)
			defer release()
			return shrinkWithin(ctx, file, 1, shrink.Options{Run: scenarios.Options{Subject: stuckAfter(t, runs)}})
		}
		_, err := within(0)
		require.ErrorIs(t, err, errNotReproduced)
		m, err := within(4)
		require.NoError(t, err)
		require.False(t, m.Minimal)
		r := scenarios.File{Scenario: m.Scenario}.Run(m.Seeds[0].First, scenarios.Options{Subject: mine("v1")})
		require.Equal(t, "leader-elected", r.Property)
	})
}
