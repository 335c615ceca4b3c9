package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/rule"
	"raftsim/internal/util/tier"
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
		"drops-conflict,hides-leader,votes-for-leader,durable-commit,fixed-options,concedes,next-after-commit",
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
