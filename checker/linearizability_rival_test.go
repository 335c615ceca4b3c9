package checker

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSuccessfulCASNamesItsRival(t *testing.T) {
	const culprit = `key "x": client 2's cas from "a" to "c" succeeded (at 9ns), but `
	const rival = `client 3's cas from "a" to "b" `
	second := cas("a", "c", "a", true).by(2, 3, 9)
	for want, ops := range map[string][]Operation{
		rival + `(at 6ns) replaced the same "a"`: {cas("a", "b", "a", true).by(3, 4, 6)},
		rival + `(at 20ns) replaced the same "a"`: {
			cas("a", "b", "a", true).by(3, 4, 20), get("b").by(4, 5, 6), cas("a", "d", "b", false).by(5, 7, 8),
		},
		`then client 4 could not have read "ab" (at 7ns)`: {add("b").by(3, 4, 5), get("ab").by(4, 6, 7)},
		`no order of the other operations lets it replace "a"`: {
			add("b").by(3, 4, 5), get("ab").by(4, 6, 7), get("ab").by(5, 6, 8),
		},
	} {
		out := Linearizable(historyOf(append(ops, put("a").by(1, 1, 2), second)...), 0)
		require.Equal(t, culprit+want, out.String())
	}
}

func TestSuccessfulCASIsNeverBlamedOnItsExpectedValue(t *testing.T) {
	rivals := 0
	for seed := range uint64(3000) {
		h, _ := randomHistory(seed, smallPlan(seed))
		out := LinearizableWith(h, nil, 0)
		c := out.Culprit()
		if c == nil || !c.Operation.Result.Swapped || c.Operation.Result.Value != c.Operation.Expect {
			continue
		}
		for _, value := range c.Possible {
			if value == c.Value {
				rivals++
				require.NotContains(t, out.String(), "the value was", "seed %d", seed)
			}
		}
	}
	require.NotZero(t, rivals)
}
