// Package dirwalk lists the files under a directory that a user has named. All commands share it, so that they see the
// same files.
package dirwalk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// File is anything under a directory that is not a readable directory itself.
type File struct {
	Path string
	// Info describes the file, or the target of a link. It is nil for a broken link.
	Info fs.FileInfo
	// Hidden is the outermost part of Path below the root whose name starts with a dot, or "".
	Hidden string
}

// IsRegular reports whether the file is a regular file, or a link to one.
func (f File) IsRegular() bool { return f.Info != nil && f.Info.Mode().IsRegular() }

// Files returns the files at any depth, in the order of their paths. It follows symbolic links, and enters each
// directory once, so a loop ends. Of several paths to a directory it prefers a visible one, and then one without a
// link. An unreadable directory is an error, unless it is hidden or lost+found; those are returned as files.
func Files(root string) ([]File, error) {
	info, err := os.Stat(root)
	if err != nil {
		return nil, err
	}
	w := walker{entered: map[string]bool{}, linked: []File{{Path: root, Info: info}}}
	for len(w.linked)+len(w.hidden) > 0 {
		queue := &w.linked
		if len(w.linked) == 0 {
			queue = &w.hidden
		}
		dir := (*queue)[0]
		*queue = (*queue)[1:]
		if err := w.enter(dir); err != nil {
			return nil, err
		}
	}
	key := func(f File) string { return strings.ReplaceAll(f.Path, string(filepath.Separator), "\x00") }
	slices.SortFunc(w.files, func(a, b File) int { return strings.Compare(key(a), key(b)) })
	return w.files, nil
}

type walker struct {
	files []File
	// entered holds the resolved paths of directories.
	entered map[string]bool
	// linked and hidden are the directories that wait, because a preferred path may lead to them too.
	linked, hidden []File
}

func (w *walker) enter(dir File) error {
	resolved := Resolve(dir.Path)
	if w.entered[resolved] {
		return nil
	}
	w.entered[resolved] = true
	entries, err := os.ReadDir(dir.Path)
	if errors.Is(err, fs.ErrPermission) && (dir.Hidden != "" || filepath.Base(dir.Path) == "lost+found") {
		w.files = append(w.files, dir)
		return nil
	}
	if err != nil {
		return err
	}
	for _, entry := range entries {
		f := File{Path: filepath.Join(dir.Path, entry.Name()), Hidden: dir.Hidden}
		if f.Hidden == "" && strings.HasPrefix(entry.Name(), ".") {
			f.Hidden = f.Path
		}
		if info, err := os.Stat(f.Path); err == nil {
			f.Info = info
		}
		switch {
		case f.Info == nil || !f.Info.IsDir():
			w.files = append(w.files, f)
		case f.Hidden != "":
			w.hidden = append(w.hidden, f)
		case !entry.IsDir():
			w.linked = append(w.linked, f)
		default:
			if err := w.enter(f); err != nil {
				return err
			}
		}
	}
	return nil
}

// Resolve returns the absolute path without symbolic links at which a file is, or would be created.
func Resolve(path string) string {
	links := 40 // as on Linux; it ends a loop
	return resolve(path, &links)
}

func resolve(path string, links *int) string {
	if !filepath.IsAbs(path) {
		if cwd, err := os.Getwd(); err == nil {
			path = cwd + string(filepath.Separator) + path // Join would remove "link/.."
		}
	}
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	dir, name := filepath.Split(strings.TrimRight(path, string(filepath.Separator)))
	if dir == "" || name == "" {
		return filepath.Clean(path)
	}
	dir = resolve(dir, links)
	path = filepath.Join(dir, name)
	target, err := os.Readlink(path)
	if err != nil || *links == 0 {
		return path
	}
	*links--
	if !filepath.IsAbs(target) {
		target = dir + string(filepath.Separator) + target
	}
	return resolve(target, links)
}
