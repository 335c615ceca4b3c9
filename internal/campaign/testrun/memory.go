package testrun

import (
	"cmp"
	"errors"
	"os"
	"path"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/util/buildsum"
	"raftsim/scenarios"
)

// Memory adds the failures of a subject's tests to the last result of the program that runs the same subject, for its
// replay, shrink and retest. Runners that run one after another may share it.
type Memory struct {
	dir     string
	program func() string
	// findings is in order of appearance. The paths of users' files are absolute.
	findings []*retest.Finding
}

// NewMemory returns a memory in the cache that the environment selects now. program is called after a failure, and
// returns the import path of a main package, or "" if there is none.
func NewMemory(program func() string) *Memory { return &Memory{dir: recall.Dir(), program: program} }

// ShareWith makes [Runner.Run] save its failures for a memory's program, if there is one. Before that program's
// commands, it then prints a faster way to the source lines: this test, with seedFlag.
func (r *Runner) ShareWith(m *Memory, seedFlag string) {
	commands := r.Commands
	r.memory = m
	r.Commands = func(t *testing.T, failed *scenarios.Result) string {
		if r.Source || m.program() == "" {
			return commands(t, failed)
		}
		return explainCommand(t.Name(), seedFlag, failed) + commands(t, failed)
	}
}

var testBuild = sync.OnceValue(buildsum.Executable)

// remember saves the failures of a campaign before they are explained, because an interrupt kills the test binary.
// saveAgain puts them into the order of the digest, once that has them.
func (r *Runner) remember(t *testing.T, campaign *assess.Runner) (saveAgain func()) {
	m := r.memory
	if m == nil || m.dir == "" || gotrace.Wanted() {
		return func() {}
	}
	found, err := recall.FindingsOfTest(campaign, r.Subject, r.Root)
	if len(found) == 0 && err == nil || m.program() == "" {
		return func() {}
	}
	for _, f := range found {
		f.Build = r.Subject.String() + " in go test " + testBuild()
		m.add(f)
	}
	err = errors.Join(err, m.save(r.Digest))
	return func() {
		if err := cmp.Or(err, m.save(r.Digest)); err != nil {
			t.Logf("this failure cannot be saved in the cache, so replay and retest need the name of a run: %v", err)
		}
	}
}

// add merges the built-in tests that fail with one cause. Each of the user's files can be fixed by itself.
func (m *Memory) add(f *retest.Finding) {
	mergeable := func(f *retest.Finding) bool {
		return !filepath.IsAbs(f.Runs[0].Path) && !retest.IsShortfall(f.Runs[0].Symptom.Check)
	}
	for _, earlier := range m.findings {
		if mergeable(earlier) && mergeable(f) && earlier.HasCause(f.Runs[0].Symptom) {
			earlier.AddRuns(f.Runs...)
			return
		}
	}
	m.findings = append(m.findings, f)
}

// save stores the findings, starting with the failure that the digest recommends. digest may be nil.
func (m *Memory) save(digest *Digest) error {
	ordered := m.findings
	if digest != nil && !digest.Empty() {
		first := digest.first()
		i := slices.IndexFunc(ordered, func(f *retest.Finding) bool {
			return f.Runs[0].Symptom.Check == first.check && f.Runs[0].Symptom.Code == first.code
		})
		if i > 0 {
			ordered = slices.Concat(ordered[i:i+1], ordered[:i], ordered[i+1:])
		}
	}
	dirs, err := usersDirectories()
	for _, dir := range dirs {
		store := recall.OpenIn(m.dir, dir, path.Base(m.program()))
		err = errors.Join(err, store.Update(func(last *recall.Result) { last.Add(recall.RelativeTo(dir, ordered)...) }))
	}
	return err
}

// usersDirectories returns the directories of the tested package and of its module, or none outside a module. A last
// result belongs to a working directory, and go test does not say in which one it was started.
func usersDirectories() ([]string, error) {
	working, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	for root := working; ; root = filepath.Dir(root) {
		if userfile.Exists(filepath.Join(root, "go.mod")) {
			return slices.Compact([]string{working, root}), nil
		}
		if root == filepath.Dir(root) {
			return nil, nil
		}
	}
}
