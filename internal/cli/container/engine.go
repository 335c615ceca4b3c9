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
	"strings"
	"time"

	"raftsim/internal/linux/abi"
)

const (
	imageName, imageLabel = "raftsim-container", "raftsim.container"
	// enginePatience bounds a query that a working daemon answers at once.
	enginePatience = time.Minute
)

// engine is a Docker daemon, or Podman behind the docker command, that runs Linux containers.
type engine struct {
	// arch is named in every command, because DOCKER_DEFAULT_PLATFORM may select an emulated one.
	arch     abi.Architecture
	rootless bool
	// selinux is set if containers may read only the files that are labelled for them.
	selinux bool
	// podman and desktop identify Podman and Docker Desktop.
	podman, desktop bool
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
		OSType, Architecture, OperatingSystem string
		SecurityOptions, ServerErrors         []string
		// Host is Podman's form.
		Host *struct {
			OS, Arch string
			Security struct{ Rootless, SELinuxEnabled bool }
		}
	}
	if err := json.Unmarshal(text, &info); err != nil {
		return engine{}, fmt.Errorf("the output of docker info: %w", err)
	}
	e := engine{
		rootless: slices.Contains(info.SecurityOptions, "name=rootless"),
		selinux:  slices.Contains(info.SecurityOptions, "name=selinux"),
		desktop:  strings.HasPrefix(info.OperatingSystem, "Docker Desktop"),
	}
	if h := info.Host; h != nil && info.OSType == "" {
		info.OSType, info.Architecture = h.OS, h.Arch
		e = engine{rootless: h.Security.Rootless, selinux: h.Security.SELinuxEnabled, podman: true}
	}
	var known bool
	e.arch, known = abi.Named(info.Architecture)
	switch {
	case len(info.ServerErrors) > 0:
		return engine{}, noDocker(info.ServerErrors[0])
	case info.OSType == "":
		return engine{}, noDocker("docker info names no operating system")
	case info.OSType != "linux":
		return engine{}, fmt.Errorf("the Docker daemon runs %q containers; switch it to Linux containers", info.OSType)
	case !known:
		return engine{}, fmt.Errorf("native programs need x86_64 or aarch64, but Docker runs on %q; use another machine",
			info.Architecture)
	}
	return e, nil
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

// permissionNote returns a line for a command that has ended with an error on the given system, or "". Up to 4.34,
// Docker Desktop for Linux shows the user's files as root's, whereas the container runs with the user's IDs.
func (e engine) permissionNote(code int, goos string) string {
	if code != exitError || !e.desktop || goos != "linux" {
		return ""
	}
	return "if a file could not be read: with Docker Desktop for Linux, the container may read only files that " +
		"everyone can; change their mode, or leave out --container\n"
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
	platform := []string{"--platform=" + e.arch.Platform()}
	if e.podman {
		platform = []string{"--os=linux", "--arch=" + e.arch.Name}
	}
	return docker(ctx, io.Discard, slices.Concat([]string{"image", "import"}, platform,
		[]string{"--change", "LABEL " + imageLabel + "=1", archive.Name(), name})...)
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
