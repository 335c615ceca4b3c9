package check

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// numbered returns an append of term 1 whose entries carry their own indexes.
func numbered(prev int64, indexes ...int64) *wire.Message {
	m := appends(1, 2, 1, prev, 1, 0)
	for _, index := range indexes {
		m.Entries = append(m.Entries, wire.Entry{Has: wire.HasIndex | wire.HasTerm, Index: index, Term: 1})
	}
	return m
}

func TestGapInAnAppend(t *testing.T) {
	for name, test := range map[string]struct {
		first, second *wire.Message
		want          string
	}{
		"before the entries":  {numbered(2, 3), numbered(3, 5), "entry 5 directly after index 3"},
		"between the entries": {numbered(2, 3), numbered(3, 4, 6), "entry 6 directly after index 4"},
		"consecutive":         {numbered(2, 3), numbered(3, 4, 5), ""},
		"overlap":             {numbered(2, 3), numbered(3, 3, 4), ""},
		"unset index":         {numbered(2, 3), numbered(3, 0), ""},
		"another numbering":   {numbered(2, 4), numbered(3, 5), ""},
	} {
		c := newCluster()
		c.replicated()
		c.send(test.first)
		c.send(test.second)
		if test.want == "" {
			require.Empty(t, c.codes, name)
			continue
		}
		require.Equal(t, []string{entriesSkipped.Code}, c.codes, name)
		require.Equal(t, test.want, c.fields[0].Text, name)
	}
}

func TestRejectionIsBlamedOnTheFirstWrongAct(t *testing.T) {
	for name, test := range map[string]struct {
		// accepted and rejected are the previous terms of two appends, between which the follower restarts.
		accepted, rejected, prev int64
		code                     string
		accused                  raftdef.NodeID
	}{
		"term 0":         {1, 0, 2, "warning " + previousTermMissing.Code, 1},
		"term -1":        {1, -1, 2, "warning " + previousTermMissing.Code, 1},
		"right term":     {1, 1, 2, entryForgotten.Code, 2},
		"placeholder":    {0, 0, 2, entryForgotten.Code, 2},
		"beyond its log": {1, 0, 3, "", raftdef.None},
	} {
		c := newCluster()
		c.Warn = func(k *failure.Kind, f failure.Fields) {
			c.codes, c.fields = append(c.codes, "warning", k.Code), append(c.fields, f)
		}
		c.replicated()
		c.granted(appends(1, 2, 1, 2, 1, 0))
		c.granted(appends(1, 2, 1, 2, test.accepted, 0))
		c.restart(2)
		c.pass(answer(c.pass(appends(1, 2, 1, test.prev, test.rejected, 0)), false))
		require.Equal(t, test.code, strings.Join(c.codes, " "), name)
		for _, f := range c.fields {
			require.Equal(t, test.accused, f.Node, name)
		}
	}
}

func TestCandidateCannotHaveAnEntryOfAFutureTerm(t *testing.T) {
	for lastTerm, want := range map[int64][]string{1: nil, 3: nil, 4: {claimedUnreceived.Code}} {
		c := newCluster()
		c.replicated()
		c.send(ask(3, 1, 3, 0, 0))
		c.send(ask(2, 1, 2, 2, lastTerm))
		require.Equal(t, want, c.codes, lastTerm)
	}
}
