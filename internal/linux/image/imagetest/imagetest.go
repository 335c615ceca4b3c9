// Package imagetest builds container images for tests, without Docker.
package imagetest

import (
	"archive/tar"
	"bytes"
	"cmp"
	"crypto/sha256"
	"debug/elf"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/v1"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/image"
)

// Entry is a file of a layer or archive.
type Entry struct {
	tar.Header
	Data string
}

// File returns a regular file. It is executable if it is a script or an ELF file.
func File(name, data string) Entry {
	mode := int64(0o644)
	if strings.HasPrefix(data, "#!") || strings.HasPrefix(data, "\x7fELF") {
		mode = 0o755
	}
	return Entry{tar.Header{Typeflag: tar.TypeReg, Name: name, Mode: mode, Size: int64(len(data))}, data}
}

// Dir returns a directory.
func Dir(name string) Entry {
	return Entry{Header: tar.Header{Typeflag: tar.TypeDir, Name: name, Mode: 0o755}}
}

// Symlink returns a symbolic link.
func Symlink(name, target string) Entry {
	return Entry{Header: tar.Header{Typeflag: tar.TypeSymlink, Name: name, Linkname: target, Mode: 0o777}}
}

// HardLink returns another name of a file.
func HardLink(name, target string) Entry {
	return Entry{Header: tar.Header{Typeflag: tar.TypeLink, Name: name, Linkname: target}}
}

// Copy returns a regular file with the contents of a real one.
func Copy(tb testing.TB, name, real string) Entry {
	tb.Helper()
	data, err := os.ReadFile(real)
	require.NoError(tb, err)
	return File(name, string(data))
}

var library = regexp.MustCompile(`(/\S+) \(0x`)

// Programs returns programs of this machine in /bin, with the libraries and the loader that they need.
func Programs(tb testing.TB, names ...string) (entries []Entry) {
	tb.Helper()
	var files []string
	for _, name := range names {
		real, err := exec.LookPath(name)
		require.NoError(tb, err)
		entries, files = append(entries, Copy(tb, "bin/"+filepath.Base(name), real)), append(files, real)
	}
	return append(entries, Libraries(tb, files...)...)
}

// Libraries returns the dynamic loader and the shared libraries that some programs of this machine need.
func Libraries(tb testing.TB, programs ...string) (entries []Entry) {
	tb.Helper()
	seen := map[string]bool{}
	for _, program := range programs {
		listing, err := exec.Command("ldd", program).Output()
		if err != nil { // a static program
			continue
		}
		for _, m := range library.FindAllStringSubmatch(string(listing), -1) {
			if !seen[m[1]] {
				seen[m[1]], entries = true, append(entries, Copy(tb, m[1], m[1]))
			}
		}
	}
	return entries
}

// Tar returns an archive.
func Tar(tb testing.TB, entries ...Entry) []byte {
	tb.Helper()
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	for _, e := range entries {
		require.NoError(tb, w.WriteHeader(&e.Header))
		_, err := w.Write([]byte(e.Data))
		require.NoError(tb, err)
	}
	require.NoError(tb, w.Close())
	return out.Bytes()
}

// Image describes an image.
type Image struct {
	Tags []string
	// Architecture is that of this machine by default.
	Architecture string
	Config       image.Config
	// Layers holds uncompressed archives, the lowest first.
	Layers [][]byte
}

// JSON encodes a value.
func JSON(tb testing.TB, v any) string {
	tb.Helper()
	data, err := json.Marshal(v)
	require.NoError(tb, err)
	return string(data)
}

// Hash returns the digest of data.
func Hash[T string | []byte](data T) v1.Hash {
	return v1.Hash{Algorithm: "sha256", Hex: fmt.Sprintf("%x", sha256.Sum256([]byte(data)))}
}

// ConfigFile returns the image's configuration.
func (img Image) ConfigFile(tb testing.TB) string {
	tb.Helper()
	config := v1.ConfigFile{OS: "linux", Config: img.Config, RootFS: v1.RootFS{Type: "layers"}}
	config.Architecture = cmp.Or(img.Architecture, abi.Native().Name)
	for _, layer := range img.Layers {
		config.RootFS.DiffIDs = append(config.RootFS.DiffIDs, Hash(layer))
	}
	return JSON(tb, config)
}

// Saved returns the entries of the archive that docker save writes.
func Saved(tb testing.TB, images ...Image) (entries []Entry) {
	tb.Helper()
	var manifest []map[string]any
	for _, img := range images {
		config, layers := img.ConfigFile(tb), []string{}
		for _, layer := range img.Layers {
			layers = append(layers, Hash(layer).Hex+"/layer.tar")
			entries = append(entries, File(layers[len(layers)-1], string(layer)))
		}
		name := Hash(config).Hex + ".json"
		entries = append(entries, File(name, config))
		manifest = append(manifest, map[string]any{"Config": name, "RepoTags": img.Tags, "Layers": layers})
	}
	return append(entries, File("manifest.json", JSON(tb, manifest)))
}

// Save writes an archive in a temporary directory, and returns its path.
func Save(tb testing.TB, images ...Image) string {
	tb.Helper()
	name := filepath.Join(tb.TempDir(), "images.tar")
	require.NoError(tb, os.WriteFile(name, Tar(tb, Saved(tb, images...)...), 0o644))
	return name
}

// Open unpacks an image of one layer into a temporary cache.
func Open(tb testing.TB, entries ...Entry) *image.Image {
	tb.Helper()
	archive := Save(tb, Image{Layers: [][]byte{Tar(tb, entries...)}})
	img, err := image.Options{CacheDir: tb.TempDir()}.Open(tb.Context(), archive)
	require.NoError(tb, err)
	tb.Cleanup(func() { require.NoError(tb, img.Close()) })
	return img
}

// Executable returns a real program under a name, with its libraries if it is linked dynamically. A Go program then
// needs no build with CGO_ENABLED=0, which would compile net and its importers again.
func Executable(tb testing.TB, name, real string) []Entry {
	tb.Helper()
	file, err := elf.Open(real)
	require.NoError(tb, err)
	require.NoError(tb, file.Close())
	entries := []Entry{Copy(tb, name, real)}
	if file.Section(".interp") != nil {
		entries = append(entries, Libraries(tb, real)...)
	}
	return entries
}
