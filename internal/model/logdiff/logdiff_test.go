package logdiff

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
)

func TestLacksStartsAtTheFirstDifference(t *testing.T) {
	entry := func(i raft.Index, term raft.Term, data string) raft.Entry {
		return raft.Entry{Index: i, Term: term, Kind: raft.EntryCommand, Data: []byte(data)}
	}
	a, b, c := entry(3, 1, "a"), entry(4, 1, "b"), entry(5, 2, "c")
	l := Log{Base: 2, Entries: []raft.Entry{a, b, c}}
	noop := a
	noop.Kind = raft.EntryNoop
	for _, x := range []struct{ entries, lacks []raft.Entry }{
		{nil, nil},
		{[]raft.Entry{a, b, c}, nil},
		{[]raft.Entry{c}, nil},
		{[]raft.Entry{b, c, entry(6, 2, "d")}, []raft.Entry{entry(6, 2, "d")}},
		{[]raft.Entry{a, entry(4, 2, "b"), c}, []raft.Entry{entry(4, 2, "b"), c}},
		{[]raft.Entry{a, entry(4, 1, "x")}, []raft.Entry{entry(4, 1, "x")}},
		{[]raft.Entry{noop}, []raft.Entry{noop}},
		{[]raft.Entry{a, b}, []raft.Entry{b}},
	} {
		require.Equal(t, x.lacks, l.Lacks(x.entries))
	}
}
