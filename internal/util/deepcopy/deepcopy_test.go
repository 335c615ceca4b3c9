package deepcopy

import (
	"io"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type message struct {
	Data    []byte
	entries []*message
	byID    map[int][]int
	body    any
	terms   [1]*int
	index   *uint64
	err     error
	sent    time.Time
}

func sample() *message {
	return &message{
		Data:    []byte("a"),
		entries: []*message{{Data: []byte("b")}, nil},
		byID:    map[int][]int{1: {2}},
		body:    message{Data: []byte("c")},
		terms:   [1]*int{new(3)},
		index:   new(uint64(5)),
		err:     io.EOF,
		sent:    time.Unix(4, 0),
	}
}

func TestCopySharesNothingMutable(t *testing.T) {
	original := sample()
	copied := original
	Detach(&Copier{}, &copied)

	body, ok := original.body.(message)
	require.True(t, ok)
	body.Data[0]++
	original.Data[0]++
	original.entries[0].Data[0]++
	original.byID[1][0]++
	*original.terms[0]++
	*original.index++
	require.Equal(t, sample(), copied)
	require.ErrorIs(t, copied.err, io.EOF)
	require.Same(t, time.Local, copied.sent.Location())
}

func TestCycle(t *testing.T) {
	original := &message{}
	original.entries = []*message{{body: original}}
	copied := original
	Detach(&Copier{}, &copied)
	require.NotSame(t, original, copied)
	require.Same(t, copied, copied.entries[0].body)
}

func TestNumbersAreCopiedSeparately(t *testing.T) {
	type numbers struct {
		term  *int64
		kinds [2]*int32
		empty []uint64
	}
	build := func() (list []numbers) {
		for i := range int32(wordsPerBlock) {
			list = append(list, numbers{new(int64(i) << 40), [2]*int32{new(i), new(-i)}, []uint64{}})
		}
		return list
	}
	original := build()
	copied := original
	Detach(&Copier{}, &copied)
	for _, n := range original {
		*n.term++
		*n.kinds[1]++
	}
	require.Equal(t, build(), copied)
}
