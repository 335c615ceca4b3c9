package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios/subject"
)

type outer struct{ in *inner }

type inner struct{ n int }

// A core's private fields can be set, and a field that a library has renamed is named in the panic.
func TestField(t *testing.T) {
	o := &outer{&inner{1}}
	*subject.Field[int](o, "in", "n") = 2
	require.Equal(t, 2, o.in.n)
	require.PanicsWithValue(t, "subject.Field: *subject_test.outer has no field in.m", func() { subject.Field[int](o, "in", "m") })
	require.PanicsWithValue(t,
		"subject.Field: in.n of *subject_test.outer is a int; want a string reachable through a pointer",
		func() { subject.Field[string](o, "in", "n") })
}
