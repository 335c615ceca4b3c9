package drive

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyAnUnrepairedTearIsFollowed(t *testing.T) {
	record := []byte("record")
	for name, test := range map[string]struct {
		tear     Tear
		recover  func(*Drive, *File)
		followed bool
	}{
		"blank":       {Blank, func(*Drive, *File) {}, true},
		"short":       {Short, func(*Drive, *File) {}, true},
		"lost whole":  {"", func(*Drive, *File) {}, false},
		"cut off":     {Short, func(d *Drive, f *File) { d.Resize(f, 6) }, false},
		"overwritten": {Blank, func(d *Drive, f *File) { d.Write(f, record, 6) }, false},
	} {
		d := New(fixedEnv{})
		f := d.Create(nameOf(d, "log"), 0o600, "")
		d.Write(f, record, 0)
		d.Flush()
		d.Write(f, record, 6)
		if test.tear != "" {
			d.Plan(State{Torn: d.Pending()[0].Serial, Tear: test.tear})
		}
		d.Crash(Lost)
		_, followed := d.FollowedTear()
		require.False(t, followed, name)
		test.recover(d, f)
		d.Write(f, record, f.Size())
		d.Write(f, record, f.Size())
		_, followed = d.FollowedTear()
		require.Equal(t, test.followed, followed, name)
	}
}

func TestSparedFileAloneSurvives(t *testing.T) {
	d, _ := replacing()
	d.Write(d.Create(nameOf(d, "b"), 0o600, ""), []byte("b"), 0)
	d.Spare("/a")
	for _, l := range d.Crash(Lost) {
		require.Equal(t, "/b", l.Path)
	}
	require.Equal(t, map[string]string{"a": "new"}, contents(d))
}
