package image

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// maxListed bounds the image names in an error.
const maxListed = 8

// opener opens a layer, which may be compressed.
type opener func() (io.ReadCloser, error)

// located is an image that has not been unpacked yet.
type located struct {
	digest string
	config *v1.ConfigFile
	// layers may be slow, so it is called only if the files are not in the cache.
	layers func(context.Context) ([]opener, error)
}

// search finds one image, and owns the files that it opens on the way.
type search struct {
	cache *cache
	files []*os.File
}

func (s *search) close() (err error) {
	for _, f := range s.files {
		err = errors.Join(err, f.Close())
	}
	return err
}

func (s *search) find(ctx context.Context, ref string, sources []string) (*located, error) {
	if IsPath(ref) {
		return s.only(ctx, ref)
	}
	if _, err := name.ParseReference(ref); err != nil || strings.HasPrefix(ref, "-") {
		return nil, errors.New("expected a name in lower case, such as store:1.2, or a path that starts with ./")
	}
	if len(sources) == 0 {
		return s.fromDaemon(ctx, ref)
	}
	paths, err := expandSources(sources)
	if err != nil {
		return nil, err
	}
	var all []listing
	for _, path := range paths {
		src, err := s.openSource(ctx, path)
		if err != nil {
			return nil, err
		}
		all = append(all, src.images...)
		matches := slices.DeleteFunc(slices.Clone(src.images), func(l listing) bool { return !l.matches(ref, path) })
		if len(matches) > 0 {
			return src.locate(matches)
		}
	}
	return nil, fmt.Errorf("%w in %s (it has %s); add it with docker save, or leave out --images and %s to use Docker",
		ErrNotFound, strings.Join(sources, ", "), describe(all), SourcesVariable)
}

// only returns the single image at a path.
func (s *search) only(ctx context.Context, path string) (*located, error) {
	src, err := s.openSource(ctx, path)
	if err != nil {
		return nil, err
	}
	digests := map[string]bool{}
	for _, l := range src.images {
		if l.Platform == "" {
			digests[digestOf(l.Config)] = true
		}
	}
	if len(digests) > 1 || len(src.images) == 0 {
		return nil, fmt.Errorf("expected one image, but it has %s; name the image, and pass the path to --images",
			describe(src.images))
	}
	return src.locate(src.images)
}

var archiveName = regexp.MustCompile(`\.(tgz|tar(\.(gz|zst|bz2))?)$`)

// expandSources replaces each plain directory by the archives and OCI directories in it.
func expandSources(sources []string) (paths []string, _ error) {
	for _, source := range sources {
		if info, err := os.Stat(source); err != nil || !info.IsDir() || isLayout(source) {
			paths = append(paths, source)
			continue
		}
		entries, err := os.ReadDir(source)
		if err != nil {
			return nil, err
		}
		for _, e := range entries {
			if path := filepath.Join(source, e.Name()); archiveName.MatchString(path) || isLayout(path) {
				paths = append(paths, path)
			}
		}
	}
	return paths, nil
}

var imageID = regexp.MustCompile(`^(sha256:)?[0-9a-f]{12,64}$`)

// matches reports whether ref names the image, which is in the source at a path.
func (l listing) matches(ref, source string) bool {
	if imageID.MatchString(ref) && l.Platform == "" &&
		strings.HasPrefix(digestOf(l.Config), "sha256:"+strings.TrimPrefix(ref, "sha256:")) {
		return true
	}
	if _, digest, pinned := strings.Cut(ref, "@"); pinned {
		return slices.Contains(l.Manifests, digest)
	}
	wanted, err := name.NewTag(ref)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(l.Names, func(have string) bool {
		// An OCI directory may record only the tag. Its own name then stands for the repository.
		if have == wanted.TagStr() {
			return archiveName.ReplaceAllString(filepath.Base(source), "") == path.Base(wanted.RepositoryStr())
		}
		tag, err := name.NewTag(strings.TrimPrefix(have, "localhost/")) // Podman adds the prefix
		return have == ref || err == nil && tag.Name() == wanted.Name()
	})
}

func describe(images []listing) string {
	var names []string
	for _, l := range images {
		names = append(names, l.Names...)
		if len(l.Names) == 0 && l.Platform == "" {
			names = append(names, digestOf(l.Config)[:len("sha256:")+12])
		}
	}
	slices.Sort(names)
	switch names = slices.Compact(names); {
	case len(names) == 0:
		return "no image"
	case len(names) > maxListed:
		return fmt.Sprintf("%s and %d more", strings.Join(names[:maxListed], ", "), len(names)-maxListed)
	}
	return strings.Join(names, ", ")
}
