package lab

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"raftsim/internal/util/cachedir"
)

const (
	programName = "lab"
	// buildLifetime is how long a build is kept after its last use.
	buildLifetime = 3 * 24 * time.Hour
)

// BuildEnv returns the environment of the go command. It ignores the user's settings that would change the program.
func BuildEnv() []string {
	return append(cachedir.Environ(), "GOOS=linux", "GOARCH="+runtime.GOARCH, "CGO_ENABLED=0", "GO111MODULE=on",
		"GOWORK=off", "GOFLAGS=-trimpath -buildvcs=false -mod=readonly")
}

// Build compiles the solution into a server for Linux, and returns its path. flags are passed to go build. The
// program does not depend on the solution's directory. Its path in cache depends on its contents, so a new build does
// not disturb a command that is still running. progress is called before each package that Go has not cached.
func (s *Solution) Build(
	ctx context.Context, cache string, progress func(Progress), flags ...string,
) (program string, err error) {
	if err := os.MkdirAll(cache, 0o700); err != nil {
		return "", err
	}
	work, err := os.MkdirTemp(cache, "new-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	o, err := s.overlay()
	if err != nil {
		return "", err
	}
	index, err := o.write(work, s.Root)
	if err != nil {
		return "", err
	}
	built := filepath.Join(work, programName)
	latest := filepath.Join(cache, "latest-"+contentName([]byte(strings.Join(s.Files(), "\n"))))
	if err := restore(latest, built); err != nil {
		return "", err
	}
	args := slices.Concat([]string{"build", "-v", "-overlay", index, "-o", built}, flags, []string{"./" + mainPackage})
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = s.Root, append(BuildEnv(), "PWD="+s.Root)
	output := &buildOutput{module: s.module, report: progress}
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Run(); err != nil {
		return "", s.compileError(output.String(), work, err)
	}
	program, err = keep(built, cache)
	if err != nil {
		return "", err
	}
	return program, os.WriteFile(latest, []byte(program), 0o600)
}

func contentName(contents []byte) string { return fmt.Sprintf("%.12x", sha256.Sum256(contents)) }

// restore copies the program that the file latest names, if that is intact, to the target of a build. The go command
// compares the target's build ID with all inputs, and does not link if they are unchanged. A hard link would not do,
// because the go command touches the target, which would invalidate the cached start-up check.
func restore(latest, target string) error {
	program, err := os.ReadFile(latest)
	if err != nil {
		return nil // the first build
	}
	contents, err := os.ReadFile(string(program))
	if err != nil || !strings.Contains(string(program), contentName(contents)) {
		return nil
	}
	return os.WriteFile(target, contents, 0o777)
}

// write stores the files under dir/src, and returns the value of the go command's -overlay.
func (o overlay) write(dir, root string) (string, error) {
	replace := map[string]string{}
	for _, path := range slices.Sorted(maps.Keys(o)) {
		replace[path] = ""
		if o[path] == "" {
			continue
		}
		replace[path] = filepath.Join(dir, "src", strings.TrimPrefix(path, root))
		if err := os.MkdirAll(filepath.Dir(replace[path]), 0o700); err != nil {
			return "", err
		}
		if err := os.WriteFile(replace[path], []byte(o[path]), 0o600); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	index := filepath.Join(dir, "overlay.json")
	return index, errors.Join(err, os.WriteFile(index, text, 0o600))
}

// compileError quotes the compiler, with the names of the user's files instead of their copies.
func (s *Solution) compileError(output, work string, err error) error {
	text := ""
	for line := range strings.Lines(output) {
		if _, rest, ok := strings.Cut(line, filepath.Join(filepath.Base(work), "src")+string(filepath.Separator)); ok {
			line = rest
		}
		if !strings.HasPrefix(line, "# ") {
			text += "\n    " + strings.TrimSpace(line)
		}
	}
	if text == "" {
		return fmt.Errorf("go build: %w", err)
	}
	if strings.Contains(text, "_gen.go") || strings.Contains(text, "Persister") || strings.Contains(text, "labrpc.") {
		text += "\nraftsim replaces labrpc, the persister and the tester, so keep their interfaces and " + makeSignature
	}
	return fmt.Errorf("the solution in %s does not compile:%s", s.Root, text)
}

// keep moves a program into the cache, and removes the expired ones. It leaves an equal program untouched, so that
// its cached start-up check stays valid.
func keep(built, cache string) (string, error) {
	contents, err := os.ReadFile(built)
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, contentName(contents))
	program, now := filepath.Join(dir, "bin", programName), time.Now()
	if _, err := os.Stat(program); err != nil {
		if err := errors.Join(os.MkdirAll(filepath.Dir(program), 0o700), os.Rename(built, program)); err != nil {
			return "", err
		}
	}
	if err := os.Chtimes(dir, now, now); err != nil {
		return "", err
	}
	entries, err := os.ReadDir(cache)
	for _, entry := range entries {
		if info, statErr := entry.Info(); statErr == nil && now.Sub(info.ModTime()) > buildLifetime {
			err = errors.Join(err, os.RemoveAll(filepath.Join(cache, entry.Name())))
		}
	}
	return program, err
}
