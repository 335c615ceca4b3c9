package dump

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type message struct {
	Delay time.Duration
	term  *int
	Data  []byte
	Votes map[int]bool
	Next  []*message
}

func (*message) String() string { return "a message" }

func TestValueShowsEveryField(t *testing.T) {
	m := &message{Delay: time.Second, term: new(0), Data: []byte("a\n"), Votes: map[int]bool{2: false, 1: true}}
	m.Next = []*message{nil, m}
	require.Equal(t, `{Delay:1s term:0 Data:"a\n" Votes:{1:true 2:false} Next:[nil …]}`, Value(m))
	require.Equal(t, "[0 0]", Value([]*int{m.term, m.term}), "a shared value is no cycle")
}

func TestValueIsBounded(t *testing.T) {
	text := strings.Repeat("x", maxBytes)
	require.Equal(t, `"`+text+`"`, Value(text))
	require.Equal(t, `"`+text+`"…(257 bytes)`, Value(text+"x"))
	var m *message
	for range 20 {
		m = &message{Next: []*message{m, m}}
	}
	require.Less(t, len(Value(m)), 20*maxValues)
}
