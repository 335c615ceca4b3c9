//go:build unix

package image_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/image"
	. "raftsim/internal/linux/image/imagetest" //nolint:staticcheck // the tests consist of its entries
)

// megabyte returns the archive of an image of that size.
func megabyte(t *testing.T, letter string) string {
	t.Helper()
	return stack(t, []Entry{File("f", strings.Repeat(letter, 1<<20))})
}

func TestImagesWithTheSameLayersShareTheirFiles(t *testing.T) {
	a, b := sample(t, "text", "a:1"), sample(t, "text", "b:1")
	b.Config.Labels = map[string]string{"service": "b"}
	o := image.Options{CacheDir: t.TempDir(), Sources: []string{Save(t, a, b)}}
	first, second := open(t, o, "a:1"), open(t, o, "b:1")
	assert.NotEqual(t, first.Digest, second.Digest)
	assert.Equal(t, first.Dir, second.Dir)
}

func TestEviction(t *testing.T) {
	o := image.Options{CacheDir: t.TempDir(), CacheSize: 2<<20 + 1<<19}
	mine := writeFile(t, filepath.Join(o.CacheDir, "partial-notes"), nil)
	use := func(letter string) string {
		img, err := o.Open(t.Context(), megabyte(t, letter))
		require.NoError(t, err)
		require.NoError(t, img.Close())
		return img.Dir
	}
	a, b := use("a"), use("b")
	for i, dir := range []string{a, b} {
		require.NoError(t, os.Chtimes(filepath.Join(dir, "../index"), time.Time{}, time.Unix(int64(1+i), 0)))
	}
	use("a")
	c := open(t, o, megabyte(t, "c")).Dir
	assert.DirExists(t, a)
	assert.NoDirExists(t, b, "the least recently used image goes first")

	require.NoError(t, os.Chtimes(filepath.Join(c, "../index"), time.Time{}, time.Unix(1, 0)))
	open(t, o, megabyte(t, "d"))
	assert.DirExists(t, c, "an image in use stays")
	assert.NoDirExists(t, a)

	_, err := o.Open(t.Context(), megabyte(t, "e"))
	assert.ErrorContains(t, err, "the images in use are larger than the cache's limit of 2 MiB")
	_, err = o.Open(t.Context(), stack(t, []Entry{File("f", strings.Repeat("x", 3<<20))}))
	assert.ErrorContains(t, err, "the image is larger than the cache's limit")
	assert.Len(t, names(t, o.CacheDir), 4, "two images, the lock and the user's file")
	assert.FileExists(t, mine)
}

func TestDamagedEntryIsUnpackedAgain(t *testing.T) {
	for name, damage := range map[string]func(dir string) error{
		"file removed":    func(dir string) error { return os.Remove(dir + "/f") },
		"index removed":   func(dir string) error { return os.Remove(dir + "/../index") },
		"index truncated": func(dir string) error { return os.Truncate(dir+"/../index", 20) },
	} {
		t.Run(name, func(t *testing.T) {
			o, archive := image.Options{CacheDir: t.TempDir()}, Save(t, sample(t, "text"))
			require.NoError(t, damage(open(t, o, archive).Dir))
			abandoned := writeFile(t, o.CacheDir+"/partial-123/1", nil)
			assert.Equal(t, map[string]string{"f": "text"}, describeTree(t, open(t, o, archive).Root))
			assert.NoFileExists(t, abandoned)
		})
	}
}

// The locks belong to open files, so goroutines exclude each other as processes do.
func TestConcurrentOpensUnpackOnce(t *testing.T) {
	o, archive := image.Options{CacheDir: t.TempDir()}, megabyte(t, "a")
	images, errs := make([]*image.Image, 6), make([]error, 6)
	infos := make([]os.FileInfo, 6)
	var group sync.WaitGroup
	for i := range images {
		group.Go(func() {
			if images[i], errs[i] = o.Open(t.Context(), archive); errs[i] == nil {
				infos[i], errs[i] = os.Stat(images[i].RealPath("/f"))
			}
		})
	}
	group.Wait()
	for i, img := range images {
		require.NoError(t, errs[i])
		assert.True(t, os.SameFile(infos[0], infos[i]))
		require.NoError(t, img.Close())
	}
	assert.Len(t, names(t, o.CacheDir), 2)
}

// cancelOncePartial is a context that is canceled as soon as a file has been unpacked.
type cancelOncePartial struct {
	context.Context
	dir      string
	canceled bool
}

func (c *cancelOncePartial) Err() error {
	if files, err := filepath.Glob(c.dir + "/partial-*/1"); c.canceled || err == nil && files != nil {
		c.canceled = true
		return context.Canceled
	}
	return nil
}

func TestCancellationLeavesNothing(t *testing.T) {
	o := image.Options{CacheDir: t.TempDir()}
	_, err := o.Open(&cancelOncePartial{Context: context.Background(), dir: o.CacheDir}, megabyte(t, "a"))
	assert.Equal(t, context.Canceled, err)
	assert.Equal(t, []string{"lock"}, names(t, o.CacheDir))
}

func TestCacheFallsBackToTheTemporaryDirectory(t *testing.T) {
	archive, temporary := Save(t, sample(t, "text")), t.TempDir()
	t.Setenv("HOME", "")
	t.Setenv("XDG_CACHE_HOME", "")
	t.Setenv("TMPDIR", temporary)
	assert.True(t, strings.HasPrefix(open(t, image.Options{}, archive).Dir, temporary))

	_, err := image.Options{CacheDir: archive}.Open(t.Context(), archive)
	assert.ErrorContains(t, err, "set "+image.CacheVariable)
}

// padded returns an image whose compressed layer has zeros after the end of its archive.
func padded(t *testing.T, padding int) string {
	t.Helper()
	layer := append(Tar(t, File("f", "text")), make([]byte, padding)...)
	entries := Saved(t, Image{Layers: [][]byte{layer}})
	entries[0] = File(entries[0].Name, string(gzipped(t, layer)))
	return writeFile(t, t.TempDir()+"/padded.tar", Tar(t, entries...))
}

func TestUnstoredBytesCountTowardTheLimit(t *testing.T) {
	o := image.Options{CacheDir: t.TempDir(), CacheSize: 2 << 20}
	img, err := o.Open(t.Context(), padded(t, 1<<20))
	require.NoError(t, err)
	require.NoError(t, img.Close())
	_, err = o.Open(t.Context(), padded(t, 3<<20))
	assert.ErrorContains(t, err, "after the end of its archive: the image is larger than the cache's limit")
	_, err = o.Open(t.Context(), stack(t, []Entry{File(".wh.f", strings.Repeat("x", 3<<20))}))
	assert.ErrorContains(t, err, "the image is larger than the cache's limit")
}
