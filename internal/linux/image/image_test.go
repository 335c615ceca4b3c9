//go:build unix

package image_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/image"
	. "raftsim/internal/linux/image/imagetest" //nolint:staticcheck // the tests consist of its entries
	"raftsim/internal/linux/rootfs"
)

// describeTree returns each regular file's contents, "-> target" for a link, and "/" for an empty directory.
func describeTree(t *testing.T, root *rootfs.File) map[string]string {
	t.Helper()
	files := map[string]string{}
	var visit func(string, *rootfs.File)
	visit = func(name string, f *rootfs.File) {
		switch {
		case f.Is(rootfs.TypeRegular):
			data, err := os.ReadFile(f.Real)
			require.NoError(t, err)
			files[name] = string(data)
		case f.Is(rootfs.TypeSymlink):
			files[name] = "-> " + f.Target
		case len(f.Entries) == 0:
			files[name] = "/"
		}
		for child, file := range f.Entries {
			visit(path.Join(name, child), file)
		}
	}
	visit("", root)
	return files
}

func open(t *testing.T, o image.Options, ref string) *image.Image {
	t.Helper()
	img, err := o.Open(t.Context(), ref)
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, img.Close()) })
	return img
}

func stack(t *testing.T, layers ...[]Entry) string {
	t.Helper()
	var img Image
	for _, layer := range layers {
		img.Layers = append(img.Layers, Tar(t, layer...))
	}
	return Save(t, img)
}

func gzipped(t *testing.T, data []byte) []byte {
	t.Helper()
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := w.Write(data)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return out.Bytes()
}

func names(t *testing.T, dir string) (list []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)
	for _, e := range entries {
		list = append(list, e.Name())
	}
	return list
}

func TestLayers(t *testing.T) {
	lower := []Entry{File("a/x", "1"), File("a/sub/y", "2"), File("b", "3"), Dir("usr/lib"), Symlink("lib", "/usr/lib")}
	unchanged := map[string]string{"a/x": "1", "a/sub/y": "2", "b": "3", "usr/lib": "/", "lib": "-> /usr/lib"}
	for name, c := range map[string]struct {
		upper []Entry
		// changes holds "" for a file that is gone.
		changes map[string]string
	}{
		"file replaced":         {[]Entry{File("./b", "new")}, map[string]string{"b": "new"}},
		"directory listed":      {[]Entry{Dir("a/"), Dir("./")}, nil},
		"whiteout":              {[]Entry{File(".wh.b", "")}, map[string]string{"b": ""}},
		"whiteout of directory": {[]Entry{File("a/.wh.sub", "")}, map[string]string{"a/sub/y": ""}},
		"whiteout of nothing":   {[]Entry{File("c/.wh.d", ""), File("a/.wh...", ""), File("a/.wh.", "")}, nil},
		"whiteout of own file":  {[]Entry{File("b", "new"), File(".wh.b", "")}, map[string]string{"b": "new"}},
		"file over directory":   {[]Entry{File("a", "f")}, map[string]string{"a": "f", "a/x": "", "a/sub/y": ""}},
		"directory over link":   {[]Entry{Dir("lib")}, map[string]string{"lib": "/"}},
		"file below link":       {[]Entry{File("lib/z", "4")}, map[string]string{"usr/lib/z": "4", "usr/lib": ""}},
		"hard link":             {[]Entry{HardLink("c", "a/x")}, map[string]string{"c": "1"}},
		"hard link outlives it": {[]Entry{HardLink("c", "b"), File("b", "new")}, map[string]string{"c": "3", "b": "new"}},
		"device":                {[]Entry{{Header: tar.Header{Typeflag: tar.TypeChar, Name: "a/null"}}}, nil},
		"opaque first": {
			[]Entry{File("a/.wh..wh..opq", ""), File("a/sub/z", "4")},
			map[string]string{"a/x": "", "a/sub/y": "", "a/sub/z": "4"},
		},
		"opaque last": {
			[]Entry{File("a/sub/z", "4"), File("a/.wh..wh..opq", "")},
			map[string]string{"a/x": "", "a/sub/y": "", "a/sub/z": "4"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			want := maps.Clone(unchanged)
			maps.Copy(want, c.changes)
			maps.DeleteFunc(want, func(_, text string) bool { return text == "" })
			img := open(t, image.Options{CacheDir: t.TempDir()}, stack(t, lower, c.upper))
			assert.Equal(t, want, describeTree(t, img.Root))
		})
	}
}

func TestAttributesNeedNoPrivilege(t *testing.T) {
	secret, closed := File("closed/secret", "s"), Dir("closed")
	secret.Mode, secret.Uid, secret.Gid, secret.ModTime, closed.Mode = 0o4000, 70, 71, time.Unix(1234, 0), 0
	img := Open(t, closed, secret, Symlink("link", "closed"))
	real := img.RealPath("/link/secret")
	want := &rootfs.File{Mode: rootfs.TypeRegular | 0o4000, UID: 70, GID: 71, Size: 1, ModTime: 1234e9, Real: real}
	assert.Equal(t, want, img.Root.Lookup("/closed/secret"))
	for _, name := range []string{real, filepath.Dir(real)} {
		info, err := os.Stat(name)
		require.NoError(t, err)
		assert.Equal(t, fs.FileMode(0o500), info.Mode()&(0o500|fs.ModeSetuid))
	}
}

func TestNoEntryEscapes(t *testing.T) {
	base := t.TempDir()
	victim := filepath.Join(base, "victim")
	require.NoError(t, os.WriteFile(victim, []byte("intact"), 0o644))
	const up = "../../../../../../../../../../.."
	for name, c := range map[string]struct {
		entries []Entry
		err     string
	}{
		"relative name":          {[]Entry{File(up+victim, "x")}, "leads outside"},
		"absolute name":          {[]Entry{File(victim, "x")}, ""},
		"below an absolute link": {[]Entry{Symlink("l", base), File("l/victim", "x")}, ""},
		"below a relative link":  {[]Entry{Symlink("l", up+base), File("l/victim", "x")}, ""},
		"over a link":            {[]Entry{Symlink("l", victim), File("l", "x")}, ""},
		"whiteout below a link":  {[]Entry{Symlink("l", base), File("l/.wh.victim", "")}, ""},
		"absolute hard link":     {[]Entry{HardLink("h", victim)}, "not a file of the image"},
		"relative hard link":     {[]Entry{HardLink("h", up+victim)}, "leads outside"},
		"hard link below a link": {[]Entry{Symlink("l", base), HardLink("h", "l/victim")}, "not a file of the image"},
		"link as the root":       {[]Entry{Symlink(".", base), File("victim", "x")}, "must be a directory"},
		"loop":                   {[]Entry{Symlink("l", "l"), File("l/x", "x")}, "not a directory"},
	} {
		t.Run(name, func(t *testing.T) {
			o := image.Options{CacheDir: filepath.Join(base, "cache")}
			if archive := stack(t, c.entries); c.err != "" {
				_, err := o.Open(t.Context(), archive)
				assert.ErrorContains(t, err, c.err)
			} else {
				assert.NotContains(t, slices.Collect(maps.Values(describeTree(t, open(t, o, archive).Root))), "intact")
			}
			data, err := os.ReadFile(victim)
			require.NoError(t, err)
			assert.Equal(t, "intact", string(data))
			assert.Equal(t, []string{"cache", "victim"}, names(t, base))
		})
	}
}

func TestCommandAndLookPath(t *testing.T) {
	img := Open(t, File("opt/tool", "#!"), File("usr/bin/tool", "text"), Symlink("bin", "opt"))
	img.Config.Entrypoint, img.Config.Cmd = []string{"entry"}, []string{"default"}
	assert.Equal(t, []string{"entry", "default"}, img.Command(nil, nil))
	assert.Equal(t, []string{"entry", "given"}, img.Command(nil, []string{"given"}))
	assert.Equal(t, []string{"other"}, img.Command([]string{"other"}, nil))
	assert.Equal(t, []string{"given"}, img.Command([]string{""}, []string{"given"}))

	assert.Equal(t, "/bin/tool", img.LookPath("tool", nil, "/"))
	assert.Equal(t, "/opt/tool", img.LookPath("./tool", nil, "/opt"))
	assert.Empty(t, img.LookPath("tool", []string{"PATH=/usr/bin"}, "/opt"))
}

// FuzzLayer checks that a layer either fails or yields directories and regular files inside the cache.
func FuzzLayer(f *testing.F) {
	f.Add(Tar(f, Dir("a"), File("a/b", "x"), Symlink("l", "../a"), File("l/c", "y"), HardLink("h", "l/b")))
	f.Add(Tar(f, File("a/b", "x"), File("a/.wh..wh..opq", ""), File(".wh.a", "")))
	f.Fuzz(func(t *testing.T, layer []byte) {
		base := t.TempDir()
		o := image.Options{CacheDir: filepath.Join(base, "cache"), CacheSize: 1 << 20}
		img, err := o.Open(t.Context(), Save(t, Image{Layers: [][]byte{layer}}))
		require.Equal(t, []string{"cache"}, names(t, base))
		if err != nil {
			require.Subset(t, []string{"lock"}, names(t, o.CacheDir))
			return
		}
		describeTree(t, img.Root)
		require.NoError(t, filepath.WalkDir(img.Dir, func(_ string, e fs.DirEntry, err error) error {
			require.True(t, e.IsDir() || e.Type().IsRegular())
			return err
		}))
		require.NoError(t, img.Close())
	})
}
