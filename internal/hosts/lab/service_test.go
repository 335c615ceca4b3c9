package lab

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
)

func TestFindService(t *testing.T) {
	for name, l := range layouts {
		dir := l.writeService(t)
		s, err := Find(dir)
		require.NoError(t, err, name)
		require.Equal(t, l.Split, s.service.versioned)
		require.Equal(t, l.raftDir(), filepath.Base(s.Dir))
		require.Equal(t, l.Snapshots, s.watchesService(), name)
		require.Empty(t, s.missing, name)
		require.Equal(t, []string{"clerks"}, s.service.counters(s.service.dir))
		require.Contains(t, s.Files(), filepath.Join(s.service.dir, "service.go"))
		require.NotContains(t, s.Files(), filepath.Join(s.service.dir, "config.go"))

		alone, err := Find(filepath.Dir(dir))
		require.NoError(t, err)
		require.Nil(t, alone.service)
		require.Equal(t, []string{s.service.dir}, alone.otherServices)
	}
}

func TestFindServiceNamesWhatIsMissing(t *testing.T) {
	l := layouts["6.5840"]
	sharded := filepath.Join(t.TempDir(), "shardkv")
	require.NoError(t, os.Mkdir(sharded, 0o755))
	unbegun := l.writeService(t, ".Call(", ".Todo(")
	for want, dir := range map[string]string{
		"sends no request":        unbegun,
		"imports no Raft":         l.writeService(t, `"6.5840/raft"`, ""),
		"not the lab's MakeClerk": l.writeService(t, "func MakeClerk", "func NewClerk"),
		"does not compile":        l.writeService(t, "func apply", "func {"),
		"is a sharding lab":       sharded,
	} {
		_, err := Find(dir)
		require.ErrorContains(t, err, want)
	}
	alone, err := Find(filepath.Dir(unbegun))
	require.NoError(t, err)
	require.Empty(t, alone.otherServices)

	s, err := Find(l.writeService(t, " && p.RaftStateSize() > maxraftstate", "", "node.Snapshot(", "print("))
	require.NoError(t, err)
	require.True(t, s.lacks(capability.PartSnapshots))
}

func TestCorrectServicesPass(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	for _, name := range []string{"6.5840", "raft1"} {
		output := raftsim(t, 0, layouts[name].writeService(t), "run --json --seed 1 rules/writes-once rules/snapshots")
		require.Regexp(t, `"name":"snapshots","outcome":"(held|partly)"`, output)
	}
}

func TestCorrectServicesPassTheFirstStage(t *testing.T) {
	tier.Require(t, tier.All)
	raftsim := buildCommand(t)
	for _, name := range []string{"6.5840", "raft1"} {
		output := raftsim(t, 0, layouts[name].writeService(t), "run --details --effort quick")
		t.Log(output)
		require.Contains(t, output, "\npass: ")
		require.NotRegexp(t, unusableAdvice, output)
	}
}

func TestBugsInTheService(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const localRead = `if _, leads := node.GetState(); leads && q.Verb == "get" {
		mu.Lock(); defer mu.Unlock(); *reply = state.Items[q.Key]; reply.Err = "OK"; return }
		applied := make(`
	bugs := map[string]struct{ layout, old, new, rule, want string }{
		"no duplicate detection": {"6.5840", "q.Seq <= state.Latest[q.Clerk]", "false", "writes-once", "retry-repeated"},
		"a new ID for a retry":   {"6.5840", "c.next++", "c.next++; c.seq++", "writes-once", "retry-repeated"},
		"clerks not in the snapshot": {
			"6.5840", "Latest map[int64]int64", "Latest map[int64]int64 `json:\"-\"`", "snapshot-recovery",
			"late-retry-repeated",
		},
		"a local read":     {"6.5840", "applied := make(", localRead, "fresh-reads", "linearizability"},
		"no compaction":    {"6.5840", "> maxraftstate", "> 1000*maxraftstate", "snapshot-recovery", "log-not-compacted"},
		"no ErrMaybe":      {"raft1", "again = true", "again = false", "writes-once", "current-put-rejected"},
		"no version check": {"raft1", "q.Version != item.Version", "false", "writes-once", "linearizability"},
		"a versioned local read": {
			"raft1", "applied := make(", localRead, "fresh-reads", "stale-version",
		},
		"no restore": {"raft1", "json.Unmarshal(m.Snapshot, &state)", "", "snapshot-recovery", "linearizability"},
	}
	sample := tier.Cover(t, slices.Collect(maps.Keys(bugs)), 1, func(name string) string { return bugs[name].want })
	for name, c := range bugs {
		t.Run(name, func(t *testing.T) {
			if !slices.Contains(sample, name) {
				tier.Require(t, tier.All)
			}
			dir := layouts[c.layout].writeService(t, c.old, c.new)
			require.Contains(t, raftsim(t, 1, dir, "run --details --seed 1 rules/"+c.rule), c.want)
		})
	}
	t.Run("a clerk that stays with its own node", func(t *testing.T) {
		dir := layouts["6.5840"].writeService(t, "c.call(c.next,", "c.call(self,", "var node", "var self int\nvar node",
			"	applyCh :=", "	self = me\n	applyCh :=")
		file := filepath.Join(t.TempDir(), "quiet.yaml")
		require.NoError(t, os.WriteFile(file, []byte("name: quiet\nduration: 10s\nclients: {count: 1}\n"), 0o600))
		require.Contains(t, raftsim(t, 1, dir, "run --seed 1 "+file), "clerk-stuck")
	})
	t.Run("a gap beneath the service", func(t *testing.T) {
		l := layouts["6.5840"]
		dir := l.addService(t, l.write(t, "applyCh <- m", "if m.CommandIndex != 30 { applyCh <- m }"))
		require.Contains(t, raftsim(t, 1, dir, "run --details --seed 1 rules/snapshots"), "applied index 31 after index 29")
	})
}
