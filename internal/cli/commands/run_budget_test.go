package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

func TestDefaultRunEndsAtItsLimit(t *testing.T) {
	inFolder(t, nil)
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, env)
	}
	costly := &subject.Subject{Name: "costly", Boot: boot}
	declared := costly.Capabilities()
	declared.Have |= capability.Costly
	declared.Cluster.BootCalls = assess.MaxDefaultRunCalls / 2
	costly.Declared = &declared
	got := mysim(t, costly, "run", "--details")
	require.EqualValues(t, console.ExitInconclusive, got.code, got.out+got.err)
	require.Regexp(t, `leader failure +pass .*\n +3 cases +not tested +`+assess.OverLimit.String(), got.out)
	require.Contains(t, got.err, "each scenario gets 1 seed; for more, add --seeds 1..3")
	require.Regexp(t, `run without the limit: .* run --seed 1\n`, got.out+got.err)
}
