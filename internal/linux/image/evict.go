package image

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"raftsim/internal/util/filelock"
)

// listedLifetime is how long the list of an archive's images is kept.
const listedLifetime = 30 * 24 * time.Hour

// ownName matches only names that the cache creates, in case its directory also holds the user's files.
var ownName = regexp.MustCompile(`^((unpacked|listed)-[0-9a-f]{64}|partial-\d+)$`)

// list returns the paths of the cache's entries of one kind.
func (c *cache) list(prefix string) (paths []string, _ error) {
	entries, err := os.ReadDir(c.dir)
	for _, e := range entries {
		if strings.HasPrefix(e.Name(), prefix) && ownName.MatchString(e.Name()) {
			paths = append(paths, filepath.Join(c.dir, e.Name()))
		}
	}
	return paths, err
}

// removeLeftovers deletes old lists, and the partial images of killed processes. The caller holds the lock.
func (c *cache) removeLeftovers() error {
	stale, partialErr := c.list(partialPrefix)
	listed, listedErr := c.list(listedPrefix)
	for _, name := range listed {
		if info, err := os.Stat(name); err == nil && time.Since(info.ModTime()) > listedLifetime {
			stale = append(stale, name)
		}
	}
	err := errors.Join(partialErr, listedErr)
	for _, name := range stale {
		err = errors.Join(err, os.RemoveAll(name))
	}
	return err
}

// remove deletes an entry if it exists. The caller holds the lock.
func (c *cache) remove(entry string) error {
	doomed := filepath.Join(c.dir, partialPrefix+"0")
	if err := os.Rename(entry, doomed); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.RemoveAll(doomed)
}

// space accounts for the cache's size while an image is added.
type space struct {
	cache *cache
	// others is the size of the other entries, and added the size of the new one so far.
	others, added int64
	// evictable holds the entries that have not been tried, the least recently used first.
	evictable []usage
}

type usage struct {
	entry string
	size  int64
	used  time.Time
}

func (c *cache) survey() (*space, error) {
	entries, err := c.list(unpackedPrefix)
	if err != nil {
		return nil, err
	}
	s := &space{cache: c}
	for _, entry := range entries {
		u, err := readUsage(entry)
		if err != nil && !errors.Is(err, errAbsent) {
			return nil, cacheError(err)
		} else if err != nil {
			if err := c.remove(entry); err != nil {
				return nil, cacheError(err)
			}
			continue
		}
		s.others, s.evictable = s.others+u.size, append(s.evictable, u)
	}
	slices.SortStableFunc(s.evictable, func(a, b usage) int { return a.used.Compare(b.used) })
	return s, nil
}

func readUsage(entry string) (u usage, err error) {
	index, err := os.Open(filepath.Join(entry, indexFile))
	if errors.Is(err, fs.ErrNotExist) {
		return u, errAbsent
	} else if err != nil {
		return u, err
	}
	defer func() { err = errors.Join(err, index.Close()) }()
	info, err := index.Stat()
	if err != nil {
		return u, err
	}
	u.entry, u.used = entry, info.ModTime()
	if gob.NewDecoder(index).Decode(&u.size) != nil {
		return u, errAbsent
	}
	return u, nil
}

// reserve evicts entries until the new image can grow by a number of bytes.
func (s *space) reserve(bytes int64) error {
	limit := s.cache.limit
	if bytes > limit-s.added {
		return fmt.Errorf("the image is larger than the cache's limit of %d MiB; raise %s", limit>>20, CacheSizeVariable)
	}
	for s.added += bytes; s.others > limit-s.added; s.evictable = s.evictable[1:] {
		if len(s.evictable) == 0 {
			return fmt.Errorf("the images in use are larger than the cache's limit of %d MiB; raise %s",
				limit>>20, CacheSizeVariable)
		}
		if err := s.evict(s.evictable[0]); err != nil {
			return err
		}
	}
	return nil
}

// evict removes an entry unless it is in use.
func (s *space) evict(u usage) error {
	index, err := os.OpenFile(filepath.Join(u.entry, indexFile), os.O_RDWR, 0) // NFS locks need write access
	if err != nil {
		return err
	}
	err = filelock.TryLock(index)
	if errors.Is(err, filelock.ErrLocked) {
		return index.Close()
	}
	if err == nil {
		s.others -= u.size
		err = s.cache.remove(u.entry)
	}
	return errors.Join(err, index.Close())
}
