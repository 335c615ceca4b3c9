package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestDefaultSeedsFitTheBudget(t *testing.T) {
	file, err := scenarios.Parse("a.yaml", []byte("name: a\nduration: 10s\nseeds: 1..3\ncluster: {nodes: 3}\n"))
	require.NoError(t, err)
	for rate, want := range map[int64]uint64{0: 3, defaultRunCalls / 60: 3, defaultRunCalls / 50: 2, defaultRunCalls: 1} {
		var notes strings.Builder
		s := Streams{Err: &notes}
		s.Subject = &subject.Subject{Declared: &capability.Set{Cluster: capability.Cluster{CallsPerSecond: rate}}}
		chosen := scenarios.Job{File: file, Seeds: file.Scenario.Seeds}
		jobs := []scenarios.Job{chosen, chosen, {File: file}}
		fitToBudget(s, jobs)
		require.Equal(t, want, jobs[1].Seeds.Len())
		require.Nil(t, jobs[2].Seeds, "a file's own seeds stay")
		require.Equal(t, want < 3, strings.Contains(notes.String(), "add --seeds 1..3"))
	}
}

func TestDefaultRunEndsAtItsLimit(t *testing.T) {
	inFolder(t, nil)
	boot := func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		return replica.New(o)(id, env)
	}
	costly := &subject.Subject{Name: "costly", Boot: boot}
	declared := costly.Capabilities()
	declared.Have |= capability.Costly
	declared.Cluster.BootCalls = maxDefaultRunCalls / 2
	costly.Declared = &declared
	got := mysim(t, costly, "run")
	require.EqualValues(t, ExitInconclusive, got.code, got.out+got.err)
	require.Regexp(t, `leader failure +pass .*\n +3 cases +not run +`+overLimit, got.out)
	require.Regexp(t, `run without the limit: .* run --seed 1\n`, got.out+got.err)
}
