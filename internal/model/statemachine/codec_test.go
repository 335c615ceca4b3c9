package statemachine

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func encodeError[T any](v T) error {
	_, err := Encode(v)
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
	raw, err := Encode([]byte("\xff"))
	require.NoError(t, err)
	require.Equal(t, "\xff", raw)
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
