package main

import (
	"archive/tar"
	"archive/zip"
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var packed = []file{{"raftsim/raftsim", 0o755, []byte("a program")}, {"raftsim/docs/install.md", 0o644, []byte("a page")}}

func TestZipped(t *testing.T) {
	path := filepath.Join(t.TempDir(), "raftsim.zip")
	require.NoError(t, zipped(path, time.Unix(1e9, 0), packed))
	z, err := zip.OpenReader(path)
	require.NoError(t, err)
	defer z.Close()
	require.Len(t, z.File, len(packed))
	for i, f := range z.File {
		text, err := fs.ReadFile(z, f.Name)
		require.NoError(t, err)
		require.Equal(t, packed[i], file{f.Name, f.Mode(), text})
	}
}

func TestOtherSystemsGetTheLinuxBuilds(t *testing.T) {
	build := func(command, goos, goarch string) (string, error) {
		path := filepath.Join(t.TempDir(), command)
		return path, os.WriteFile(path, []byte(goos+"/"+goarch), 0o600)
	}
	programs, err := programsOf("darwin", "arm64", build)
	require.NoError(t, err)
	require.Contains(t, programs, file{"raftsim", 0o755, []byte("darwin/arm64")})
	require.Contains(t, programs, file{"linux-arm64/raftsim", 0o755, []byte("linux/arm64")})
	programs, err = programsOf("linux", "amd64", build)
	require.NoError(t, err)
	require.Len(t, programs, len(commands))
}

func TestTarball(t *testing.T) {
	path := filepath.Join(t.TempDir(), "raftsim.tar.gz")
	require.NoError(t, tarball(path, time.Unix(1e9, 0), packed))
	f, err := os.Open(path)
	require.NoError(t, err)
	defer f.Close()
	unzipped, err := gzip.NewReader(f)
	require.NoError(t, err)
	r := tar.NewReader(unzipped)
	for _, want := range packed {
		h, err := r.Next()
		require.NoError(t, err)
		text, err := io.ReadAll(r)
		require.NoError(t, err)
		require.Equal(t, want, file{h.Name, h.FileInfo().Mode(), text})
	}
	_, err = r.Next()
	require.ErrorIs(t, err, io.EOF)
}
