package application_test

import (
	"encoding/json/v2"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject"
)

// keyList lists its keys whenever it gets the command 0. Its snapshot has the members of a map in any order.
type keyList struct {
	Held     map[int]int
	Listed   []int
	mapOrder bool
}

func (l *keyList) Apply(key int) int {
	l.Held[key]++
	if key == 0 {
		l.Listed = slices.Collect(maps.Keys(l.Held))
	}
	if !l.mapOrder {
		slices.Sort(l.Listed)
	}
	return len(l.Listed)
}

func (l *keyList) Snapshot() ([]byte, error) { return json.Marshal(l) }

func (l *keyList) Restore(data []byte) error {
	clear(l.Held)
	return json.Unmarshal(data, l)
}

func TestOrderOfAJSONObjectExcusesNoArray(t *testing.T) {
	for mapOrder, code := range map[bool]string{true: "nondeterministic-apply", false: ""} {
		r := run(t, faultFree, subject.Application[int, int]{
			Name:     "keys",
			New:      func() subject.StateMachine[int, int] { return &keyList{Held: map[int]int{}, mapOrder: mapOrder} },
			Generate: func(t subject.Turn[int]) int { return t.Draw(20) },
		}.Subject(), 1)
		hasCode(code)(t, r)
		require.NotContains(t, r.Exemptions, "unordered-snapshots")
	}
}
