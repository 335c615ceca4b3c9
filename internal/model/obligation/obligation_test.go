package obligation

import (
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyEvidenceChangesAState(t *testing.T) {
	show, exempt, fail := (*Obligation).Show, func(o *Obligation) { o.Exempt("waived") }, (*Obligation).Fail
	miss := func(o *Obligation) { o.Miss("no client", "add one") }
	for name, c := range map[string]struct {
		steps []func(*Obligation)
		want  State
	}{
		"nothing":                  {nil, NotShown},
		"evidence":                 {[]func(*Obligation){show}, Shown},
		"a gap after evidence":     {[]func(*Obligation){show, miss}, NotShown},
		"evidence after a gap":     {[]func(*Obligation){miss, show}, NotShown},
		"an exemption of a gap":    {[]func(*Obligation){miss, exempt}, NotShown},
		"an exemption":             {[]func(*Obligation){exempt}, NotApplicable},
		"a failure after a gap":    {[]func(*Obligation){miss, fail}, Failed},
		"anything after a failure": {[]func(*Obligation){fail, show, exempt, miss}, Failed},
	} {
		var o Obligation
		for _, step := range c.steps {
			step(&o)
		}
		require.Equal(t, c.want, o.State, name)
	}
}

func TestDecide(t *testing.T) {
	passed := Runs{Passed: 3}
	interrupted, unfinished := Completed(Command, false), Completed(Campaign, false)
	for name, c := range map[string]struct {
		runs Runs
		plan Plan
		code int
	}{
		"all shown":                    {passed, Plan{{State: Shown, Need: Once}, Completed(Command, true)}, 0},
		"an optional gap":              {passed, Plan{{}}, 0},
		"a waiver":                     {passed, Plan{{State: NotApplicable, Need: Once}}, 0},
		"an accepted failure":          {passed, Plan{{State: Failed}}, 0},
		"a failure of all runs":        {Runs{Errors: 1}, Plan{{State: Failed, Need: Once}}, 1},
		"a violation":                  {Runs{Violations: 1, Errors: 1}, Plan{unfinished}, 1},
		"an error":                     {Runs{Errors: 1, Inconclusive: 1}, Plan{unfinished}, 2},
		"a required gap":               {passed, Plan{{Need: Once}}, 3},
		"an inconclusive run":          {Runs{Passed: 3, Inconclusive: 1}, nil, 3},
		"an interruption before a run": {Runs{}, Plan{interrupted}, 3},
		"no run":                       {Runs{}, nil, 4},
		"an unfinished campaign":       {Runs{Inconclusive: 1}, Plan{unfinished}, 5},
	} {
		require.Equal(t, c.code, Decide(c.runs, c.plan).Outcome.ExitCode(), name)
	}
	require.NotZero(t, Decision{}.Outcome.ExitCode(), "a pass needs a decision")
}

func TestOneRunMeetsAnObligationThatNeedsOne(t *testing.T) {
	missed, shown := Plan{{Need: Once, Reason: "no failover"}}, Plan{{Need: Once, State: Shown}}
	var tally Tally
	tally.Add(missed, 1, false)
	require.Empty(t, tally.Plan().Unmet(Once), "a failure has ended that run")
	tally.Add(missed, 2, true)
	require.Len(t, tally.Plan().Unmet(Once), 1)
	require.EqualValues(t, 2, tally.Counts[0].Seed)
	tally.Add(shown, 3, true)
	require.Empty(t, tally.Plan().Unmet(Once))
}

// However the runs are divided among results files, the merged counts are those of one tally.
func TestShardsMergeToTheSameTally(t *testing.T) {
	states := []State{NotShown, Shown, Failed, NotApplicable}
	counts := func(t *Tally) map[Key][5]uint64 {
		all := map[Key][5]uint64{}
		for _, c := range t.Counts {
			all[c.Key] = [...]uint64{c.Shown, c.Missed, c.Failed, c.NotApplicable, uint64(c.Need)}
		}
		return all
	}
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		var whole, merged Tally
		var shards [3]Tally
		for run := range uint64(20) {
			var plan Plan
			for range random.IntN(6) {
				plan.Add(Obligation{
					Key: Key{Kind: Effect, Line: random.IntN(4)}, State: states[random.IntN(4)], Need: Need(random.IntN(3)),
				})
			}
			passed := random.IntN(4) > 0
			whole.Add(plan, run, passed)
			shards[random.IntN(3)].Add(plan, run, passed)
		}
		for i := range shards {
			text, err := json.Marshal(&shards[i])
			require.NoError(t, err)
			var stored Tally
			require.NoError(t, json.Unmarshal(text, &stored))
			merged.Merge(&stored)
		}
		require.Equal(t, counts(&whole), counts(&merged), "seed %d", seed)
		require.Equal(t, whole.Passed, merged.Passed)
		for _, c := range whole.Counts {
			require.LessOrEqual(t, c.Runs(), whole.Runs, "a run counts once")
		}
	}
}

func TestAnyEntryShowsAGeneratedAction(t *testing.T) {
	crash := func(line int, state State) Obligation {
		return Obligation{Key: Key{Kind: Effect, Name: "crash", Line: line}, State: state}
	}
	require.Equal(t, Plan{crash(0, Shown)}, WithoutLines(Plan{crash(4, NotShown), crash(5, Shown), crash(6, NotShown)}))
	require.Equal(t, Plan{crash(0, NotShown)}, WithoutLines(Plan{crash(4, NotShown), crash(6, NotShown)}))
}
