//go:build unix

package image_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/image"
	. "raftsim/internal/linux/image/imagetest" //nolint:staticcheck // the tests consist of its entries
)

func sample(tb testing.TB, text string, tags ...string) Image {
	tb.Helper()
	return Image{Tags: tags, Config: image.Config{Cmd: []string{text}}, Layers: [][]byte{Tar(tb, File("f", text))}}
}

func writeFile(t *testing.T, name string, data []byte) string {
	t.Helper()
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o755))
	require.NoError(t, os.WriteFile(name, data, 0o755))
	return name
}

func extract(t *testing.T, dir string, entries []Entry) string {
	t.Helper()
	for _, e := range entries {
		writeFile(t, filepath.Join(dir, e.Name), []byte(e.Data))
	}
	return dir
}

// ociLayout returns the files of an OCI layout with one name for several variants, and the digest of their index. It
// also lists an attestation and a variant whose files are missing, as docker save does.
func ociLayout(t *testing.T, name string, compress func([]byte) []byte, variants ...Image) ([]Entry, string) {
	t.Helper()
	var entries []Entry
	type object = map[string]any
	blob := func(kind, data string) object {
		entries = append(entries, File("blobs/sha256/"+Hash(data).Hex, data))
		return object{"mediaType": "application/vnd.oci.image." + kind, "digest": Hash(data), "size": len(data)}
	}
	manifest := func(config string, layers []object) object {
		return blob("manifest.v1+json", JSON(t, object{"config": blob("config.v1+json", config), "layers": layers}))
	}
	attestation := manifest(`{"os": "unknown", "architecture": "unknown"}`, nil)
	attestation["platform"] = object{"os": "unknown", "architecture": "unknown"}
	manifests := []object{attestation, {"mediaType": attestation["mediaType"], "digest": Hash("missing")}}
	for _, img := range variants {
		manifests = append(manifests,
			manifest(img.ConfigFile(t), []object{blob("layer.v1.tar+gzip", string(compress(img.Layers[0])))}))
	}
	index := blob("index.v1+json", JSON(t, object{"manifests": manifests}))
	index["annotations"] = object{"org.opencontainers.image.ref.name": name}
	return append(entries, File("index.json", JSON(t, object{"manifests": []object{index}}))), fmt.Sprint(index["digest"])
}

func TestSourcesAgree(t *testing.T) {
	dir, wanted, foreign := t.TempDir(), sample(t, "wanted", "store:1"), sample(t, "foreign")
	foreign.Architecture = "riscv64"
	digest := Hash(wanted.ConfigFile(t))
	saved := Saved(t, sample(t, "other", "store:latest", "other:1"), wanted)
	gz := func(data []byte) []byte { return gzipped(t, data) }
	encoder, err := zstd.NewWriter(nil)
	require.NoError(t, err)
	oci, index := ociLayout(t, "docker.io/library/store:1", gz, foreign, wanted)
	tagOnly, _ := ociLayout(t, "1", func(data []byte) []byte { return encoder.EncodeAll(data, nil) }, wanted)
	archive := writeFile(t, dir+"/all/a.tar", Tar(t, saved...))
	linked := Saved(t, wanted)
	linked = append(linked, Symlink(linked[0].Name, "../first/layer.tar"))
	linked[0].Name = "first/layer.tar"
	for name, c := range map[string]struct{ source, ref string }{
		"archive":            {archive, "store:1"},
		"full name":          {archive, "docker.io/library/store:1"},
		"short ID":           {archive, digest.Hex[:12]},
		"ID":                 {archive, digest.String()},
		"gzip":               {writeFile(t, dir+"/b.tgz", gz(Tar(t, saved...))), "store:1"},
		"repeated layer":     {writeFile(t, dir+"/c.tar", Tar(t, linked...)), "store:1"},
		"extracted":          {extract(t, dir+"/extracted", saved), "store:1"},
		"archives":           {dir + "/all", "store:1"},
		"OCI directory":      {extract(t, dir+"/oci", oci), "store:1"},
		"OCI archive":        {writeFile(t, dir+"/oci.tar", Tar(t, oci...)), "store:1"},
		"manifest digest":    {dir + "/oci", "store@" + index},
		"OCI tag, with zstd": {extract(t, dir+"/store", tagOnly), "store:1"},
		"path":               {"", dir + "/oci"},
		"Podman":             {Save(t, sample(t, "wanted", "localhost/store:1")), "store:1"},
	} {
		t.Run(name, func(t *testing.T) {
			o := image.Options{CacheDir: t.TempDir(), Sources: []string{Save(t, sample(t, "unrelated")), c.source}}
			for range 2 { // the second time from the cache
				img := open(t, o, c.ref)
				assert.Equal(t, digest.String(), img.Digest)
				assert.Equal(t, []string{"wanted"}, img.Config.Cmd)
				assert.Equal(t, map[string]string{"f": "wanted"}, describeTree(t, img.Root))
			}
		})
	}
	_, err = image.Options{CacheDir: t.TempDir(), Sources: []string{dir + "/store"}}.Open(t.Context(), "client:1")
	assert.ErrorIs(t, err, image.ErrNotFound, "a bare tag does not match every repository")
}

func TestReplacedArchiveIsReadAgain(t *testing.T) {
	name := filepath.Join(t.TempDir(), "images.tar.gz")
	o := image.Options{CacheDir: t.TempDir(), Sources: []string{name}}
	for _, text := range []string{"old", "new"} {
		writeFile(t, name, gzipped(t, Tar(t, Saved(t, sample(t, text, "store:latest"))...)))
		assert.Equal(t, map[string]string{"f": text}, describeTree(t, open(t, o, "store").Root))
	}
}

func TestBadSources(t *testing.T) {
	dir, good := t.TempDir(), sample(t, "good", "store:1")
	foreign := good
	foreign.Architecture = "riscv64"
	damaged := Saved(t, good)
	damaged[0].Data = strings.Replace(damaged[0].Data, "good", "evil", 1)
	whole := Tar(t, Saved(t, good)...)
	outside := []Entry{File("manifest.json", `[{"Config": "../config"}]`)}
	for name, c := range map[string]struct {
		source, ref, message string
		is                   error
	}{
		"missing image": {Save(t, good), "store", "it has store:1", image.ErrNotFound},
		"architecture":  {Save(t, foreign), "store:1", "it is for linux/riscv64", image.ErrPlatform},
		"missing file":  {dir + "/none.tar", "store:1", "docker save -o", nil},
		"invalid name":  {Save(t, good), "Store", "lower case", nil},
		"flag":          {Save(t, good), "--help", "lower case", nil},
		"ambiguous":     {"", Save(t, good, sample(t, "b", "b:1")), "it has b:1, store:1", nil},
		"damaged layer": {writeFile(t, dir+"/a.tar", Tar(t, damaged...)), "store:1", "damaged", nil},
		"truncated":     {writeFile(t, dir+"/b.tar", whole[:1000]), "store:1", "not a complete tar archive", nil},
		"short gzip":    {writeFile(t, dir+"/c.tgz", gzipped(t, whole)[:100]), "store:1", "unexpected EOF", nil},
		"export":        {writeFile(t, dir+"/d.tar", good.Layers[0]), "store:1", "not docker export", nil},
		"outside":       {extract(t, dir+"/e", outside), "store:1", "outside the directory", nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := image.Options{CacheDir: t.TempDir(), Sources: []string{c.source}}
			_, err := o.Open(t.Context(), c.ref)
			assert.ErrorContains(t, err, c.message)
			if c.is != nil {
				assert.ErrorIs(t, err, c.is)
			}
			assert.Subset(t, []string{"lock"}, names(t, o.CacheDir))
		})
	}
}

// fakeDocker puts a docker command on PATH that knows one image. It returns the file that lists its subcommands.
func fakeDocker(t *testing.T, inspection, save string) (log string) {
	t.Helper()
	dir := t.TempDir()
	writeFile(t, dir+"/inspection", []byte(inspection))
	writeFile(t, dir+"/docker", fmt.Appendf(nil, `#!/bin/sh
echo $2 >> %[1]s/log
case "$*" in
"image inspect store") cat %[1]s/inspection ;;
"image save "*) %s ;;
version) [ -s %[1]s/inspection ] || { echo Cannot connect >&2; exit 1; } ;;
*) exit 1 ;;
esac`, dir, save))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return dir + "/log"
}

func inspection(t *testing.T, img Image, id, store string) string {
	t.Helper()
	const format = `[{"Id": %q, "Os": "linux", "Architecture": "` + runtime.GOARCH + `", ` +
		`"Config": %s, "RootFS": {"Layers": [%q]}, %s}]`
	return fmt.Sprintf(format, id, JSON(t, img.Config), Hash(img.Layers[0]), store)
}

func TestDaemon(t *testing.T) {
	wanted := sample(t, "wanted")
	digest := Hash(wanted.ConfigFile(t)).String()
	for name, text := range map[string]string{
		"classic store":    inspection(t, wanted, digest, `"GraphDriver": {"Data": {"UpperDir": "/x"}}`),
		"containerd store": inspection(t, wanted, Hash("manifest").String(), `"Descriptor": {}`),
	} {
		t.Run(name, func(t *testing.T) {
			log, o := fakeDocker(t, text, "cat "+Save(t, wanted)), image.Options{CacheDir: t.TempDir()}
			for range 2 {
				img := open(t, o, "store")
				assert.Equal(t, digest, img.Digest)
				assert.Equal(t, []string{"wanted"}, img.Config.Cmd)
				assert.Equal(t, map[string]string{"f": "wanted"}, describeTree(t, img.Root))
			}
			calls, err := os.ReadFile(log)
			require.NoError(t, err)
			assert.Equal(t, "inspect\nsave\ninspect\n", string(calls))

			_, err = o.Open(t.Context(), "other")
			assert.ErrorIs(t, err, image.ErrNotFound)
			assert.ErrorContains(t, err, "docker pull other")
		})
	}
}

func TestNoDaemon(t *testing.T) {
	o := image.Options{CacheDir: t.TempDir()}
	fakeDocker(t, "", "")
	_, err := o.Open(t.Context(), "other")
	assert.ErrorIs(t, err, image.ErrNoDaemon)
	assert.ErrorContains(t, err, "Cannot connect")

	t.Setenv("PATH", t.TempDir())
	_, err = o.Open(t.Context(), "other")
	assert.ErrorIs(t, err, image.ErrNoDaemon)
	assert.ErrorContains(t, err, "no docker command")
}

func TestEnvironment(t *testing.T) {
	t.Setenv(image.SourcesVariable, "a::b")
	t.Setenv(image.CacheVariable, "dir")
	for text, size := range map[string]int64{"": 0, "7": 7, "500m": 500 << 20, "20 GiB": 20 << 30, "1TB": 1 << 40} {
		t.Setenv(image.CacheSizeVariable, text)
		o, err := image.FromEnvironment(image.WithSources(context.Background(), nil))
		require.NoError(t, err)
		assert.Equal(t, image.Options{Sources: []string{"a", "b"}, CacheDir: "dir", CacheSize: size}, o)
	}
	o, err := image.FromEnvironment(image.WithSources(context.Background(), []string{"c"}))
	require.NoError(t, err)
	assert.Equal(t, []string{"c"}, o.Sources)
	for _, text := range []string{"0", "-1", "1.5G", "big", "99999999999T"} {
		t.Setenv(image.CacheSizeVariable, text)
		_, err := image.Open(t.Context(), "store")
		assert.ErrorContains(t, err, "expected a size", text)
	}
}

// FuzzManifests checks that no description of an archive causes a panic.
func FuzzManifests(f *testing.F) {
	img := sample(f, "x", "store:1")
	saved, blob := Saved(f, img), Hash("blob")
	const kind = `"mediaType": "application/vnd.oci.image.`
	f.Add(saved[2].Data, "{}", "{}")
	f.Add("[]", fmt.Sprintf(`{"manifests": [{%sindex.v1+json", "digest": %q}]}`, kind, blob),
		fmt.Sprintf(`{"manifests": [{%sindex.v1+json", "digest": %q}]}`, kind, blob))
	f.Add("[null]", fmt.Sprintf(`{"manifests": [{%smanifest.v1+json", "digest": %q}]}`, kind, blob),
		fmt.Sprintf(`{"config": {%sconfig.v1+json", "digest": %q}, "layers": [{}]}`, kind, blob))
	f.Fuzz(func(t *testing.T, manifest, index, contents string) {
		archive := writeFile(t, t.TempDir()+"/a.tar", Tar(t, saved[0], saved[1],
			File("manifest.json", manifest), File("index.json", index), File("blobs/sha256/"+blob.Hex, contents)))
		o := image.Options{CacheDir: t.TempDir(), Sources: []string{archive}}
		for _, ref := range []string{archive, "store:1"} {
			if img, err := o.Open(t.Context(), ref); err == nil {
				require.NoError(t, img.Close())
			}
		}
	})
}
