package survey

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
)

func TestTrialIsRepeatedWithAnotherCopy(t *testing.T) {
	dir := t.TempDir()
	old, current := filepath.Join(dir, "raft.proto"), filepath.Join(dir, "1/2/3/4/5/6/raft.proto")
	for path, text := range map[string]string{
		old:     "message M { int32 old = 1; } service R { rpc Put(M) returns (M); }",
		current: `import "lib/m.proto"; service R { rpc Put(M) returns (M); }`,

		filepath.Join(dir, "third_party/lib/m.proto"): "message M { int32 current = 1; }",
	} {
		require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
		require.NoError(t, os.WriteFile(path, []byte(`syntax = "proto3"; `+text), 0o644))
	}
	s := describe(t, dir, "")

	found, err := untilSchemaFits(server.Profile{}, func(found server.Profile) (server.Profile, error) {
		corrected, err := s.Client(found)
		require.NoError(t, err)
		method, err := corrected.Schema().Method("Put")
		require.NoError(t, err)
		if method.Input().Fields().ByName("current") != nil {
			return found, nil
		}
		found.Notef("learned from the wrong file")
		found.OutdatedProto = old
		return found, errors.New("nothing was decoded")
	})
	require.NoError(t, err)
	require.Equal(t, server.Profile{OutdatedProtos: []string{old}}, found)
}

// describe loads a server file with further keys. Its program prints a line that etcd's client would learn from.
func describe(t *testing.T, dir, keys string) *server.Description {
	t.Helper()
	nativetest.Require(t)
	const head = "name: s\ncommand: [/bin/echo, unrecognized environment variable ETCD_NEW=1]\n"
	path := filepath.Join(dir, "s.yaml")
	require.NoError(t, os.WriteFile(path, []byte(head+keys), 0o600))
	d, err := server.Load(t.Context(), path, nil)
	require.NoError(t, err)
	return d
}

func TestTrialLeavesAssumedProfileUnchanged(t *testing.T) {
	d := describe(t, t.TempDir(), `client: {etcd: "{ip}:2379", command: [/bin/cat]}`)
	assumed := declared(d.File())
	assumed.UnknownSettings = make([]string, 0, 1) // an append would fit in place
	found, err := trial.Check(t.Context(), d, assumed, nil)
	require.ErrorContains(t, err, "must stay in the foreground")
	require.Equal(t, []string{"ETCD_NEW"}, found.UnknownSettings)
	require.Equal(t, []string{""}, assumed.UnknownSettings[:1])
}

func TestSharedLocalhostIsTriedWithoutEarlierFindings(t *testing.T) {
	missed := (&trial.Error{MissesPeer: true}).WithMessage(errors.New("refused"))
	try := func(assumed server.Profile) (server.Profile, error) {
		assumed.Notef("shared: %v", assumed.SharedLocalhost)
		if !assumed.SharedLocalhost {
			return assumed, missed
		}
		return assumed, nil
	}
	found, err := Fit(t.Context(), describe(t, t.TempDir(), ""), try)
	require.NoError(t, err)
	require.Equal(t, []string{"shared: true"}, found.Summary)

	_, err = Fit(t.Context(), describe(t, t.TempDir(), "localhost: shared"), try)
	require.ErrorIs(t, err, missed, "the server file has decided")
}
