package commands

import (
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
)

type mapMemo map[string][]byte

func (m mapMemo) Load(name string) ([]byte, bool) { return m[name], m[name] != nil }

func (m mapMemo) Store(name string, value []byte) error {
	m[name] = value
	return nil
}

// compactingSubject has a snapshot threshold that no scenario changes. At 0 it takes no snapshots.
func compactingSubject(every int) *subject.Subject {
	under := correctSubject()
	boot := under.Boot
	under.Boot = func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		o.SnapshotEvery = every
		return boot(id, env, o)
	}
	under.Declared.Memo = mapMemo{}
	return under
}

func TestLoadRisesUntilTheLogIsCompacted(t *testing.T) {
	if testing.Short() {
		t.Skip("makes six default runs")
	}
	inFolder(t, nil)
	loadsOf := func(under *subject.Subject) (loads []string) {
		got := mysim(t, under, "run", "--json")
		require.Zero(t, got.code, got.err)
		name := regexp.MustCompile(`"scenario":"rule-snapshot-recovery(.*?)"`)
		for _, match := range name.FindAllStringSubmatch(got.out, -1) {
			loads = append(loads, match[1])
		}
		return loads
	}

	under := compactingSubject(1000)
	require.Equal(t, []string{"", "-1500-writes"}, loadsOf(under))
	require.Equal(t, []string{"-1500-writes"}, loadsOf(under), "the threshold is remembered")
	require.Regexp(t, `snapshots restore the state +held`, mysim(t, under, "run").out)

	never := compactingSubject(0)
	require.Equal(t, []string{"", "-1500-writes", "-11000-writes", "-large-values"}, loadsOf(never))
	require.Equal(t, []string{""}, loadsOf(never))
	require.Regexp(t, `restore the state +not provoked +no snapshot was sent .* missed 11000 writes.*, or 600 writes`,
		mysim(t, never, "run").out)
}
