package container

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// This file reads and writes outputs on the host, which alone knows whether a file exists.

// maxCopied bounds the files of an existing output directory that the command can read back, as it does a corpus.
// Larger ones appear empty.
const maxCopied = 4 << 20

// output returns the host's name for one of the job's outputs, or for a report in the temporary directory.
func (h *host) output(inside string) (string, error) {
	for _, name := range h.job.Outputs {
		if h.paths.absolute(name) == inside {
			return name, nil
		}
	}
	base := path.Base(inside)
	if inside == path.Join(h.paths.absolute(os.TempDir()), base) && path.Ext(base) == ".html" && filepath.IsLocal(base) {
		return filepath.Join(os.TempDir(), base), nil
	}
	return "", fmt.Errorf("%s is not an output of this command", inside)
}

// isStream reports whether an output is a device or a pipe. /dev/stdout is one even if it leads to a file.
func isStream(name string) bool {
	dir := filepath.Dir(name)
	return exists(name) && (!mountable(name) || dir == "/dev" || dir == "/dev/fd")
}

// Load returns an existing output file, or an existing directory followed by its top level.
func (h *host) Load(inside string, files *[]File) error {
	output, err := h.output(inside)
	if err != nil || !mountable(output) || isStream(output) {
		return err
	}
	top, err := loadFile(output, ".")
	if err != nil {
		return err
	}
	*files = []File{top}
	if !top.IsDir {
		h.filesMu.Lock()
		defer h.filesMu.Unlock()
		h.claimed[inside] = true
		return nil
	}
	entries, err := os.ReadDir(output)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := output + string(filepath.Separator) + e.Name() // Join would remove "link/.."
		if !mountable(name) {
			continue
		}
		file, err := loadFile(name, e.Name())
		if err != nil {
			return err
		}
		*files = append(*files, file)
	}
	return nil
}

func loadFile(from, name string) (File, error) {
	info, err := os.Stat(from)
	if err != nil {
		return File{}, err
	}
	file := File{Name: name, IsDir: info.IsDir(), Omitted: name != "." && info.Size() > maxCopied}
	if !file.IsDir && !file.Omitted {
		file.Data, err = os.ReadFile(from)
	}
	return file, err
}

// Store applies a change to an output.
func (h *host) Store(c Change, _ *None) error {
	output, err := h.output(c.Output)
	if err != nil {
		return err
	}
	h.filesMu.Lock()
	defer h.filesMu.Unlock()
	switch {
	case c.Name != ".":
		if err := h.storeBelow(output, c); err != nil {
			return fmt.Errorf("%s in %s: %w", c.Name, output, err)
		}
		return nil
	case c.Remove:
		delete(h.claimed, c.Output)
		return os.Remove(output)
	case c.Mode.IsDir():
		return os.MkdirAll(output, 0o777)
	case h.claimed[c.Output] || isStream(output) || !slices.Contains(h.job.Outputs, output): // or a temporary report
		return c.write(os.OpenFile, output)
	}
	return h.create(output, c)
}

// create writes a file that the command believes to be new, so it must not replace one.
func (h *host) create(output string, c Change) error {
	names := h.paths.aliases(output) // O_EXCL would refuse a link to a missing file
	file, err := os.OpenFile(names[len(names)-1], os.O_WRONLY|os.O_CREATE|os.O_EXCL, c.Mode.Perm())
	if errors.Is(err, fs.ErrExist) {
		h.interrupt() // a campaign would otherwise run for hours, and lose its results
		return fmt.Errorf("another process has created %s since this command started; name another file", output)
	}
	if err != nil {
		return err
	}
	h.claimed[c.Output] = true
	_, err = file.Write(c.Data)
	return errors.Join(err, file.Close())
}

// storeBelow applies a change to an entry of an output directory.
func (h *host) storeBelow(output string, c Change) (err error) {
	if h.paths.windows && strings.ContainsAny(c.Name, `:\`) { // these would name a stream or a subdirectory
		return errors.New("the name is not valid on Windows; run raftsim on Linux to get this file")
	}
	root, err := os.OpenRoot(output)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	if h.written[c.Output] == nil {
		h.written[c.Output] = map[string]bool{}
	}
	written := h.written[c.Output]
	if c.Remove {
		delete(written, c.Name)
		return root.RemoveAll(c.Name)
	}
	if other, found := otherName(root, c.Name, written); found {
		return fmt.Errorf("this file system takes it for %s; use a case-sensitive one", other)
	}
	switch c.Mode.Type() {
	case fs.ModeDir:
		err = root.MkdirAll(c.Name, 0o777)
	case fs.ModeSymlink:
		err = root.Symlink(string(c.Data), c.Name)
	default:
		err = c.write(root.OpenFile, c.Name)
	}
	if err == nil {
		written[c.Name] = true
	}
	return err
}

// otherName finds an earlier name for the file that a new name selects, as where the file system ignores case.
func otherName(root *os.Root, name string, written map[string]bool) (other string, found bool) {
	info, err := root.Lstat(name)
	if err != nil || written[name] {
		return "", false
	}
	for _, other := range slices.Sorted(maps.Keys(written)) {
		if path.Dir(other) != path.Dir(name) {
			continue
		}
		if otherInfo, err := root.Lstat(other); err == nil && os.SameFile(info, otherInfo) {
			return other, true
		}
	}
	return "", false
}

// write changes a file in place, because it may be a link or a device.
func (c Change) write(open func(string, int, fs.FileMode) (*os.File, error), name string) error {
	flags := os.O_WRONLY | os.O_CREATE | os.O_TRUNC
	if c.Append {
		flags = os.O_WRONLY | os.O_APPEND
	}
	file, err := open(name, flags, c.Mode.Perm())
	if err != nil {
		return err
	}
	_, err = file.Write(c.Data)
	return errors.Join(err, file.Close())
}
