package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// requireNoAlarm runs a test with the first seeds.
func requireNoAlarm(t *testing.T, under *subject.Subject, test string, seeds uint64) {
	file, err := scenarios.Load(test)
	require.NoError(t, err)
	for seed := uint64(1); seed <= seeds; seed++ {
		r := file.Run(seed, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, "%s, seed %d: %s", test, seed, r.Line())
		require.Empty(t, r.Deviations, "%s, seed %d", test, seed)
	}
}

func TestHabitsRaiseNoAlarm(t *testing.T) {
	lists, seeds := []string{
		"pipeline,bare-heartbeats,commit-notice,parallel-write,paged-apply,pre-vote,check-quorum",
		"conflict-term,small-appends,chunked-snapshots,vote-retry,votes-for-leader,single-inputs",
		"step-back,whole-tail,ready-batches,volatile-commit,blocking-writes",
	}, uint64(15)
	if tier.Includes(t, tier.CI) {
		lists = append(lists, habitNames...)
	}
	if tier.Includes(t, tier.All) {
		seeds = 100
	}
	for _, list := range lists {
		t.Run(list, func(t *testing.T) {
			t.Parallel()
			h, err := parseHabits(list)
			require.NoError(t, err)
			under := h.stepped().Subject()
			for _, r := range rule.All() {
				requireNoAlarm(t, under, "rules/"+r.Name, 1)
			}
			for _, generator := range []string{"fuzz", "fuzz-walks", "fuzz-timeouts"} {
				requireNoAlarm(t, under, generator, seeds)
			}
		})
	}
}

func TestEveryHabitChangesARun(t *testing.T) {
	file, err := scenarios.Load("fuzz")
	require.NoError(t, err)
	run := func(h habits, seed uint64) any {
		return file.Run(seed, scenarios.Options{Subject: h.stepped().Subject()}).Fingerprint
	}
	for i, name := range habitNames {
		if habits(1<<i) == pagedApply { // all pages belong to one event
			continue
		}
		for seed := uint64(1); run(1<<i, seed) == run(0, seed); seed++ {
			require.Less(t, seed, uint64(200), name)
		}
	}
}

func TestUnknownHabitIsAnError(t *testing.T) {
	_, err := parseHabits("pipeline,typo")
	require.ErrorContains(t, err, `unknown habit "typo"`)
}

// overstating claims further entries in a campaign that directly follows a snapshot.
type overstating struct {
	*core
	by raftdef.Index
}

func (o overstating) Ready(out *subject.Ready[*message]) bool {
	for _, m := range o.outbox {
		if m.Kind == raftdef.MsgRequestVote && o.host.ID == 3 && o.base > 0 {
			m.Index += o.by
		}
	}
	return o.core.Ready(out)
}

func TestCampaignWhileSnapshotIsWritten(t *testing.T) {
	file, err := scenarios.Parse("pending.yaml", []byte(`
name: pending
duration: 4s
clients: {count: 1, rate: 20/s}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..1s, crash: n3}
  - {at: 900ms, snapshot: [n1, n2]}
  - {during: 1s..1100ms, disk: {sync: 150ms}, on: n3}
  - {at: 1100ms, timeout: n3}
`))
	require.NoError(t, err)
	for by, want := range []string{"", "refinement/wrong-log-claimed"} {
		s := habits(0).stepped()
		s.New = func(host *subject.Host) (subject.Core[*message], error) {
			return overstating{newCore(host, 0), raftdef.Index(by)}, nil
		}
		for seed := uint64(1); seed <= 3; seed++ {
			r := file.Run(seed, scenarios.Options{Subject: s.Subject()})
			require.Equal(t, want, r.ID, r.Line())
			require.Equal(t, want == "", r.Verdict == scenarios.Pass, r.Line())
		}
	}
}
