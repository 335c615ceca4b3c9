package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"raftsim/internal/campaign/recall"
)

// A side is one of the two builds. It indexes an array with a value for each.
type side int

const (
	released side = iota
	current
	sides
)

func (s side) String() string { return [sides]string{"release", "current"}[s] }

const mutationDir = "internal/campaign/mutation"

// A workspace holds both builds and the subjects' programs.
type workspace struct {
	dir     string
	sources [sides]string
}

func newWorkspace(ctx context.Context, dir, release string) (*workspace, error) {
	last, err := os.ReadFile(".ci/last-release")
	if err != nil {
		return nil, fmt.Errorf("run this in the repository's root: %w", err)
	}
	if release == "" {
		release = strings.TrimSpace(string(last))
	}
	root, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	w := &workspace{dir: dir, sources: [sides]string{filepath.Join(dir, "source"), root}}
	for name, value := range map[string]string{
		// With -trimpath, Go's cache keeps the release's packages although their directory changes.
		"GOFLAGS": os.Getenv("GOFLAGS") + " -trimpath -buildvcs=false", "CGO_ENABLED": "0",
		"PATH": dir + string(os.PathListSeparator) + os.Getenv("PATH"), recall.Variable: "off", "GOGC": "",
	} {
		if err := os.Setenv(name, value); err != nil {
			return nil, err
		}
	}
	fmt.Printf("building %s and this tree\n", release)
	const testRaft, small = "./internal/selftest/testraft", "./scenarios/subjects/small/cmd/raftsim-small"
	archive := filepath.Join(dir, "source.tar")
	commands := [][]string{
		{"git", "archive", "--prefix=source/", "-o", archive, release},
		{"tar", "-xf", archive, "-C", dir},
		{"go", "build", "-o", dir, testRaft, "./cmd/raftd"},
		{"cp", testRaft + "/server.yaml", testRaft + "/members.yaml", dir},
		{"ln", "-s", root, filepath.Join(dir, "tree")},
		{"cp", "-r", filepath.Join(dir, codedLab), filepath.Join(dir, "repaired")},
		{"sed", "-i", "s/if newTerm {/if newTerm || true {/", filepath.Join(dir, "repaired/raft/raft.go")},
	}
	for s := range sides {
		commands = append(commands,
			[]string{"go", "-C", w.sources[s], "build", "-o", w.program(s, "") + "/", "./cmd/raftsim", small})
	}
	return w, execute(ctx, append(commands, w.habitCommands()...))
}

// execute runs commands until one fails.
func execute(ctx context.Context, commands [][]string) error {
	for _, args := range commands {
		out, err := exec.CommandContext(ctx, args[0], args[1:]...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%s: %w\n%s", strings.Join(args, " "), err, out)
		}
	}
	return nil
}

// program returns the path of a command of one build.
func (w *workspace) program(s side, name string) string {
	return filepath.Join(w.dir, s.String(), name)
}
