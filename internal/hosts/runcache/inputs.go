package runcache

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"
)

// timestampGrain is the resolution of the coarsest file systems. A file that was changed more recently than this can
// change again without getting a new timestamp.
const timestampGrain = 2 * time.Second

// input is a real path, or the list of names in it.
type input struct {
	Path   string
	Listed bool
}

// state describes an input. Hash covers the contents of a file whose metadata cannot be trusted yet.
type state struct {
	Metadata string
	Hash     string
}

func (in input) observe() state {
	metadata, recent := in.describe()
	if recent {
		return state{metadata, hashFile(in.Path)}
	}
	return state{Metadata: metadata}
}

func unchanged(inputs map[input]state) bool {
	// determinism: any changed input gives the same answer
	for in, was := range inputs {
		if metadata, _ := in.describe(); metadata != was.Metadata || was.Hash != "" && was.Hash != hashFile(in.Path) {
			return false
		}
	}
	return true
}

// describe returns the metadata of an input, and reports whether it is a file that has just been changed. Errors are
// part of the description, because guests see them too.
func (in input) describe() (metadata string, recent bool) {
	if in.Listed {
		return describeListing(in.Path), false
	}
	info, err := os.Lstat(in.Path)
	if err == nil && info.Mode().Type() == fs.ModeSymlink { // a mount follows its link
		target, problem := os.Readlink(in.Path)
		metadata = fmt.Sprintf("link to %q %v: ", target, problem)
		info, err = os.Stat(in.Path)
	}
	switch {
	case err != nil:
		return metadata + err.Error(), false
	case !info.Mode().IsRegular():
		return metadata + info.Mode().String(), false
	}
	version, changed := describeFile(info)
	return metadata + version, time.Since(changed) < timestampGrain
}

func describeListing(dir string) string {
	entries, err := os.ReadDir(dir)
	var names []byte
	for _, e := range entries {
		names = append(append(names, e.Name()...), 0)
	}
	return fmt.Sprintf("%x %v", sha256.Sum256(names), err)
}

func hashFile(path string) string {
	file, err := os.Open(path)
	if err != nil {
		return err.Error()
	}
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return fmt.Sprintf("%x %v", hash.Sum(nil), errors.Join(err, file.Close()))
}
