package script_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

func readKnobs(text string) (*script.Scenario, error) {
	return script.Read("a.yaml", []byte("name: a\nduration: 1s\nknobs: "+text))
}

func TestKnobsRoundTrip(t *testing.T) {
	s, err := readKnobs(`{batch: {n2: 1, all: 010}, mode: "a,b:c d", sync: true, empty: ""}`)
	require.NoError(t, err)
	for id, want := range map[raftdef.NodeID]string{1: "010", 2: "1"} {
		value, _ := s.Knobs.Value("batch", id)
		require.Equal(t, want, value)
	}
	again, err := script.Read("a.yaml", script.Format(s))
	require.NoError(t, err)
	require.Equal(t, s.Knobs, again.Knobs)
	parsed, err := script.ParseKnobs(s.Knobs.String())
	require.NoError(t, err)
	require.Equal(t, s.Knobs, parsed)
}

func TestInvalidKnobs(t *testing.T) {
	for text, want := range map[string]string{
		"[a]": "want knobs", "{Batch: 1}": "not the name", "{a: [1]}": "not a list", "{a: }": "not nothing",
		"{a: {}}": "not a mapping", "{a: {n4: 1}}": "neither all nor a node", "{a: {leader: 1}}": "neither all nor a node",
	} {
		_, err := readKnobs(text)
		require.ErrorContains(t, err, want, text)
	}
	for _, text := range []string{"", "a", "a=1,a=2", "n0.a=1", "x.a=1", "n1.a", "a=%"} {
		_, err := script.ParseKnobs(text)
		require.Error(t, err, text)
	}
}
