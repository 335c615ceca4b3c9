package narrative_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/raft/kv"
)

// What clients saw that cannot be is said by the operation that is wrong, and not by one that is right beside it.
func TestWhatClientsSawIsSaidOfTheOneThatIsWrong(t *testing.T) {
	put := func(client uint64, call, ret int64, value string) checker.Operation {
		return checker.Operation{Client: client, Call: time.Duration(call), Return: time.Duration(ret), Op: kv.Put, Key: "k1", Value: value}
	}
	get := func(client uint64, call, ret int64, value string) checker.Operation {
		return checker.Operation{Client: client, Call: time.Duration(call), Return: time.Duration(ret), Op: kv.Get, Key: "k1", Result: kv.Result{Value: value}}
	}
	add := func(client uint64, call, ret int64, value string) checker.Operation {
		return checker.Operation{Client: client, Call: time.Duration(call), Return: time.Duration(ret), Op: kv.Append, Key: "k1", Value: value}
	}
	for said, ops := range map[string][]checker.Operation{
		"client 3 read a from k1 after client 2's write of b was acknowledged": {
			put(1, 1, 2, "a"), put(2, 3, 6, "b"), get(3, 7, 8, "a"), get(4, 9, 10, "b"),
		},
		"client 4 read a from k1 after client 3 had read b, which is newer": {
			put(1, 1, 2, "a"), put(2, 3, 12, "b"), get(3, 4, 5, "b"), get(4, 6, 7, "a"),
		},
		"client 5 read a from k1 again after client 4 had read b": {
			put(1, 1, 10, "a"), put(2, 1, 10, "b"), get(3, 2, 3, "a"), get(4, 4, 5, "b"), get(5, 6, 7, "a"),
		},
		"client 2 found no value for k1 after client 1's write of a was acknowledged": {
			put(1, 1, 2, "a"), get(2, 3, 4, ""),
		},
		"client 2 read a from k1 after client 2's delete was acknowledged": {
			put(1, 1, 2, "a"), {Client: 2, Call: time.Duration(3), Return: time.Duration(4), Op: kv.Delete, Key: "k1"}, get(2, 5, 6, "a"),
		},
		"client 3 found no value for k1 after client 1's append of a was acknowledged": {
			add(1, 1, 2, "a"), get(3, 3, 4, ""),
		},
		"client 3 read b from k1 after client 1's append of a was acknowledged": {
			add(1, 1, 2, "a"), add(2, 3, 4, "b"), get(3, 5, 6, "b"),
		},
		// The read reflects the put, so the put is not what it misses.
		"client 3 read pb from k1 after client 1's append of a was acknowledged": {
			put(4, 1, 2, "p"), add(1, 3, 4, "a"), add(2, 5, 6, "b"), get(3, 7, 8, "pb"),
		},
		// A write that was under way may have taken the place of what was appended.
		"the replies to client 1, client 2, client 3 for k1 are not linearizable": {
			add(1, 1, 2, "a"), put(2, 1, 9, "b"), get(3, 3, 4, "never written"),
		},
		"the replies to client 1 for k1 are not linearizable": {
			get(1, 1, 2, "never written"),
		},
	} {
		x := narrative.Explain(&recording.Run{}, &narrative.Violation{Property: "linearizability", Contradicting: ops})
		require.Equal(t, said, x.Summary)
	}
}
