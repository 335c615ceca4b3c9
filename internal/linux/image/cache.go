package image

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"raftsim/internal/linux/rootfs"
	"raftsim/internal/util/cachedir"
	"raftsim/internal/util/filelock"
)

// The cache's directory holds:
//
//	lock                   locked exclusively to add or remove an image
//	unpacked-KEY/index     the size and the tree; locked shared by each user, and touched at each use
//	unpacked-KEY/root/     the directories and regular files
//	listed-KEY             the images in a compressed archive, or under an ID of the daemon
//	partial-*              an image that is being added or removed
//
// An entry appears and disappears by a rename, so readers need only its own lock. Other names are left alone.
const (
	unpackedPrefix, listedPrefix, partialPrefix = "unpacked-", "listed-", "partial-"
	indexFile, rootDir                          = "index", "root"

	lockPoll = 50 * time.Millisecond
)

type cache struct {
	dir   string
	limit int64
}

func newCache(dir string, limit int64) (*cache, error) {
	var err error
	if dir == "" {
		dir, err = defaultCacheDir()
	} else if dir, err = filepath.Abs(dir); err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err != nil {
		return nil, cacheError(err)
	}
	return &cache{dir, cmp.Or(limit, defaultCacheSize)}, nil
}

func cacheError(err error) error {
	return fmt.Errorf("cannot use the image cache: %w; set %s to a writable directory", err, CacheVariable)
}

// defaultCacheDir falls back to the temporary directory, because a container's user often has no home.
func defaultCacheDir() (string, error) {
	if dir, err := cachedir.Path("images"); err == nil && os.MkdirAll(dir, 0o700) == nil {
		return dir, nil
	}
	dir := filepath.Join(os.TempDir(), fmt.Sprint("raftsim-images-", os.Getuid()))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	if info, err := os.Lstat(dir); err != nil || !info.IsDir() || !owned(info) {
		return "", fmt.Errorf("%s is not a directory of this user", dir)
	}
	return dir, nil
}

// errAbsent reports that an entry is missing or damaged.
var errAbsent = errors.New("the unpacked files are missing or damaged")

// open returns the files stored under a key. If they are absent, fill provides them.
func (c *cache) open(ctx context.Context, key string, fill func(*unpacker) error) (_ *Image, err error) {
	entry := filepath.Join(c.dir, unpackedPrefix+key)
	if img, err := loadEntry(entry); !errors.Is(err, errAbsent) {
		return img, err
	}
	lock, err := c.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if img, err := loadEntry(entry); !errors.Is(err, errAbsent) { // another process has added it meanwhile
		return img, err
	}
	if err := errors.Join(c.removeLeftovers(), c.remove(entry)); err != nil {
		return nil, cacheError(err)
	}
	if err := c.add(entry, fill); err != nil {
		return nil, err
	}
	return loadEntry(entry)
}

func (c *cache) lock(ctx context.Context) (*os.File, error) {
	if err := checkSystem(); err != nil {
		return nil, err
	}
	file, err := os.OpenFile(filepath.Join(c.dir, "lock"), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, cacheError(err)
	}
	for {
		err := filelock.TryLock(file)
		if err == nil {
			return file, nil
		}
		if errors.Is(err, filelock.ErrLocked) {
			err = ctx.Err()
		}
		if err != nil {
			return nil, errors.Join(err, file.Close())
		}
		time.Sleep(lockPoll)
	}
}

// add unpacks an image. The caller holds the lock.
func (c *cache) add(entry string, fill func(*unpacker) error) (err error) {
	space, err := c.survey()
	if err != nil {
		return err
	}
	partial, err := os.MkdirTemp(c.dir, partialPrefix)
	if err != nil {
		return cacheError(err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(partial)) }()
	u, staged := newUnpacker(partial, space.reserve), filepath.Join(partial, "entry")
	if err := fill(u); err != nil {
		return err
	}
	if err := os.Mkdir(staged, 0o755); err != nil {
		return err
	}
	size, err := u.layOut(filepath.Join(staged, rootDir))
	if err != nil {
		return err
	}
	index, err := os.Create(filepath.Join(staged, indexFile))
	if err != nil {
		return err
	}
	e := gob.NewEncoder(index)
	if err := errors.Join(e.Encode(size), e.Encode(u.root), index.Close()); err != nil {
		return err
	}
	return os.Rename(staged, entry)
}

// loadEntry locks an entry against eviction and reads its tree. It checks the length of every file, because nothing
// was synced, and because programs that clean caches delete single files.
func loadEntry(entry string) (img *Image, err error) {
	name := filepath.Join(entry, indexFile)
	index, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, errAbsent
	} else if err != nil {
		return nil, cacheError(err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, index.Close())
		}
	}()
	if err := filelock.RLock(index); err != nil {
		return nil, cacheError(err)
	}
	opened, err := index.Stat()
	if err != nil {
		return nil, err
	}
	if current, err := os.Stat(name); err != nil || !os.SameFile(opened, current) { // evicted before the lock was held
		return nil, errAbsent
	}
	img = &Image{Dir: filepath.Join(entry, rootDir), lease: index}
	if d := gob.NewDecoder(bufio.NewReader(index)); d.Decode(new(int64)) != nil || d.Decode(&img.Root) != nil {
		return nil, errAbsent
	}
	var sample string
	err = walk(img.Root, img.Dir, func(file *rootfs.File, real string) error {
		if !file.Is(rootfs.TypeRegular) {
			return nil
		}
		if info, err := os.Lstat(real); err != nil || !info.Mode().IsRegular() || info.Size() != file.Size {
			return errAbsent
		}
		file.Real, sample = real, real
		return nil
	})
	if err != nil {
		return nil, err
	}
	if sample != "" && !executable(sample) {
		return nil, fmt.Errorf("the image cache is on a file system that cannot execute programs; set %s to another "+
			"directory", CacheVariable)
	}
	return img, unlessReadOnly(os.Chtimes(name, time.Time{}, time.Now()))
}

// tempFile returns a file without a name, which disappears however the process ends.
func (c *cache) tempFile() (*os.File, error) {
	file, err := os.CreateTemp(c.dir, partialPrefix)
	if err != nil {
		return nil, cacheError(err)
	}
	if err := os.Remove(file.Name()); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

func (c *cache) listedPath(key string) string {
	return filepath.Join(c.dir, fmt.Sprintf("%s%x", listedPrefix, sha256.Sum256([]byte(key))))
}

// recall returns the images that were remembered under a key, or nil. A partly written list does not parse.
func (c *cache) recall(key string) (images []listing) {
	if data, err := os.ReadFile(c.listedPath(key)); err != nil || json.Unmarshal(data, &images) != nil {
		return nil
	}
	return images
}

func (c *cache) remember(key string, images []listing) error {
	data, err := json.Marshal(images)
	if err != nil {
		return err
	}
	return os.WriteFile(c.listedPath(key), data, 0o644)
}
