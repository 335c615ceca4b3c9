package etcdwatch

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func events(key string, revisions ...int64) (r Response) {
	for _, revision := range revisions {
		r.Changes = append(r.Changes, Change{revision, key})
	}
	return r
}

func progress(revision int64) Response { return Response{Notifies: true, Progress: revision} }

func TestEachRuleHasBothCodes(t *testing.T) {
	rules := []Rule{Repeated, BeforeStart, Disordered, Split, Overtaken, ProgressGoesBack, ProgressBeforeStart}
	for _, c := range []struct {
		code, guarantee string
		responses       []Response
	}{
		{"watch-repeats-event", "unique", []Response{events("a", 4, 4)}},
		{"watch-before-start", "resumable", []Response{events("a", 2)}},
		{"watch-out-of-order", "ordered", []Response{events("a", 5, 4)}},
		{"watch-splits-revision", "atomic", []Response{events("a", 4), events("b", 4)}},
		{"progress-too-early", "bookmarkable", []Response{progress(4), events("a", 4)}},
		{"progress-goes-back", "bookmarkable", []Response{events("a", 5), progress(4)}},
		{"progress-goes-back", "bookmarkable", []Response{progress(5), progress(4)}},
		{"progress-before-start", "resumable", []Response{progress(1)}},
	} {
		b, found := New(3, c.responses).First(rules...)
		require.True(t, found, c.code)
		require.Equal(t, Rule(c.code), b.Rule)
		require.Equal(t, c.guarantee, b.Rule.Guarantee())
		require.Equal(t, len(c.responses)-1, b.Response)
	}

	together := Response{Changes: []Change{{4, "a"}, {4, "b"}}}
	w := New(3, []Response{progress(2), events("a", 3), progress(3), progress(3), together})
	_, found := w.First(rules...)
	require.False(t, found)
	require.True(t, w.Delivered(Change{3, "a"}, 1))
	require.False(t, w.Delivered(Change{4, "b"}, 3))
	require.False(t, w.Delivered(Change{3, "b"}, 4))
}

func TestOrderOfRulesNamesTheBreach(t *testing.T) {
	w := New(0, []Response{events("a", 2, 3, 2)})
	for _, rules := range [][]Rule{{Repeated, Disordered}, {Disordered, Repeated}} {
		b, _ := w.First(rules...)
		require.Equal(t, Breach{Rule: rules[0], Event: 2, Last: 3}, b)
	}
}
