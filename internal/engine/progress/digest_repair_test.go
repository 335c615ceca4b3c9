package progress_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// repairing is a server whose digest lags until its log is repaired.
type repairing struct {
	digesting
	asked, repaired *bool
}

func (p repairing) Digest(done func(operator.Digest, error)) {
	*p.asked = true
	if !*p.repaired {
		p.digest.Index--
	}
	done(p.digest, nil)
}

func TestDigestsAwaitOnlyARepairThatAdvances(t *testing.T) {
	const repairTime = time.Minute
	run := func(step int64) scenarios.Result {
		asked, repaired := false, false
		o := exchanging(func(now time.Duration) []exchange {
			repaired = now > repairTime
			if now%(100*time.Millisecond) != 0 {
				return nil
			}
			if !asked { // the check of progress comes first, and would wait for the repair itself
				return []exchange{{wire.Append, 0, true}}
			}
			return []exchange{{wire.Append, 100 - step*int64(min(now, repairTime)/time.Second), repaired}}
		}, func(time.Duration, *wire.Message) {})
		boot := o.Subject.Boot
		o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
			p, err := boot(id, env, options)
			node, _ := p.(dubbed)
			server := digesting{dubbed: node, digest: operator.Digest{Indexed: true, Index: 21, Hash: "a"}}
			if id == 2 {
				return repairing{server, &asked, &repaired}, err
			}
			return server, err
		}
		o.Subject.Declared.Have |= capability.Digests
		o.Without = "progress"
		const text = "duration: 1s\ncluster: {nodes: 2}\norigin: fuzz\nexpect: {replicas: identical}"
		return scenariotest.Play(t, text, o)
	}
	r := run(1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
	r = run(0)
	require.Equal(t, "replicas-identical", r.Property, r.Line())
}
