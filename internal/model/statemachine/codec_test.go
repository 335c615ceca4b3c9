package statemachine

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func encodeError[T any](v T) error {
	_, err := NewCodec[T]().Encode(v)
	return err
}

func TestEncodeRejectsValuesThatChange(t *testing.T) {
	type hidden struct{ op int }
	require.ErrorContains(t, encodeError(hidden{1}), "export its fields")
	require.Error(t, encodeError(map[string][]*hidden{"a": {{1}}}))
	require.Error(t, encodeError(struct{ Err error }{errors.New("full")}))
	require.Error(t, encodeError[any](1), "it would return as a float64")
	require.Error(t, encodeError(struct{ Text string }{"\xff"}))
	require.Error(t, encodeError(make(chan int)))

	require.NoError(t, encodeError(struct {
		Items []int `json:",omitempty"`
		At    time.Time
		Err   error
		Sets  map[int]*string
	}{Items: []int{}, At: time.Unix(1, 2), Sets: map[int]*string{1: new("a"), 2: nil}}))
	raw, err := NewCodec[[]byte]().Encode([]byte("\xff"))
	require.NoError(t, err)
	require.Equal(t, "\xff", raw)
}

// stamped gets another value each time that it is decoded, which is a bug that replicas must show.
type stamped int

var stamps stamped

func (s *stamped) UnmarshalText([]byte) error {
	stamps++
	*s = stamps
	return nil
}

func decodeTwice[T any](t *testing.T, text string) (first, second T) {
	codec := NewCodec[T]()
	first, err := codec.Decode(text)
	require.NoError(t, err)
	second, err = codec.Decode(text)
	require.NoError(t, err)
	return first, second
}

func TestDecodedValuesShareNothing(t *testing.T) {
	a, b := decodeTwice[struct{ Items [1][]int }](t, `{"Items":[[1]]}`)
	require.NotSame(t, &a.Items[0][0], &b.Items[0][0])
	p, q := decodeTwice[*int](t, `1`)
	require.NotSame(t, p, q)
	m, n := decodeTwice[map[string]int](t, `{"a":1}`)
	clear(m)
	require.Len(t, n, 1)
	x, y := decodeTwice[any](t, `[1]`)
	clear(x.([]any))
	require.Equal(t, []any{1.0}, y)
	early, late := decodeTwice[struct{ At stamped }](t, `{"At":"now"}`)
	require.NotEqual(t, early, late)
}

func TestCachedValueMatchesText(t *testing.T) {
	codec := NewCodec[struct{ N int }]()
	for i := range 3 * cacheSlots {
		n := i % (2 * cacheSlots)
		v, err := codec.Decode(fmt.Sprintf(`{"N":%d}`, n))
		require.NoError(t, err)
		require.Equal(t, n, v.N)
	}
	for range 2 {
		_, err := codec.Decode(`{"N":"one"}`)
		require.Error(t, err)
	}
}

func TestEquivalent(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{`{"a":null,"b":{}}`, `{"a":[],"b":null}`, true},
		{`["\"",null]`, `["\"",[]]`, true},
		{`["\"null"]`, `["\"[]"]`, false},
		{`[]`, `{}`, false},
		{`[null]`, `[]`, false},
		{`12`, `1`, false},
		{`null!`, `[]!`, false},
	} {
		require.Equal(t, c.want, Equivalent(c.a, c.b), c)
		require.Equal(t, c.want, Equivalent(c.b, c.a), c)
	}
}
