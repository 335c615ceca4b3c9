package native

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"debug/elf"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/runcache"
	"raftsim/internal/linux/abi"
	"raftsim/internal/util/activity"
)

// Guests see the user's files at fixed paths, so that a seed does not depend on where they are.
const (
	// AppDir is the guest's path of the directory of the server file or node program.
	AppDir = "/app"
	binDir = "/raftsim"
)

// Programs locates the programs of a subject before any run, and hashes them.
type Programs struct {
	// Consulted is called as [kernel.Config.Consulted] is, unless it is nil.
	Consulted func(realPath string, listed bool)
	// Meter, if set, follows the hosts of all runs.
	Meter *activity.Meter
	// Files holds the real paths that any host has consulted.
	Files runcache.Files

	dir    string
	mounts map[string]string
	main   string
	// hashes holds the SHA-256 of each input, the main program's first.
	hashes [][sha256.Size]byte
	// images holds the short IDs of the container images.
	images []string
}

// NewPrograms returns a set whose relative paths start at dir, which guests see as [AppDir]. dir may be empty.
func NewPrograms(dir string) (*Programs, error) {
	p := &Programs{mounts: map[string]string{}}
	if dir == "" {
		return p, nil
	}
	var err error
	p.dir, err = filepath.Abs(dir)
	p.mounts[AppDir] = p.dir
	return p, err
}

// consult is the [kernel.Config.Consulted] of every host.
func (p *Programs) consult(realPath string, listed bool) {
	p.Files.Consult(realPath, listed)
	if p.Consulted != nil {
		p.Consulted(realPath, listed)
	}
}

// Main returns the real path of the first program that was located.
func (p *Programs) Main() string { return p.main }

// SetMain sets the result of [Programs.Main], unless a program has been located before.
func (p *Programs) SetMain(realPath string) { p.main = cmp.Or(p.main, realPath) }

// RealPath returns the absolute path of a file, which may be relative to the directory.
func (p *Programs) RealPath(name string) string {
	if filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(p.dir, name)
}

// AddImage includes an image in the version, by its digest.
func (p *Programs) AddImage(digest string) {
	p.Hash([]byte(digest))
	if id := fmt.Sprintf("%.12s", strings.TrimPrefix(digest, "sha256:")); !slices.Contains(p.images, id) {
		p.images = append(p.images, id)
	}
}

// Hash includes data in the version.
func (p *Programs) Hash(data []byte) { p.addHash(sha256.Sum256(data)) }

func (p *Programs) addHash(sum [sha256.Size]byte) {
	if !slices.Contains(p.hashes, sum) {
		p.hashes = append(p.hashes, sum)
	}
}

// Version returns a prefix of the main program's SHA-256, or else the IDs of the images as Docker abbreviates them,
// followed by a hash of any other inputs.
func (p *Programs) Version() string {
	version := p.hash()
	if stopsEveryCall() { // which changes runs
		version += " with " + stopSetting
	}
	return version + abi.Native().VersionSuffix()
}

func (p *Programs) hash() string {
	if p.images != nil {
		return fmt.Sprintf("image:%s+%.3x", strings.Join(p.images, ","), sha256.Sum256(fmt.Appendf(nil, "%x", p.hashes)))
	}
	version := fmt.Sprintf("%.6x", p.hashes[0])
	if len(p.hashes) > 1 {
		version += fmt.Sprintf("+%.3x", sha256.Sum256(fmt.Appendf(nil, "%x", p.hashes[1:])))
	}
	return version
}

// Identity describes the inputs in full, with their real locations.
func (p *Programs) Identity() string {
	return fmt.Sprintf("%x %q %v", p.hashes, p.mounts, stopsEveryCall())
}

// Resolve returns a command line as the guest needs it: the program and every argument that names a file in the
// directory become guest paths, and "#!/usr/bin/env" is resolved with the user's PATH.
func (p *Programs) Resolve(args []string) ([]string, error) {
	resolved, err := p.program(args[0], true)
	if err != nil {
		return nil, err
	}
	for _, arg := range args[1:] {
		file := filepath.Join(p.dir, arg)
		if info, err := os.Stat(file); p.dir != "" && !filepath.IsAbs(arg) && err == nil && info.Mode().IsRegular() {
			data, err := os.ReadFile(file)
			if err != nil {
				return nil, err
			}
			p.Hash(data)
			if strings.ContainsAny(arg, "./") { // a bare word is more likely a subcommand
				arg = p.guestPath(file)
			}
		}
		resolved = append(resolved, arg)
	}
	return resolved, nil
}

func (p *Programs) program(name string, followEnv bool) ([]string, error) {
	file, err := p.find(name)
	if err != nil {
		return nil, err
	}
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	command, err := p.openedProgram(name, f, followEnv)
	return command, errors.Join(err, f.Close())
}

// openedProgram hashes a program, which may be too large to copy, and returns the words that start it.
func (p *Programs) openedProgram(name string, f *os.File, followEnv bool) ([]string, error) {
	file, hash, head := f.Name(), sha256.New(), make([]byte, 1024)
	size, err := f.Read(head)
	if err == nil {
		_, err = io.Copy(hash, io.MultiReader(bytes.NewReader(head[:size]), f))
	}
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	p.addHash([sha256.Size]byte(hash.Sum(nil)))
	p.main = cmp.Or(p.main, file)
	guest := p.guestPath(file)
	if script, ok := bytes.CutPrefix(head[:size], []byte("#!")); ok {
		line, _, _ := bytes.Cut(script, []byte("\n"))
		words := strings.Fields(string(line))
		if !followEnv || len(words) != 2 || filepath.Base(words[0]) != "env" {
			return []string{guest}, nil
		}
		interpreter, err := p.program(words[1], false)
		if err != nil {
			return nil, fmt.Errorf("the interpreter of %s: %w", name, err)
		}
		return append(interpreter, guest), nil
	}
	binary, err := elf.NewFile(f)
	native := abi.Native()
	if err != nil {
		return nil, fmt.Errorf("%s is neither a %s executable nor a script with a #! line", name, native.Platform())
	}
	if binary.Machine != native.ELF {
		return nil, fmt.Errorf("%s is built for another CPU (%v); build it for %s", name, binary.Machine, native.Platform())
	}
	// Interpreters and launchers find their libraries relative to their own path. Go binaries can be moved.
	if moved := binDir + "/" + filepath.Base(file); binary.Section(".go.buildinfo") != nil {
		if taken := p.mounts[moved]; taken == "" || taken == file {
			guest, p.mounts[moved] = moved, file
		}
	}
	return []string{guest}, nil
}

// ErrNoProgram reports that an executable does not exist.
var ErrNoProgram = errors.New("cannot find the program")

// find returns the absolute path of an executable.
func (p *Programs) find(name string) (string, error) {
	if rest, ok := strings.CutPrefix(name, "{here}/"); ok {
		name = "./" + rest
	}
	if strings.Contains(name, "/") {
		file, err := filepath.Abs(name)
		if p.dir != "" && !filepath.IsAbs(name) {
			file = filepath.Join(p.dir, name)
		}
		if err != nil {
			return "", err
		}
		if _, err := os.Stat(file); err != nil {
			return "", fmt.Errorf("%w %s", ErrNoProgram, file)
		}
		if _, err := exec.LookPath(file); err != nil {
			return "", fmt.Errorf("%s is not an executable file; see chmod +x", file)
		}
		return file, nil
	}
	candidates := []string{name, "/usr/sbin/" + name}
	if self, err := os.Executable(); err == nil {
		candidates = append(candidates, filepath.Join(filepath.Dir(self), name))
	}
	for _, candidate := range candidates {
		if file, err := exec.LookPath(candidate); err == nil {
			return file, nil
		}
	}
	return "", fmt.Errorf("%w %q on PATH; install it, or give its path", ErrNoProgram, name)
}

func (p *Programs) guestPath(file string) string {
	if rel, err := filepath.Rel(p.dir, file); err == nil && filepath.IsLocal(rel) {
		return AppDir + "/" + filepath.ToSlash(rel)
	}
	return file
}
