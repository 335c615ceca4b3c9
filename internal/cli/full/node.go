package full

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/wasi"
	"raftsim/internal/hosts/wasi/wasinode"
	"raftsim/internal/linux/image"
	"raftsim/scenarios/subject"
)

// takeNode removes --node and its related flags from a command line, and makes the program the subject. It runs before
// the command is parsed, so commands treat the program like a subject that was compiled in.
func takeNode(ctx context.Context, s console.Streams, args []string) (console.Streams, []string, error) {
	var flags nodeFlags
	if len(args) == 0 || s.HasOwnSubject() {
		return s, args, nil
	}
	if !slices.Contains(console.SubjectCommands, args[0]) {
		s.Delegate = containerized(args, flags)
		return s, args, nil
	}
	rest, err := flags.take(args)
	s.SubjectFlags, s.SubjectFiles = strings.Join(flags.typed, " "), flags.files(ctx)
	if flags.compose.build {
		s.BuildFlag = "--" + buildFlag
	}
	if flags.container {
		s.SubjectFlags = "--" + containerFlag + " " + s.SubjectFlags
	}
	if s.Remote == nil && (flags.container || needsContainer(false) && flags.native()) {
		s.Delegate = containerized(args, flags)
		return s, rest, err
	}
	ctx = image.WithSources(ctx, flags.compose.images)
	if err == nil && flags.server != "" {
		s, err = openServer(ctx, s, flags.server, startupOptionsOf(rest))
	}
	if err == nil && flags.lab != "" {
		s, err = openLab(ctx, s, flags.lab, startupOptionsOf(rest))
	}
	if err == nil && flags.compose.files != nil {
		s, err = openCompose(ctx, s, &flags.compose, startupOptionsOf(rest))
	}
	if err != nil || flags.path == "" {
		return s, rest, err
	}
	if s.Subject, err = openNode(s, flags.path, flags.profile); err != nil {
		return s, nil, fmt.Errorf("--node: %w", err)
	}
	if t := s.Subject.Timing; t.Fixed() && !flags.profile.Timing.Fixed() {
		s.Sayf("%s took %v to fail over, so that is assumed to be its election timeout; "+
			"set --node-election to override\n", flags.path, t.ElectionMin)
	}
	return s, rest, nil
}

func openNode(s console.Streams, path string, profile wasinode.Profile) (*subject.Subject, error) {
	if isNative(path) {
		return openNativeNode(s, path, profile)
	}
	defer s.Busy("compiling " + path + ", which takes a while the first time")()
	program, err := wasi.Open(path, wasinode.Memory)
	if err != nil {
		return nil, err
	}
	return wasinode.SubjectWith(nameOf(path), program, profile), nil
}

// isNative reports whether a program is an ELF file, a script, or a command on PATH.
func isNative(path string) bool {
	if !isFile(path) {
		_, err := exec.LookPath(path)
		return err == nil
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	var magic [4]byte
	_, err = io.ReadFull(f, magic[:])
	return errors.Join(err, f.Close()) == nil && (string(magic[:]) == "\x7fELF" || string(magic[:2]) == "#!")
}

// isFile reports whether a path exists and is no directory.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir()
}

// addNode declares the flags for help and completion.
func addNode(cmd *cobra.Command) { new(nodeFlags).declare(cmd.Flags()) }

var unnamable = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// nameOf names a subject after its file.
func nameOf(file string) string {
	name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
	name = strings.TrimLeft(unnamable.ReplaceAllString(name, "-"), ".-")
	if name == "" || strings.EqualFold(name, "raftsim") {
		return "program"
	}
	return name
}
