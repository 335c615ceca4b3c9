package activity

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSlowestIsTheOldestRunInProgress(t *testing.T) {
	var m Meter
	first, second := m.Begin("a", 1), m.Begin("b", 2)
	for _, step := range []struct {
		want string
		end  func()
	}{{"a seed 1", first}, {"b seed 2", second}, {"", func() {}}} {
		name, _ := m.Slowest()
		require.Equal(t, step.want, name)
		step.end()
	}
}

func TestHintIsTakenOnceWhileItHolds(t *testing.T) {
	var m Meter
	m.SetHint("passing")
	m.SetHint("")
	require.Empty(t, m.TakeHint())
	for _, want := range []string{"lasting", ""} {
		m.SetHint("lasting")
		require.Equal(t, want, m.TakeHint())
	}
}
