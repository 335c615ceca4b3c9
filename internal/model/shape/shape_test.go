package shape

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPairsCoverTheTableWithAnySupportedTraits(t *testing.T) {
	for supported := range All + 1 {
		pairs := Pairs(supported)
		for _, p := range pairs {
			require.NoError(t, p.Traits.Check(), p.Test)
			require.Zero(t, p.Traits&^supported)
		}
		for _, row := range supported.Rows() {
			for _, role := range []Role{Leader, Target, Follower} {
				for _, test := range row.Tests(role) {
					require.True(t, slices.ContainsFunc(pairs, func(p Pair) bool {
						// A one-way link would hide the other traits' effect on a completed activity.
						return p.Test == test && p.Role == role && p.Traits.Has(row.Trait) && !p.Traits.Has(OneWay&^row.Trait)
					}), "%s of the %s in %s", row.Name, role, test)
				}
			}
		}
	}
}

func TestInvalidSuffix(t *testing.T) {
	for words, want := range map[string]string{
		"":                             `unknown shape ""`,
		"slow":                         `unknown shape "slow"; want some of leader,`,
		"leader":                       "say how the leader differs",
		"leader,target,syncs-slowly":   "remove target",
		"two-nodes,four-nodes":         "remove four-nodes",
		"compacts-early,compacts-late": "compacts-early and compacts-late exclude each other",
	} {
		_, _, err := CutSuffix("rules/snapshots:shape=" + words)
		require.ErrorContains(t, err, want)
	}
}

func TestOddNodeInProse(t *testing.T) {
	odd := Odd{Node: 3, Traits: CompactsEarly | SyncsSlowly | HearsNothing}
	require.Equal(t, "n3 compacts early, syncs slowly and hears nothing", odd.String())
	require.Equal(t, "n3 syncs slowly", odd.Without(^SyncsSlowly).String())
	require.Zero(t, odd.Without(All))
}

func FuzzSuffix(f *testing.F) {
	for _, p := range Pairs(All) {
		f.Add(p.Test + p.Suffix())
	}
	f.Fuzz(func(t *testing.T, name string) {
		test, s, err := CutSuffix(name)
		if err != nil {
			return
		}
		sameTest, same, err := CutSuffix(test + s.Suffix())
		require.NoError(t, err)
		require.Equal(t, Pair{test, s}, Pair{sameTest, same})
	})
}
