// Package lifecycle follows a bug through a user's commands: find, shrink, make a harmless edit, replay, fix, retest,
// keep, and undo the fix. Only tests import it.
package lifecycle

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/util/cmdline"
)

// Version is a state of the subject's source.
type Version int

// The versions. Edited has the bug and a harmless edit that changes timing, and Fixed only that edit.
const (
	Buggy Version = iota
	Edited
	Fixed
)

// Bug is a subject with a bug.
type Bug struct {
	// Program is raftsim, and Flags select the subject.
	Program string
	Flags   []string
	// Install puts a version in place, and returns the environment variables that it needs.
	Install func(Version) []string
	// Find holds the arguments with which raftsim run finds the bug. If Check is set, that check must fail.
	Find  []string
	Check string
	// Expected is set if Find starts with a file that expects the violation, because earlier checks must be off.
	Expected bool
	// Scripted allows a scenario that forces every election, so that the edit leaves its run as it is.
	Scripted bool
	// ShrinkRuns bounds shrinking.
	ShrinkRuns int
	// MinimalFlags are added to the retest that keeps the minimal file.
	MinimalFlags []string
}

// The exit codes.
const pass, violation = 0, 1

// run holds some fields of the JSON of a run.
type run struct {
	Verdict, Property, Code, Replay, Fingerprint string
	Seed                                         uint64
	Fields                                       struct{ Outside string }
}

type session struct {
	Bug
	t   *testing.T
	dir string
	env []string
}

// Follow fails the test unless every command gives the right answer.
func Follow(t *testing.T, b Bug) {
	s := &session{Bug: b, t: t, dir: t.TempDir(), env: b.Install(Buggy)}
	if b.Expected {
		s.followExpected()
		return
	}
	runs := s.runs(violation, append([]string{"run"}, b.Find...)...)
	i := slices.IndexFunc(runs, func(r run) bool {
		// A violation that the scenario expects has no replay command.
		return r.Verdict == "violation" && r.Replay != "" && (b.Check == "" || r.Property == b.Check)
	})
	require.GreaterOrEqual(t, i, 0, "no run violates %s: %v", b.Check, runs)
	found := runs[i]
	c := cmdline.Parse(found.Replay)
	printed := append(strings.Fields(string(c.Seeds)), c.Scenario, "--failure", c.Failure)
	require.Equal(t, found, s.runs(violation, append([]string{"replay"}, printed...)...)[0])
	s.exits(pass, append([]string{"shrink", "-o", "minimal.yaml", "--runs", strconv.Itoa(b.ShrinkRuns)}, printed...)...)

	s.env = b.Install(Edited)
	for _, saved := range [][]string{printed, {"--failure", c.Failure}} {
		again := s.runs(violation, append([]string{"replay"}, saved...)...)[0]
		require.Equal(t, found.Property+"/"+found.Code, again.Property+"/"+again.Code)
		require.True(t, b.Scripted || found.Fingerprint != again.Fingerprint, "the edit has not changed the run")
	}
	require.Equal(t, found.Property, s.runs(pass, "replay", "minimal.yaml")[0].Property)
	s.exits(violation, "retest", "minimal.yaml")

	s.env = b.Install(Fixed)
	s.exits(pass, "retest", "--failure", c.Failure, "--keep", "whole")
	kept := []string{"whole"}
	// A fault outside the model, such as a lying disk, can shrink to a scenario that no Raft survives.
	if found.Fields.Outside == "" {
		s.exits(pass, append([]string{"retest", "minimal.yaml", "--keep", "minimal"}, b.MinimalFlags...)...)
		kept = append(kept, "minimal")
	}
	s.exits(pass, append([]string{"run"}, kept...)...)

	s.env = b.Install(Edited)
	for _, dir := range kept {
		s.exits(violation, "run", dir, "--first")
	}
}

// followExpected is [Follow] for a bug that passes its file. The kept test has every check, so any may fail it.
func (s *session) followExpected() {
	out, _ := s.command(append([]string{"run", "--json"}, s.Find...)...).Output() // seeds without the violation fail
	var found run
	for line := range bytes.Lines(out) {
		require.NoError(s.t, json.Unmarshal(line, &found))
		if found.Property == s.Check {
			break
		}
	}
	require.Equal(s.t, s.Check, found.Property, "%s", out)
	seed := strconv.FormatUint(found.Seed, 10)
	s.exits(pass, "shrink", s.Find[0], "--seed", seed, "-o", "minimal.yaml", "--runs", strconv.Itoa(s.ShrinkRuns))

	s.env = s.Install(Edited)
	require.Equal(s.t, s.Check, s.runs(pass, "replay", "minimal.yaml")[0].Property)
	s.exits(violation, "retest", "minimal.yaml")

	s.env = s.Install(Fixed)
	s.exits(pass, "retest", "minimal.yaml", "--keep", "minimal")
	s.exits(pass, "run", "minimal")

	s.env = s.Install(Edited)
	s.exits(violation, "run", "minimal", "--first")
}

func (s *session) command(args ...string) *exec.Cmd {
	cmd := exec.CommandContext(s.t.Context(), s.Program, slices.Concat(args, s.Flags)...)
	cmd.Dir = s.dir
	cmd.Env = slices.Concat(os.Environ(), s.env, []string{recall.Variable + "=" + filepath.Join(s.dir, "cache")})
	return cmd
}

// exits runs a command, requires an exit code, and returns the standard output.
func (s *session) exits(code int, args ...string) []byte {
	s.t.Helper()
	cmd := s.command(args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NotNil(s.t, cmd.ProcessState, err)
	s.t.Logf("%v: %v of CPU time", args, cmd.ProcessState.UserTime()+cmd.ProcessState.SystemTime())
	require.Equal(s.t, code, cmd.ProcessState.ExitCode(), "%v: %v\n%s%s", args, err, &stderr, out)
	return out
}

// runs is like exits, and returns the runs that the command prints with --json.
func (s *session) runs(code int, args ...string) (all []run) {
	s.t.Helper()
	for line := range bytes.Lines(s.exits(code, append(args, "--json")...)) {
		var r run
		require.NoError(s.t, json.Unmarshal(line, &r))
		all = append(all, r)
	}
	require.NotEmpty(s.t, all)
	return all
}
