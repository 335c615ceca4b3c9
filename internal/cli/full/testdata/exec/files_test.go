// Package exec has tests that must pass under raftsim exec as they do natively.
package exec

import (
	"io"
	"log"
	"os"
	"path/filepath"
	"testing"
	"time"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestLog(*testing.T) { log.Print("to stderr") }

func TestStdin(t *testing.T) {
	_, err := io.ReadAll(os.Stdin)
	check(t, err)
}

func TestWriteThroughHardLink(t *testing.T) {
	path := filepath.Join(t.TempDir(), "f")
	check(t, os.WriteFile(path, []byte("a"), 0o666))
	before, err := os.Stat(path)
	check(t, err)
	time.Sleep(50 * time.Millisecond)
	check(t, os.Link(path, path+"2"))
	check(t, os.WriteFile(path+"2", []byte("bb"), 0o666))
	check(t, os.Remove(path+"2"))
	after, err := os.Stat(path)
	check(t, err)
	if after.Size() != 2 || !after.ModTime().After(before.ModTime()) {
		t.Fatal(after.Size(), before.ModTime(), after.ModTime())
	}
}

func TestArtifact(t *testing.T) {
	check(t, os.WriteFile(filepath.Join(t.ArtifactDir(), "empty"), nil, 0o666))
}
