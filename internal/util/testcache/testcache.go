// Package testcache makes the inputs of a test's subprocesses visible to the cache of go test.
package testcache

import (
	"errors"
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
)

// packageDir is the working directory before any test changes it.
var packageDir, errNoDir = os.Getwd()

// DependOnModule makes a cached result of the calling test expire when any file in its module changes. Call it before
// running the go command: the cache records only the files that the test's own process opens.
func DependOnModule() error { return listModule() }

// listModule opens every directory. The cache then records the size and modification time of each entry.
var listModule = sync.OnceValue(func() error {
	if errNoDir != nil {
		return errNoDir
	}
	root := packageDir
	for !exists(filepath.Join(root, "go.mod")) {
		if root == filepath.Dir(root) {
			return nil // the go command did not start this binary, so nothing is cached
		}
		root = filepath.Dir(root)
	}
	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist): // a temporary directory of another test
			return nil
		case err == nil && entry.IsDir() && path != root && strings.HasPrefix(entry.Name(), "."):
			return fs.SkipDir
		}
		return err
	})
})

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// Disable keeps go test from storing the result of this test binary, for a subject whose files its cache cannot see.
// The go command stores no result without the log of the test's inputs. Outside a running test, it does nothing.
func Disable() {
	if log := flag.Lookup("test.testlogfile"); log != nil && log.Value.String() != "" {
		_ = os.Remove(log.Value.String()) // an earlier call may have removed it
	}
}
