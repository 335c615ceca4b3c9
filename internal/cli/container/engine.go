package container

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"raftsim/internal/linux/abi"
)

const (
	imageName, imageLabel = "raftsim-container", "raftsim.container"
	// enginePatience bounds a query that a working daemon answers at once.
	enginePatience = time.Minute
)

// engine is a Docker daemon that runs Linux containers.
type engine struct {
	// arch is named in every command, because DOCKER_DEFAULT_PLATFORM may select an emulated one.
	arch     abi.Architecture
	rootless bool
}

func inspectEngine(ctx context.Context, docker Docker) (engine, error) {
	ctx, cancel := context.WithTimeout(ctx, enginePatience)
	defer cancel()
	var out bytes.Buffer
	if err := docker(ctx, &out, "info", "--format", "{{json .}}"); err != nil {
		return engine{}, noDocker(err.Error())
	}
	return parseEngine(out.Bytes())
}

func noDocker(why string) error {
	return fmt.Errorf("native programs run in a Linux container here, but Docker cannot be reached (%s); "+
		"install and start Docker, or run raftsim on Linux", why)
}

// parseEngine reads the output of docker info, which succeeds in some versions even without a daemon.
func parseEngine(text []byte) (engine, error) {
	var info struct {
		OSType, Architecture          string
		SecurityOptions, ServerErrors []string
	}
	if err := json.Unmarshal(text, &info); err != nil {
		return engine{}, fmt.Errorf("the output of docker info: %w", err)
	}
	arch, known := abi.Named(info.Architecture)
	switch {
	case len(info.ServerErrors) > 0:
		return engine{}, noDocker(info.ServerErrors[0])
	case info.OSType != "linux":
		return engine{}, fmt.Errorf("the Docker daemon runs %q containers; switch it to Linux containers", info.OSType)
	case !known:
		return engine{}, fmt.Errorf("native programs need x86_64 or aarch64, but Docker runs on %q; use another machine",
			info.Architecture)
	}
	return engine{arch, slices.Contains(info.SecurityOptions, "name=rootless")}, nil
}

// user returns the IDs with which the container can read what the user can.
func (e engine) user() string {
	switch {
	case e.rootless:
		return "0:0" // the daemon maps these to the user's
	case os.Getuid() < 0:
		return "65532:65532" // Windows has no IDs
	}
	return fmt.Sprintf("%d:%d", os.Getuid(), os.Getgid())
}

// image returns the name of the image with the job's programs, and imports it unless the daemon has it.
func (e engine) image(ctx context.Context, job Job) (string, error) {
	var programs []program
	for _, name := range append([]string{"raftsim"}, job.Programs...) {
		file, err := linuxProgram(ctx, job, name, e.arch)
		if err != nil {
			return "", err
		}
		programs = append(programs, program{name, file})
	}
	sum := sha256.New()
	if err := writeImage(sum, programs); err != nil {
		return "", err
	}
	name := fmt.Sprintf("%s:%x", imageName, sum.Sum(nil)[:8])
	if job.Docker(ctx, io.Discard, "image", "inspect", name) == nil {
		return name, nil
	}
	defer job.Busy("importing raftsim into Docker")()
	// Each build adds an image. Pruning fails while another prune runs, and the next import then catches up.
	_ = job.Docker(ctx, io.Discard, "image", "prune", "--all", "--force",
		"--filter", "label="+imageLabel, "--filter", "until=168h")
	if err := e.importImage(ctx, job.Docker, name, programs); err != nil {
		return "", fmt.Errorf("cannot import raftsim into Docker: %w", err)
	}
	return name, nil
}

func (e engine) importImage(ctx context.Context, docker Docker, name string, programs []program) (err error) {
	archive, err := os.CreateTemp("", "raftsim-image-*.tar")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.Remove(archive.Name())) }()
	if err := errors.Join(writeImage(archive, programs), archive.Close()); err != nil {
		return err
	}
	return docker(ctx, io.Discard, "image", "import", "--platform="+e.arch.Platform(),
		"--change", "LABEL "+imageLabel+"=1", archive.Name(), name)
}

// program is a command, and the file of its Linux build.
type program struct{ name, file string }

// writeImage writes the image's files as a tar archive.
func writeImage(w io.Writer, programs []program) error {
	archive := tar.NewWriter(w)
	// A new volume takes the mode of the directory that it is mounted on.
	for _, dir := range []string{"/tmp", cacheDir, tempDir} {
		if err := archive.WriteHeader(&tar.Header{Typeflag: tar.TypeDir, Name: dir[1:] + "/", Mode: 0o1777}); err != nil {
			return err
		}
	}
	for _, p := range programs {
		data, err := os.ReadFile(p.file)
		if err != nil {
			return err
		}
		header := &tar.Header{Name: binDir[1:] + "/" + p.name, Mode: 0o755, Size: int64(len(data))}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(data); err != nil {
			return err
		}
	}
	return archive.Close()
}
