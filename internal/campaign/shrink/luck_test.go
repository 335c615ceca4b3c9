package shrink_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/util/tier"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// luck is that of one run: of the times at which all nodes have received messages, and whether it was tried.
type luck struct {
	number uint32
	tried  bool
}

// unlucky panics at the first message to a follower after a time, when the luck of the run is a bad number, as it may be in one run of so
// many: after any change it is another one.
type unlucky struct {
	*small.Raft
	env nodeenv.Env
	run *luck
	of  uint32
	// after is when.
	after time.Duration
}

func (u unlucky) Step(m *small.Message) error {
	u.run.number = u.run.number*16777619 + uint32(u.env.Now())
	if !u.run.tried && u.env.Now() > u.after && m.Kind == raftdef.MsgAppendEntries {
		u.run.tried = true
		if u.run.number>>8%u.of == 7 {
			panic("out of luck")
		}
	}
	return u.Raft.Step(m)
}

func withoutLuck(of uint32, after time.Duration) scenarios.Options {
	run := &luck{}
	var booting nodeenv.Env
	s := subject.Stepped[*small.Message]{Name: "small", New: func(h *subject.Host) (subject.Core[*small.Message], error) {
		core, err := small.New(h)
		r, _ := core.(*small.Raft)
		return unlucky{r, booting, run, of, after}, err
	}}.Subject()
	boot := s.Boot
	s.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		if id == 1 {
			*run = luck{} // nobody restarts: this is a run of its own
		}
		booting = env
		return boot(id, env, o)
	}
	return scenarios.Options{Subject: s}
}

// lucky has much in its timeline, all of which decides on the luck of a run, and returns it with a seed that has none.
func lucky(t *testing.T, entries int, o scenarios.Options) (scenarios.File, uint64) {
	t.Helper()
	var text strings.Builder
	text.WriteString("name: luck\nduration: 6s\ncluster: {nodes: 5}\nnetwork: {latency: 1ms..10ms, loss: 1%}\ntimeline:\n")
	for k := range entries {
		fmt.Fprintf(&text, "  - {during: %dms..%dms, network: {latency: %dms..%dms}, on: all}\n", 50*k, 50*k+50, 1+k%3, 5+k%4)
	}
	f := parse(t, text.String())
	return f, failingSeed(t, f, o)
}

// failingSeed returns the first seed that has a violation.
func failingSeed(t *testing.T, f scenarios.File, o scenarios.Options) uint64 {
	t.Helper()
	seed := uint64(1)
	for ; f.Run(seed, o).Verdict != scenarios.Violation; seed++ {
		require.Less(t, seed, uint64(20_000))
	}
	return seed
}

// A failure that is gone with nearly every change, and there again with another seed, is looked for with many.
func TestAFailureThatTakesLuckIsShrunk(t *testing.T) {
	o := withoutLuck(220, time.Second)
	f, seed := lucky(t, 20, o)
	m, err := shrink.Shrink(f, seed, shrink.Options{Run: o})
	require.NoError(t, err)
	require.LessOrEqual(t, len(m.Scenario.Timeline), 3, string(m.Format()))
	certified(t, m, o)
}

// Where even that is in vain, there is budget left to finish what there is.
func TestTheSearchForLuckLeavesSomeOfTheBudget(t *testing.T) {
	tier.Require(t, tier.CI)
	o := withoutLuck(2500, 2500*time.Millisecond)
	f, seed := lucky(t, 45, o)
	m, err := shrink.Shrink(f, seed, shrink.Options{Run: o})
	require.NoError(t, err)
	require.Greater(t, len(m.Scenario.Timeline), 20, "it takes less luck than it was to")
	require.True(t, m.Minimal, "%d runs", m.Runs)
}
