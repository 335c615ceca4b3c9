package rebuild

import (
	"context"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/util/goprobe"
)

// Edited reports whether the subject's code differs from its last commit.
func (t Target) Edited(ctx context.Context) bool {
	program, _, err := t.Instrument(ctx)
	if err != nil {
		return false
	}
	FindEdits(ctx, program.Files)
	return slices.ContainsFunc(program.Functions, func(f goprobe.Function) bool { return program.EditsOf(&f) != nil })
}

// FindEdits sets the Edits of files from git diff HEAD. A file has none without git, a repository or a commit.
func FindEdits(ctx context.Context, files []goprobe.File) {
	changed := map[string][]string{} // by directory, because each may belong to another repository
	for i := range files {
		dir, name := filepath.Split(files[i].Path)
		if changed[dir] == nil {
			changed[dir] = strings.Split(gitDiff(ctx, dir, ".", "--name-only", "--relative", "-z"), "\x00")
		}
		if slices.Contains(changed[dir], name) {
			files[i].Edits = parseHunks(gitDiff(ctx, dir, name, "--unified=0", "--ignore-space-change"))
		}
	}
}

// gitDiff returns the diff of a path, or "" if git fails. It overrides the settings that change the format.
func gitDiff(ctx context.Context, dir, path string, flags ...string) string {
	args := []string{"diff", "--no-color", "--no-ext-diff", "--no-textconv", "--inter-hunk-context=0"}
	cmd := exec.CommandContext(ctx, "git", slices.Concat(args, flags, []string{"HEAD", "--", path})...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "GIT_DIFF_OPTS=", "GIT_LITERAL_PATHSPECS=1")
	out, err := cmd.Output()
	if err != nil {
		return ""
	}
	return string(out)
}

var hunkHeader = regexp.MustCompile(`(?m)^@@ -\S+ \+(\d+)(?:,(\d+))? @@`)

// parseHunks returns the new lines of each hunk in a diff without context.
func parseHunks(diff string) (edits []goprobe.Lines) {
	for _, match := range hunkHeader.FindAllStringSubmatch(diff, -1) {
		first, err := strconv.ParseInt(match[1], 10, 32)
		if err != nil {
			continue
		}
		count, err := strconv.ParseInt(match[2], 10, 32)
		if err != nil { // git omits a count of 1
			count = 1
		}
		if count == 0 { // git names the line before a deletion
			first++
		}
		edits = append(edits, goprobe.Lines{First: int32(first), Last: int32(first + count - 1)})
	}
	return edits
}
