package progress_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// ignoringChanges is the built-in Raft with a leader that accepts every change, and makes none.
type ignoringChanges struct{ *replica.Replica }

func (ignoringChanges) Reconfigure(*nodeenv.Change) error { return nil }

func bootIgnoringChanges(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
	p, err := replica.New(o)(id, env)
	r, _ := p.(*replica.Replica)
	return ignoringChanges{r}, err
}

func TestHealthyJoinerMustBeAdded(t *testing.T) {
	const (
		join, rejoin = "{at: 2s, join: n4}", "{at: 1s, wipe: n3}, {at: 2s, join: n3}"
		cutOff       = ", {at: 2s, partition: [[n4], rest]}"
		liveness     = "expect: {liveness: core}\n"
	)
	for name, c := range map[string]struct {
		timeline, expect string
		unadded          raftdef.NodeID
	}{
		"new":                    {join, "", 4},
		"wiped":                  {rejoin, "", 3},
		"learner":                {"{at: 2s, join: {nodes: n4, as: learner}}", "", 4},
		"beside a dead joiner":   {join + ", {at: 2s, join: n5}, {at: 2s, crash: n4}", "", 5},
		"down":                   {join + ", {at: 2s, crash: n4}", "", raftdef.None},
		"paused":                 {join + ", {at: 2100ms, pause: n4}", "", raftdef.None},
		"cut off":                {join + cutOff, "", raftdef.None},
		"withdrawn":              {join + ", {at: 2500ms, remove: n4}", "", raftdef.None},
		"healed after liveness":  {join + cutOff, liveness, 4},
		"revived after liveness": {rejoin + ", {at: 2500ms, crash: n3}", liveness, 3},
	} {
		t.Run(name, func(t *testing.T) {
			text := "duration: 3s\n" + c.expect + "timeline: [" + c.timeline + "]"
			var edited verdict.Options // with Options.Boot, it would not count as the built-in Raft
			verdict.SetBuiltIn(&edited, bootIgnoringChanges, nil)
			broken := verdict.Scenario("", scenariotest.Parse(t, text).Scenario, 1, edited, nil)
			if c.unadded == raftdef.None {
				require.Equal(t, scenarios.Pass, broken.Verdict, broken.Line())
			} else {
				require.Equal(t, "promises/join-not-committed", broken.ID, broken.Line())
				require.Equal(t, c.unadded, broken.Fields.Node)
			}
			correct := scenariotest.Play(t, text, scenarios.Options{})
			require.Equal(t, scenarios.Pass, correct.Verdict, correct.Line())
		})
	}
}
