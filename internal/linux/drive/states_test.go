package drive

import (
	"bytes"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// fixedEnv makes the fault-free choices, at time 0.
type fixedEnv struct{}

func (fixedEnv) Now() time.Duration         { return 0 }
func (fixedEnv) Draw(string, uint64) uint64 { return 0 }
func (fixedEnv) Refused()                   {}

func nameOf(d *Drive, name string) Name { return Name{Dir: d.Root("/"), Name: name, Path: "/" + name} }

// contents returns the files of the root directory.
func contents(d *Drive) map[string]string {
	files := map[string]string{}
	for name, f := range d.View().Entries(d.Root("/")) {
		pages, data := f.Contents(), make([]byte, f.Size())
		pages.Read(data, 0)
		files[name] = string(data)
	}
	return files
}

// replacing returns a drive on which a durable file is being replaced without a sync, and the pending changes.
func replacing() (*Drive, []Change) {
	d := New(fixedEnv{})
	old := d.Create(nameOf(d, "a"), 0o600, "")
	d.Write(old, []byte("old"), 0)
	d.Flush()
	f := d.Create(nameOf(d, "tmp"), 0o600, "")
	d.Write(f, []byte("new"), 0)
	d.Rename(f, nameOf(d, "tmp"), nameOf(d, "a"), old)
	return d, d.Pending()
}

func TestPlannedCrashLeavesItsState(t *testing.T) {
	_, pending := replacing()
	create, write, rename := pending[0].Serial, pending[1].Serial, pending[2].Serial
	require.Equal(t, []Change{
		{Serial: create, Kind: Create, Path: "/tmp"},
		{Serial: write, Kind: Write, Path: "/a", Size: 3, Grows: true},
		{Serial: rename, Kind: Rename, Path: "/a", From: "/tmp"},
	}, pending)
	for state, want := range map[State]map[string]string{
		{}:                            {"a": "old"},
		{Names: create, Data: create}: {"a": "old", "tmp": ""},
		{Names: write, Data: write}:   {"a": "old", "tmp": "new"},
		{Names: rename, Data: rename}: {"a": "new"},
		{Names: rename, Data: rename, Without: "/a"}: {"a": ""},
		{Names: create, Torn: write, Tear: Blank}:    {"a": "old", "tmp": "\x00\x00\x00"},
	} {
		d, _ := replacing()
		d.Plan(state)
		d.Crash(Drawn)
		require.Equal(t, want, contents(d), "%+v", state)
		require.Empty(t, d.Pending())
	}

	d, _ := replacing()
	d.Plan(State{})
	require.Empty(t, d.Crash(Kept), "a comparison run loses nothing")
}

func TestTears(t *testing.T) {
	const start, size = PageSize - 600, 1200
	ones, zeros := func(n int) string { return string(bytes.Repeat([]byte{1}, n)) }, func(n int) string {
		return string(make([]byte, n))
	}
	for tear, want := range map[Tear]string{
		Blank: zeros(size), NoTail: ones(1112) + zeros(88), NoHead: zeros(88) + ones(1112), Short: ones(600),
	} {
		d := New(fixedEnv{})
		f := d.Create(nameOf(d, "a"), 0o600, "")
		d.Resize(f, start)
		d.Flush()
		d.Write(f, []byte(ones(size)), start)
		write := d.Pending()[0]
		require.Contains(t, write.Tears(false), tear)
		d.Plan(State{Torn: write.Serial, Tear: tear})
		losses := d.Crash(Drawn)
		require.Equal(t, want, contents(d)["a"][start:], tear)
		require.Len(t, losses, 1)
		require.False(t, losses[0].POSIXOnly)
	}

	inOneSector := Change{Kind: Write, Offset: 10, Size: 20}
	require.Empty(t, inOneSector.Tears(false), "a sector is written atomically")
	require.Equal(t, []Tear{Short}, inOneSector.Tears(true))
}
