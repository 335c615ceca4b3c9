package image

import (
	"archive/tar"
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"raftsim/internal/util/compressed"
	"raftsim/internal/util/compressed/unzstd"
)

// source is an archive or directory that holds images.
type source struct {
	images []listing
	// files may have to decompress the whole archive first.
	files func() (fileSet, error)
}

// fileSet opens the files of a source by their slash-separated names.
type fileSet func(name string) (io.ReadCloser, error)

// locate picks the variant of an image that can run.
func (src *source) locate(variants []listing) (*located, error) {
	i := slices.IndexFunc(variants, func(l listing) bool { return l.Platform == "" })
	if i < 0 {
		return nil, platformError(variants[0].Platform)
	}
	l := variants[i]
	config, err := parseConfig(l.Config)
	return &located{digest: digestOf(l.Config), config: config, layers: func(context.Context) ([]opener, error) {
		open, err := src.files()
		var layers []opener
		for _, name := range l.Layers {
			layers = append(layers, func() (io.ReadCloser, error) { return open(name) })
		}
		return layers, err
	}}, err
}

func (s *search) openSource(ctx context.Context, name string) (*source, error) {
	src, err := s.readSource(ctx, name)
	if errors.Is(err, errNoSource) {
		return nil, fmt.Errorf("%s does not exist; create it with: docker save -o %[1]s IMAGE", name)
	} else if err != nil {
		return nil, fmt.Errorf("reading %s: %w", name, err)
	}
	return src, nil
}

var errNoSource = errors.New("no such source")

func (s *search) readSource(ctx context.Context, name string) (*source, error) {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, errNoSource
	case err != nil:
		return nil, err
	case info.IsDir():
		return newSource(func() (fileSet, error) { return directoryFiles(name), nil })
	case !info.Mode().IsRegular():
		return nil, errors.New("expected a regular file or a directory, because it is read more than once")
	}
	file, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	s.files = append(s.files, file)
	contents := func() io.Reader { return io.NewSectionReader(file, 0, info.Size()) }
	if compression(bufio.NewReader(contents())) == nil {
		return newSource(func() (fileSet, error) { return archiveFiles(file) })
	}
	// The end of a compressed file holds a checksum of its contents.
	tail := make([]byte, min(info.Size(), 4096))
	if _, err := file.ReadAt(tail, info.Size()-int64(len(tail))); err != nil {
		return nil, err
	}
	return s.spooled(fmt.Sprint(info.Size(), info.ModTime().UnixNano(), tail), func(to *os.File) error {
		r, err := decompress(ctx, contents())
		if err != nil {
			return err
		}
		_, err = io.Copy(to, r)
		return errors.Join(err, r.Close())
	})
}

// spooled returns a source whose archive must first be written to a temporary file. The list of its images is
// remembered under a key, so that this happens again only to unpack one.
func (s *search) spooled(key string, write func(*os.File) error) (*source, error) {
	files := sync.OnceValues(func() (fileSet, error) {
		file, err := s.cache.tempFile()
		if err != nil {
			return nil, err
		}
		s.files = append(s.files, file)
		if err := write(file); err != nil {
			return nil, err
		}
		return archiveFiles(file)
	})
	if images := s.cache.recall(key); images != nil {
		return &source{images, files}, nil
	}
	src, err := newSource(files)
	if err != nil {
		return nil, err
	}
	return src, s.cache.remember(key, src.images)
}

func newSource(files func() (fileSet, error)) (*source, error) {
	open, err := files()
	if err != nil {
		return nil, err
	}
	images, err := listImages(open)
	return &source{images, func() (fileSet, error) { return open, nil }}, err
}

// isLayout reports whether a directory is an OCI layout or an extracted archive.
func isLayout(dir string) bool {
	return slices.ContainsFunc([]string{dockerManifest, ociIndex}, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}

func directoryFiles(dir string) fileSet {
	return func(name string) (io.ReadCloser, error) {
		if !filepath.IsLocal(name) {
			return nil, fmt.Errorf("%q is outside the directory", name)
		}
		name = filepath.Join(dir, name)
		if info, err := os.Stat(name); err == nil && !info.Mode().IsRegular() {
			return nil, fmt.Errorf("%s is not a regular file", name)
		}
		return os.Open(name)
	}
}

// archiveFiles indexes an uncompressed tar file.
func archiveFiles(file *os.File) (fileSet, error) {
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	type span struct{ offset, size int64 }
	spans, links := map[string]span{}, map[string]string{}
	whole := io.NewSectionReader(file, 0, info.Size())
	for r := tar.NewReader(whole); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("not a complete tar archive (%w); create it with docker save", err)
		}
		switch name := path.Clean(h.Name); h.Typeflag {
		case tar.TypeSymlink: // docker save stores a repeated layer once
			links[name] = path.Join(path.Dir(name), h.Linkname)
		case tar.TypeLink:
			links[name] = path.Clean(h.Linkname)
		case tar.TypeReg:
			offset, err := whole.Seek(0, io.SeekCurrent)
			if err != nil {
				return nil, err
			}
			spans[name] = span{offset, h.Size}
		}
	}
	return func(name string) (io.ReadCloser, error) {
		if name = path.Clean(name); links[name] != "" {
			name = links[name]
		}
		s, ok := spans[name]
		if !ok {
			return nil, fmt.Errorf("%s: %w", name, fs.ErrNotExist)
		}
		return io.NopCloser(io.NewSectionReader(file, s.offset, s.size)), nil
	}, nil
}

// compression returns the decoder for the data that r starts with, or nil if that is not compressed.
func compression(r *bufio.Reader) func() (io.ReadCloser, error) {
	start, _ := r.Peek(10) // a read error shows again in the next read
	with := func(decode compressed.Decoder) func() (io.ReadCloser, error) {
		return func() (io.ReadCloser, error) {
			plain, err := decode(r)
			return io.NopCloser(plain), err
		}
	}
	switch magic := string(start); {
	case strings.HasPrefix(magic, "\x1f\x8b\x08"):
		return with(compressed.NewGzipReader)
	case strings.HasPrefix(magic, "BZh") && strings.HasSuffix(magic, "1AY&SY"):
		return with(compressed.NewBzip2Reader)
	case compressed.IsZstd(start):
		return with(unzstd.NewReader)
	case strings.HasPrefix(magic, "\xfd7zXZ\x00"):
		return func() (io.ReadCloser, error) { return nil, errors.New("xz is not supported; use gzip or zstd") }
	}
	return nil
}

// decompress returns the uncompressed bytes of r. Reading fails once the context is canceled.
func decompress(ctx context.Context, r io.Reader) (io.ReadCloser, error) {
	buffered := bufio.NewReaderSize(cancelable{ctx, r}, 256<<10)
	decoder := compression(buffered)
	if decoder == nil {
		return io.NopCloser(buffered), nil
	}
	plain, err := decoder()
	if err != nil {
		return nil, err
	}
	// One buffer of input can expand to gigabytes, so the output is checked too.
	return struct {
		io.Reader
		io.Closer
	}{cancelable{ctx, plain}, plain}, nil
}

type cancelable struct {
	ctx context.Context
	r   io.Reader
}

func (c cancelable) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}
