package image

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
)

// daemonPatience bounds the queries that a working daemon answers at once.
const daemonPatience = time.Minute

// inspection is the output of docker image inspect.
type inspection struct {
	ID               string
	Os, Architecture string
	Config           v1.Config
	RootFS           struct{ Layers []v1.Hash }
	GraphDriver      struct{ Data map[string]any }
	Descriptor       *struct{}
}

// classic reports whether the image is in a store whose IDs are the digests of configurations. Those of the containerd
// store are the digests of manifests.
func (i *inspection) classic() bool { return i.Descriptor == nil && len(i.GraphDriver.Data) > 0 }

// fromDaemon uses the docker command instead of the API, because it knows the user's contexts, TLS and SSH settings.
func (s *search) fromDaemon(ctx context.Context, ref string) (*located, error) {
	info, err := inspect(ctx, ref)
	if err != nil {
		return nil, err
	}
	if !runnable(info.Os, info.Architecture) {
		return nil, platformError(info.Os + "/" + info.Architecture)
	}
	save := func(ctx context.Context) (*located, error) {
		// Unlike the name, the ID cannot have moved to another image in the meantime.
		src, err := s.spooled(info.ID, func(to *os.File) error { return docker(ctx, to, "image", "save", info.ID) })
		if err != nil {
			return nil, err
		}
		if len(src.images) == 0 {
			return nil, errors.New("docker image save wrote no image")
		}
		return src.locate(src.images)
	}
	if !info.classic() {
		return save(ctx)
	}
	config := &v1.ConfigFile{Config: info.Config, RootFS: v1.RootFS{DiffIDs: info.RootFS.Layers}}
	digest := "sha256:" + strings.TrimPrefix(info.ID, "sha256:") // Podman leaves the prefix out
	return &located{digest: digest, config: config, layers: func(ctx context.Context) ([]opener, error) {
		saved, err := save(ctx)
		if err != nil {
			return nil, err
		}
		return saved.layers(ctx)
	}}, nil
}

func inspect(ctx context.Context, ref string) (*inspection, error) {
	ctx, cancel := context.WithTimeout(ctx, daemonPatience)
	defer cancel()
	var out bytes.Buffer
	if err := docker(ctx, &out, "image", "inspect", ref); err != nil {
		if err := docker(ctx, io.Discard, "version"); err != nil {
			return nil, fmt.Errorf("%w (%w); start it, or pass an archive of docker save or an OCI directory to --images",
				ErrNoDaemon, err)
		}
		return nil, fmt.Errorf("%w in Docker, and raftsim pulls nothing; build it, or run: docker pull %s",
			ErrNotFound, ref)
	}
	var found []*inspection
	if err := json.Unmarshal(out.Bytes(), &found); err != nil {
		return nil, fmt.Errorf("the output of docker image inspect: %w", err)
	}
	if len(found) != 1 || found[0] == nil {
		return nil, errors.New("docker image inspect did not describe one image")
	}
	return found[0], nil
}

type dockerKey struct{}

// WithDocker returns a context in which run replaces [Docker], for a process that has no docker command of its own.
func WithDocker(ctx context.Context, run func(context.Context, io.Writer, ...string) error) context.Context {
	return context.WithValue(ctx, dockerKey{}, run)
}

func docker(ctx context.Context, stdout io.Writer, args ...string) error {
	if run, ok := ctx.Value(dockerKey{}).(func(context.Context, io.Writer, ...string) error); ok {
		return run(ctx, stdout, args...)
	}
	return Docker(ctx, stdout, args...)
}

// Docker runs the docker command. Its error is the first line that it printed.
func Docker(ctx context.Context, stdout io.Writer, args ...string) error {
	var stderr strings.Builder
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = stdout, &stderr, time.Second
	switch err := cmd.Run(); {
	case err == nil:
		return nil
	case errors.Is(err, exec.ErrNotFound):
		return errors.New("there is no docker command on PATH")
	case ctx.Err() != nil:
		return errors.New("the daemon does not answer")
	default:
		line, _, _ := strings.Cut(strings.TrimSpace(stderr.String()), "\n")
		return errors.New(cmp.Or(line, "docker: "+err.Error()))
	}
}
