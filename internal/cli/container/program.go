package container

import (
	"context"
	"debug/elf"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"raftsim/internal/linux/abi"
	"raftsim/internal/util/cachedir"
)

// linuxProgram returns a static Linux build of a command of this module. It prefers the running program's own build,
// then the one that a release archive has beside it, and otherwise compiles one.
func linuxProgram(ctx context.Context, job Job, name string, target abi.Architecture) (string, error) {
	arch := target.Name
	self, err := os.Executable()
	if err == nil {
		self, err = filepath.EvalSymlinks(self)
	}
	if err != nil {
		return "", fmt.Errorf("cannot find the running program: %w", err)
	}
	own, shipped := self, filepath.Join(filepath.Dir(self), "linux-"+arch, name)
	if name != "raftsim" {
		own = filepath.Join(filepath.Dir(self), name)
	}
	for _, file := range []string{own, shipped} {
		if isStatic(file, target.ELF) {
			return file, nil
		}
	}
	source, err := job.Source()
	if err != nil {
		return "", fmt.Errorf("the container needs %s for linux/%s, but %s is missing; unpack the whole release archive "+
			"for %[2]s, or install Go and run raftsim in a clone of its repository", name, arch, shipped)
	}
	defer job.Busy(fmt.Sprintf("compiling %s for linux/%s, which takes minutes the first time", name, arch))()
	return compile(ctx, source, name, arch)
}

// isStatic reports whether a file is a Linux program for an architecture that needs no library.
func isStatic(file string, machine elf.Machine) bool {
	f, err := elf.Open(file)
	if err != nil {
		return false
	}
	dynamic := slices.ContainsFunc(f.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	return f.Close() == nil && f.Machine == machine && f.OSABI == elf.ELFOSABI_NONE && !dynamic
}

// compile builds a command into the user's cache. The go command leaves an up-to-date file alone.
func compile(ctx context.Context, source, name, arch string) (string, error) {
	dir, err := cachedir.Path("linux-" + arch)
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	file := filepath.Join(dir, name)
	cmd := exec.CommandContext(ctx, "go", "build", "-o", file, "./cmd/"+name)
	cmd.Dir = source
	// With GOTMPDIR on the same file system, a rename replaces the file, so no concurrent run reads half of it.
	cmd.Env = append(cachedir.Environ(), "GOOS=linux", "GOARCH="+arch, "CGO_ENABLED=0", "GOWORK=off", "GOTMPDIR="+dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("cannot compile %s for linux/%s in %s: %w\n%s", name, arch, source, err, out)
	}
	return file, nil
}
