// Package rebuild builds a copy of the running program in which the subject's code has probes, and gets a trace from
// it. The probes are an overlay, so no source file changes, and Go's cache makes later builds short. It also
// builds the copy that a debugger runs.
package rebuild

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/explain/gotrace"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cachedir"
	"raftsim/internal/util/goprobe"
	"raftsim/internal/util/mainfiles"
	"raftsim/scenarios/subject"
)

// Variable is the environment variable that, set to "off", prevents the builds that the user has not asked for.
const Variable = "RAFTSIM_SOURCE_LINES"

// Automatic reports whether a replay may build a program without being asked for source lines.
func Automatic() bool { return os.Getenv(Variable) != "off" }

// Target is a program to build.
type Target struct {
	// Dir is a directory of the main module, or "" for the current one.
	Dir string
	// Package is the import path of a main package or, if Test is set, of the tested package.
	Package string
	Test    bool
	// Files, if not nil, are built instead of Package. They are absolute paths within Dir.
	Files []string
	// Args are passed to the program.
	Args []string
	// BuiltIn puts the probes in the built-in Raft, instead of the user's code and its Raft library.
	BuiltIn bool
	// Edits replaces files, by their slash-separated paths relative to Dir.
	Edits map[string][]byte
}

// Applies reports whether a subject may be Go code in this program.
func Applies(s *subject.Subject) bool {
	return s == nil || s.Declared == nil && !s.Server
}

// BuiltIn returns the smallest program that runs the built-in Raft, in a source tree of raftsim.
func BuiltIn(dir string, edits map[string][]byte) Target {
	return Target{Dir: dir, Package: "raftsim/internal/builtin/traced", BuiltIn: true, Edits: edits}
}

// Self returns the running program, which tests a subject. On the main goroutine, it also finds the source outside the
// current directory.
func Self(s *subject.Subject) Target {
	caps := s.Capabilities()
	t := Target{Package: ".", Test: testing.Testing(), BuiltIn: caps.Has(capability.Internals) && caps.Application == nil}
	main := mainfiles.Main()
	if main != "" {
		t.Dir = filepath.Dir(main)
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		name := info.Path
		if t.Test {
			name = strings.TrimSuffix(name, ".test") // the test of a main package lacks the suffix
		}
		if name != mainfiles.Package && name != "" {
			t.Package = name
		} else if main != "" && !t.Test {
			t.Files = mainfiles.Of(main)
		}
	}
	return t
}

// ErrNoGo is the reason for missing source lines without a toolchain.
var ErrNoGo = errors.New("they need a build with probes, and the go command is not in PATH")

// Trace builds the target, and has it answer a request; see [gotrace.Tracer].
func (t Target) Trace(ctx context.Context, q gotrace.Request) (_ *goprobe.Program, _ *gotrace.Trace, err error) {
	if _, err := exec.LookPath("go"); err != nil {
		return nil, nil, ErrNoGo
	}
	work, err := os.MkdirTemp("", "raftsim-probes-")
	if err != nil {
		return nil, nil, fmt.Errorf("the build has no temporary directory: %w", err)
	}
	defer func() {
		if ctx.Err() != nil {
			err = errors.New("the build with probes was interrupted")
		}
		err = errors.Join(err, os.RemoveAll(work))
	}()
	program, files, err := t.Instrument(ctx)
	if err != nil {
		return nil, nil, err
	}
	if t.Edits == nil { // a mutant's lines are not those in the working tree
		FindEdits(ctx, program.Files)
	}
	binary, err := t.Build(ctx, work, files)
	if err != nil {
		return nil, nil, fmt.Errorf("the build with probes failed: %w", err)
	}
	trace, err := t.ask(ctx, work, binary, q)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil, errors.New("the build with probes did not repeat the run; the test may not be deterministic")
	} else if err != nil {
		return nil, nil, fmt.Errorf("the build with probes did not repeat the run: %w", err)
	}
	return program, trace, nil
}

func (t Target) ask(ctx context.Context, work, binary string, q gotrace.Request) (*gotrace.Trace, error) {
	return gotrace.Ask(work, q, func(env string) error {
		cmd := exec.CommandContext(ctx, binary, t.Args...)
		cmd.Env = append(os.Environ(), env)
		_, err := output(cmd)
		return err
	})
}

// Build compiles the target with an overlay, and returns the path of the executable in the directory work.
func (t Target) Build(ctx context.Context, work string, files Overlay) (string, error) {
	return t.build(ctx, work, files, "-ldflags=-s -w")
}

func (t Target) build(ctx context.Context, work string, files Overlay, flags ...string) (string, error) {
	overlay, err := files.write(work)
	if err != nil {
		return "", err
	}
	binary, verb := filepath.Join(work, "probed.exe"), "build"
	args := append([]string{"-overlay", overlay, "-o", binary}, flags...)
	if t.Test {
		verb, args = "test", append(args, "-c", "-vet=off")
	}
	if added := filepath.Join(t.Dir, declarationsFile); t.Files != nil && files[added] != nil {
		t.Files = append(slices.Clip(t.Files), added)
	}
	_, err = t.goCommand(ctx, verb, args...)
	return binary, err
}

// goCommand runs a go command on the target. It repeats the flags of the running program's build that select files or
// entries of Go's cache.
func (t Target) goCommand(ctx context.Context, verb string, args ...string) ([]byte, error) {
	flags := []string{verb, "-pgo=off", "-buildvcs=false"}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "-tags" || s.Key == "-trimpath" {
				flags = append(flags, s.Key+"="+s.Value)
			}
		}
	}
	if t.Files != nil {
		return t.runGo(ctx, slices.Concat(flags, args, t.Files)...)
	}
	return t.runGo(ctx, slices.Concat(flags, args, []string{t.Package})...)
}

func (t Target) runGo(ctx context.Context, args ...string) ([]byte, error) {
	cmd := exec.CommandContext(ctx, "go", args...)
	cmd.Dir, cmd.Env = t.Dir, append(cachedir.Environ(), "GOPROXY=off") // a replay downloads nothing
	return output(cmd)
}

// output runs a command. An error is the first line of its diagnostics.
func output(cmd *exec.Cmd) ([]byte, error) {
	var diagnostics bytes.Buffer
	cmd.Stderr = &diagnostics
	out, err := cmd.Output()
	if err == nil {
		return out, nil
	}
	for line := range strings.Lines(diagnostics.String()) {
		if !strings.HasPrefix(line, "#") {
			return nil, errors.New(cmp.Or(strings.TrimRight(line, ":\r\n"), err.Error()))
		}
	}
	return nil, err
}
