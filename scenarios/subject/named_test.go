package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func boot(raftdef.NodeID, nodeenv.Env, nodeenv.Options) (nodeenv.Process, error) { return nil, nil }

// A file is for the subject that it names, in any version; one that names none is for the Raft that ships.
func TestPlays(t *testing.T) {
	etcd := &subject.Subject{Name: "etcd", Version: "v3.7.0"}
	native := func(architecture, version string) *subject.Subject {
		return &subject.Subject{Name: "kv", Version: version, Declared: &capability.Set{Architecture: architecture}}
	}
	const differs = ", where the same seed gives a different run; --search looks for the failure with other seeds"
	for _, c := range []struct {
		s           *subject.Subject
		written     string
		notice, err string
	}{
		{s: nil, written: ""},
		{s: nil, written: "raftsim"},
		{s: nil, written: "etcd v3.7.0", err: "recorded with etcd v3.7.0, but this program tests raftsim"},
		{s: etcd, written: "etcd v3.7.0"},
		{s: etcd, written: "etcd"},
		{s: native("arm64", "1a on arm64"), written: "kv 1a on arm64"},
		{s: native("arm64", "1a on arm64"), written: "kv"},
		{s: native("arm64", "1a on arm64"), written: "kv 1a",
			notice: "recorded on amd64, but this machine is arm64" + differs},
		{s: native("amd64", "1a"), written: "kv 1a on arm64",
			notice: "recorded on arm64, but this machine is amd64" + differs},
		{s: etcd, written: "etcd v3.6.0",
			notice: "recorded with etcd v3.6.0, but this is etcd v3.7.0, which may behave differently"},
		{s: etcd, written: "etcd-fork v3.7.0", err: "recorded with etcd-fork v3.7.0, but this program tests etcd v3.7.0"},
		{s: etcd, written: "", err: "recorded with raftsim, but this program tests etcd v3.7.0"},
	} {
		notice, err := c.s.Plays(c.written)
		require.Equal(t, c.notice, notice, c.written)
		if c.err == "" {
			require.NoError(t, err, c.written)
		} else {
			require.EqualError(t, err, c.err)
		}
	}
}

func TestCheck(t *testing.T) {
	require.NoError(t, (*subject.Subject)(nil).Check())
	require.NoError(t, (&subject.Subject{Name: "my-raft", Version: "(devel) 0a1b", Boot: boot}).Check())
	for says, s := range map[string]*subject.Subject{
		`the subject's Name is ""`:                  {Boot: boot},
		`the subject's Name is "my raft"`:           {Name: "my raft", Boot: boot},
		`the Version of the subject x is "1\nseed"`: {Name: "x", Version: "1\nseed", Boot: boot},
		`unknown feature "prevote"`:                 {Name: "x", Boot: boot, Lacks: []string{"prevote"}},
		`the subject x has no Boot`:                 {Name: "x"},
	} {
		require.ErrorContains(t, s.Check(), says)
	}
}
