package logdiff

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func TestLacksStartsAtTheFirstDifference(t *testing.T) {
	entry := func(i raftdef.Index, term raftdef.Term, data string) raftdef.Entry {
		return raftdef.Entry{Index: i, Term: term, Kind: raftdef.EntryCommand, Data: []byte(data)}
	}
	a, b, c := entry(3, 1, "a"), entry(4, 1, "b"), entry(5, 2, "c")
	l := Log{Base: 2, Entries: []raftdef.Entry{a, b, c}}
	noop := a
	noop.Kind = raftdef.EntryNoop
	for _, x := range []struct{ entries, lacks []raftdef.Entry }{
		{nil, nil},
		{[]raftdef.Entry{a, b, c}, nil},
		{[]raftdef.Entry{c}, nil},
		{[]raftdef.Entry{b, c, entry(6, 2, "d")}, []raftdef.Entry{entry(6, 2, "d")}},
		{[]raftdef.Entry{a, entry(4, 2, "b"), c}, []raftdef.Entry{entry(4, 2, "b"), c}},
		{[]raftdef.Entry{a, entry(4, 1, "x")}, []raftdef.Entry{entry(4, 1, "x")}},
		{[]raftdef.Entry{noop}, []raftdef.Entry{noop}},
		{[]raftdef.Entry{a, b}, []raftdef.Entry{b}},
	} {
		require.Equal(t, x.lacks, l.Lacks(x.entries))
	}
}
