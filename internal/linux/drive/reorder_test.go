package drive

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func crashWithout(d *Drive, c Change) []Loss {
	d.Plan(State{Names: d.lastChange, Data: d.lastChange, Skipped: c.Serial})
	return d.Crash(Drawn)
}

func skippable(d *Drive) (flags []bool) {
	for _, c := range d.Pending() {
		flags = append(flags, c.Skippable)
	}
	return flags
}

func TestLaterWriteSurvivesAnEarlierOne(t *testing.T) {
	d := New(fixedEnv{})
	f := d.Create(nameOf(d, "a"), 0o600, "")
	d.Flush()
	d.Write(f, []byte(strings.Repeat("a", sectorSize+2)), 0)
	d.Write(f, []byte("b"), sectorSize+2)
	d.Write(f, []byte("c"), sectorSize+3)
	require.Equal(t, []bool{true, false, false}, skippable(d), "writes to one sector stay in order")
	losses := crashWithout(d, d.Pending()[0])
	require.Equal(t, string(make([]byte, sectorSize))+"aabc", contents(d)["a"])
	require.False(t, losses[0].POSIXOnly)
}

func TestNamesAreLostOutOfOrderOnlyUnderPOSIX(t *testing.T) {
	d, pending := replacing()
	d.Create(nameOf(d, "done"), 0o600, "")
	require.NotContains(t, skippable(d), true)
	d.POSIX = true
	require.Equal(t, []bool{false, false, true, false}, skippable(d), "the rename depends on the creation")
	losses := crashWithout(d, pending[2])
	require.Equal(t, map[string]string{"a": "old", "tmp": "new", "done": ""}, contents(d))
	require.Equal(t, []Loss{{Kind: Rename, From: "/tmp", Path: "/a", POSIXOnly: true}}, losses)
}

func TestDataLostBehindAReplacementIsMarked(t *testing.T) {
	for kept, want := range []bool{false, false, true} {
		d, pending := replacing()
		d.Plan(State{Names: pending[kept].Serial})
		losses := d.Crash(Drawn)
		require.Equal(t, want, losses[len(losses)-1].Replacing)
	}
}
