// Package image reads container images and unpacks them into a cache, without a container runtime and without root.
// An image comes from the local Docker daemon, from an archive of docker save, or from an OCI directory or archive.
// Nothing is ever pulled.
package image

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/google/go-containerregistry/pkg/v1"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/rootfs"
)

// Errors of [Open] wrap these.
var (
	// ErrNotFound reports that no source has the image.
	ErrNotFound = errors.New("not found")
	// ErrNoDaemon reports that there are no sources, and that the Docker daemon cannot be reached.
	ErrNoDaemon = errors.New("cannot reach Docker")
	// ErrPlatform reports that the image is not for Linux on this machine's architecture.
	ErrPlatform = errors.New("raftsim runs only " + abi.Native().Platform() + " images on this machine")
)

// Config holds an image's defaults for a container: Entrypoint, Cmd, Env, WorkingDir, User, Volumes, Healthcheck,
// ExposedPorts, StopSignal and others.
type Config = v1.Config

// Image is an unpacked image. Its fields must not be modified.
type Image struct {
	// Name is the reference by which the image was opened.
	Name string
	// Digest is the digest of the image's configuration, as "sha256:" and 64 digits. It covers all files, and is the
	// same in every source.
	Digest string
	Config Config
	// Root is the file tree.
	Root *rootfs.File
	// Dir is the real directory that holds the image's directories and regular files, read-only. It has no symbolic
	// links, and its modes and owners are not the image's; Root has those.
	Dir string

	// lease keeps the files from being evicted.
	lease *os.File
}

// Open is [Options.Open] with the options of the environment.
func Open(ctx context.Context, ref string) (*Image, error) {
	o, err := FromEnvironment(ctx)
	if err != nil {
		return nil, err
	}
	return o.Open(ctx, ref)
}

// Open returns an image, and unpacks it unless it is in the cache. ref is a name such as "store:1.2", an image ID, or
// the path of an archive or directory that holds one image; see [IsPath].
//
// The files stay in the cache until the image is closed or becomes unreachable. If the context is canceled, Open
// removes its temporary files and returns the context's error.
func (o Options) Open(ctx context.Context, ref string) (*Image, error) {
	img, err := o.open(ctx, ref)
	if err != nil && ctx.Err() != nil {
		return nil, ctx.Err()
	} else if err != nil {
		return nil, fmt.Errorf("image %s: %w", ref, err)
	}
	return img, nil
}

func (o Options) open(ctx context.Context, ref string) (_ *Image, err error) {
	c, err := newCache(o.CacheDir, o.CacheSize)
	if err != nil {
		return nil, err
	}
	s := &search{cache: c}
	defer func() { err = errors.Join(err, s.close()) }()
	found, err := s.find(ctx, ref, o.Sources)
	if err != nil {
		return nil, err
	}
	if !runnable(found.config.OS, found.config.Architecture) {
		return nil, platformError(found.config.OS + "/" + found.config.Architecture)
	}
	diffIDs := found.config.RootFS.DiffIDs
	img, err := c.open(ctx, chainKey(diffIDs), func(u *unpacker) error {
		layers, err := found.layers(ctx)
		if err != nil {
			return err
		}
		if len(layers) != len(diffIDs) {
			return fmt.Errorf("the manifest lists %d layers, but the configuration %d", len(layers), len(diffIDs))
		}
		for i, open := range layers {
			if err := u.applyLayer(ctx, open, diffIDs[i]); err != nil {
				return fmt.Errorf("layer %d of %d: %w", i+1, len(layers), err)
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	img.Name, img.Digest, img.Config = ref, found.digest, found.config.Config
	return img, nil
}

// runnable accepts a missing value, as Docker does.
func runnable(system, architecture string) bool {
	return (system == "" || system == "linux") && (architecture == "" || abi.Native().Is(architecture))
}

func platformError(platform string) error {
	return fmt.Errorf("it is for %s, but %w; build or pull it with --platform %s", platform, ErrPlatform,
		abi.Native().Platform())
}

// chainKey identifies an image's files. Images that differ only in their configuration, as the services that Compose
// builds from one Dockerfile do, share it.
func chainKey(diffIDs []v1.Hash) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, diffIDs)))
}

func digestOf(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

func parseConfig(data []byte) (*v1.ConfigFile, error) {
	config, err := v1.ParseConfigFile(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("invalid image configuration: %w", err)
	}
	return config, nil
}

// Close allows the image's files to be evicted from the cache.
func (img *Image) Close() error { return img.lease.Close() }

// Command returns the command line of a container, by Docker's rules. A nil argument selects the image's default, and
// an entrypoint that is given also discards the image's Cmd.
func (img *Image) Command(entrypoint, cmd []string) []string {
	if entrypoint == nil {
		if entrypoint = img.Config.Entrypoint; cmd == nil {
			cmd = img.Config.Cmd
		}
	}
	if slices.Equal(entrypoint, []string{""}) {
		entrypoint = nil
	}
	return slices.Concat(entrypoint, cmd)
}

// Volumes returns the sorted paths of the image's VOLUME instructions.
func (img *Image) Volumes() []string { return slices.Sorted(maps.Keys(img.Config.Volumes)) }

// RealPath returns the real path of the directory or regular file at a guest's path, or "" if there is none.
func (img *Image) RealPath(name string) string {
	file, resolved := img.Root.Resolve(name, nil)
	if !file.Is(rootfs.TypeRegular) && !file.Is(rootfs.TypeDir) {
		return ""
	}
	return realPath(img.Dir, resolved)
}

// LookPath returns the guest's path of an executable in the image, or "". env holds NAME=value pairs that extend the
// image's, and dir is the working directory.
func (img *Image) LookPath(program string, env []string, dir string) string {
	for _, name := range rootfs.Candidates(program, slices.Concat(img.Config.Env, env), dir) {
		if file := img.Root.Lookup(name); file.Is(rootfs.TypeRegular) && file.Mode&0o111 != 0 {
			return name
		}
	}
	return ""
}
