package replay

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// replayed returns the output of a passing run's replay.
func replayed(t *testing.T, under *subject.Subject, flags string) (string, error) {
	var out strings.Builder
	s := console.Streams{Program: console.Program{Subject: under}, Out: &out, Err: &out, Still: true}
	cmd := Command(s, scenarios.Options{Subject: under})
	cmd.SilenceErrors, cmd.SilenceUsage = true, true
	cmd.SetArgs(strings.Fields("leader-failure --seed 1 " + flags))
	err := cmd.ExecuteContext(t.Context())
	return out.String(), err
}

func TestLogShowsMessageFields(t *testing.T) {
	out, err := replayed(t, nil, "--log=messages")
	require.NoError(t, err)
	require.Regexp(t, `#\d+ n\d to n\d, delivered: .*Entries:\[\{Index:\d+ Term:1 `, out)
	require.Regexp(t, `dropped \(node is down\): .*RequestVote:\{LastIndex:`, out)

	core := subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject()
	out, err = replayed(t, core, "--log=messages")
	require.NoError(t, err)
	require.Regexp(t, `delivered: \{.*Term:1`, out)
	require.NotContains(t, out, "pool:")

	out, err = replayed(t, nil, "--log=all --trace")
	require.NoError(t, err)
	require.NotContains(t, out, "PrevIndex")
}

func TestStepperShowsAndSearchesMessageFields(t *testing.T) {
	screens, _ := stepped(t, "/heartbeat {\n", faultFree, "1")
	require.Len(t, screens, 2)
	require.Regexp(t, `receives AppendEntries .*\n    heartbeat .*Append:\{PrevIndex:\d+ PrevTerm:\d+ `, screens[1])
}

func TestBuiltInMessageShowsItsOwnBody(t *testing.T) {
	for kind := raftdef.MsgRequestVote; !strings.HasPrefix(kind.String(), "message("); kind++ {
		if text := builtInFields(&raftdef.Message{Kind: kind}); kind != raftdef.MsgTimeoutNow {
			require.Equal(t, 1, strings.Count(text, ":{"), text)
		}
	}
	stray := &raftdef.Message{Kind: raftdef.MsgTimeoutNow, Read: raftdef.ReadIndex{ID: 3}}
	require.Contains(t, builtInFields(stray), "Read:{ID:3 Index:0}")
}

func TestDecodedMessageShowsOnlyPresentFields(t *testing.T) {
	m := &wire.Message{Kind: wire.Append, Entries: []wire.Entry{{Has: wire.HasTerm, Term: 2}}}
	require.Equal(t, m.String()+"; entry term 2", decodedFields(m))
}
