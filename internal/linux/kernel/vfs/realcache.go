package vfs

import (
	"io/fs"
	"os"
	"slices"
)

// RealCache remembers the metadata of real files, which every boot of a simulation examines again. Real files must not
// change during a run. A nil cache remembers nothing.
type RealCache struct {
	// infos holds nil for a path that cannot be examined.
	infos    map[string]fs.FileInfo
	listings map[string][]string
}

// maxCachedPaths bounds the memory that lookups of ever new names can take.
const maxCachedPaths = 1 << 17

// NewRealCache returns an empty cache.
func NewRealCache() *RealCache {
	return &RealCache{infos: map[string]fs.FileInfo{}, listings: map[string][]string{}}
}

// lstat returns nil if the path cannot be examined.
func (c *RealCache) lstat(path string) fs.FileInfo {
	if c != nil {
		if info, known := c.infos[path]; known {
			return info
		}
	}
	info, err := os.Lstat(path)
	if err != nil {
		info = nil
	}
	if c != nil && len(c.infos) < maxCachedPaths {
		c.infos[path] = info
	}
	return info
}

// names returns the sorted entries of a directory.
func (c *RealCache) names(dir string) (names []string, _ error) {
	if c != nil {
		if names, known := c.listings[dir]; known {
			return slices.Clone(names), nil
		}
	}
	list, err := os.ReadDir(dir)
	for _, e := range list {
		names = append(names, e.Name())
	}
	if c != nil && err == nil {
		c.listings[dir] = slices.Clone(names)
	}
	return names, err
}
