package serverfile_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

func parseWith(more string) (*serverfile.File, error) {
	return serverfile.Parse("kv.yaml", []byte("name: kv\ncommand: [kv]\n"+more))
}

func TestKnobValues(t *testing.T) {
	f, err := parseWith("knobs: {a: [1, 2], b: {values: [x, y], same: true}}\nnodes: {n2: {env: {A: '{a}'}}}")
	require.NoError(t, err)
	settings := script.Knobs{{Name: "a", Node: 2, Value: "2"}}
	require.Equal(t, serverfile.Vars{"a": "1", "b": "x"}, f.KnobVars(settings, 1))
	require.Equal(t, serverfile.Vars{"a": "2", "b": "x"}, f.KnobVars(settings, 2))
	require.Equal(t, []raftdef.NodeID{2}, f.Receivers("a"))
}

func TestInvalidKnobs(t *testing.T) {
	for text, want := range map[string]string{
		"{a: 1}": "must be a list", "{a: [1]}": "at least one other value", "{a: [1, 1]}": `"1" twice`,
		"{ip: [1, 2]}": "built-in placeholder", "{a-b: [1, 2]}": "lowercase letters", "{a: }": "has no value",
		"{a: {same: true}}": "values is missing", "{a: [1, 2]}\npeer: '{a}'": "{a} is not available here",
	} {
		_, err := parseWith("knobs: " + text)
		require.ErrorContains(t, err, want, text)
	}
}

func TestMoveNeedsNodesThatOnlyTheirAddressesReach(t *testing.T) {
	const move = "members: {move: [{command: [ctl, '{member_old_ip}', '{member_ip}']}]}\n"
	f, err := parseWith(move + "peer: '{name}={ip}:7000'\nargs: ['{name}', '{ip}:7000', '{peers}']")
	require.NoError(t, err)
	moved := f.Layout.Main(2).Moved()
	require.NotEqual(t, f.Layout.Main(2).Addr, moved.Addr)
	require.Equal(t, raftdef.NodeID(2), f.Layout.NodeAt(moved.Addr))
	for _, more := range []string{
		"peer: '{name}:7000'", "args: ['{name}:7000']", "args: ['127.0.1.{id}']", "ip: '10.5.0.{id+10}'",
		"services: {proxy: {command: [proxy]}}", "localhost: shared",
	} {
		_, err := parseWith(move + more)
		require.ErrorContains(t, err, "move cannot work", more)
	}
}
