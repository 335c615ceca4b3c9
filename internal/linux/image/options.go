package image

import (
	"context"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The environment variables that [FromEnvironment] reads.
const (
	// SourcesVariable lists [Options.Sources], separated as in PATH.
	SourcesVariable = "RAFTSIM_IMAGES"
	// CacheVariable is [Options.CacheDir].
	CacheVariable = "RAFTSIM_IMAGE_CACHE"
	// CacheSizeVariable is [Options.CacheSize], such as 500M or 20GiB.
	CacheSizeVariable = "RAFTSIM_IMAGE_CACHE_SIZE"
)

const defaultCacheSize = 10 << 30

// Options say where images come from and where they are unpacked. The zero value selects the defaults.
type Options struct {
	// Sources holds the paths of archives, OCI directories and directories of archives, which are searched in order.
	// The Docker daemon is asked only if there are none.
	Sources []string
	// CacheDir is the cache's directory. The default is raftsim/images in the user's cache directory.
	CacheDir string
	// CacheSize bounds the unpacked images in the cache, in bytes. The default is 10 GiB.
	CacheSize int64
}

type sourcesKey struct{}

// WithSources returns a context in which sources, unless they are nil, replace those of the environment.
func WithSources(ctx context.Context, sources []string) context.Context {
	return context.WithValue(ctx, sourcesKey{}, sources)
}

// FromEnvironment returns the options that the environment variables and [WithSources] set.
func FromEnvironment(ctx context.Context) (Options, error) {
	o := Options{CacheDir: os.Getenv(CacheVariable)}
	o.Sources = slices.DeleteFunc(filepath.SplitList(os.Getenv(SourcesVariable)), func(s string) bool { return s == "" })
	if sources, _ := ctx.Value(sourcesKey{}).([]string); sources != nil {
		o.Sources = sources
	}
	if text := os.Getenv(CacheSizeVariable); text != "" {
		var ok bool
		if o.CacheSize, ok = parseSize(text); !ok {
			return o, fmt.Errorf("%s is %q; expected a size such as 500M or 20G", CacheSizeVariable, text)
		}
	}
	return o, nil
}

var sizePattern = regexp.MustCompile(`^(\d+) ?(?:([KMGT])I?)?B?$`)

// parseSize reads a positive number of bytes. All units are powers of 1024.
func parseSize(text string) (int64, bool) {
	m := sizePattern.FindStringSubmatch(strings.ToUpper(strings.TrimSpace(text)))
	if m == nil {
		return 0, false
	}
	shift := 10 * strings.Index(" KMGT", m[2])
	n, err := strconv.ParseInt(m[1], 10, 64)
	return n << shift, err == nil && n > 0 && n <= math.MaxInt64>>shift
}

// IsPath reports whether a reference is the path of an archive or directory instead of an image's name: it is absolute
// or starts with a dot.
func IsPath(ref string) bool { return filepath.IsAbs(ref) || strings.HasPrefix(ref, ".") }
