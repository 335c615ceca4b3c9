package recall

import (
	"path/filepath"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file converts the failures of go test, which another program reads, possibly in another directory.

// FindingsOfTest returns a finding for each new cause and shortfall of one test. A user's file, whose path is
// relative to root, gets its absolute path.
func FindingsOfTest(campaign *assess.Runner, under *subject.Subject, root string) (all []*retest.Finding, err error) {
	if root, err = filepath.Abs(root); err != nil {
		return nil, err
	}
	add := func(f *retest.Finding, file scenarios.File) {
		f.TestedSubject = nameOf(under)
		f.Runs[0].SaveBase(under)
		if usersFile(file) && !filepath.IsAbs(file.Path) {
			f = withPaths(f, func(path string) string { return filepath.Join(root, path) })
		}
		all = append(all, f)
	}
	for _, f := range campaign.Causes() {
		if f.Known == nil && retest.Retestable(string(f.Cause.Verdict), f.Cause.Check) {
			add(storedForm(campaign.Assessment, under, f.Shortest, f), f.File)
		}
	}
	for _, s := range campaign.Shortfalls() {
		add(retest.FindingOf(s), s.File)
	}
	return all, nil
}

// RelativeTo returns copies of findings that name their files as a command in a directory would.
func RelativeTo(dir string, findings []*retest.Finding) (copies []*retest.Finding) {
	for _, f := range findings {
		copies = append(copies, withPaths(f, func(path string) string {
			if relative, err := filepath.Rel(dir, path); err == nil {
				return relative
			}
			return path
		}))
	}
	return copies
}

func withPaths(f *retest.Finding, convert func(string) string) *retest.Finding {
	copied := *f
	copied.Runs = slices.Clone(f.Runs)
	for i := range copied.Runs {
		run := &copied.Runs[i]
		if path := convert(run.Path); path != run.Path {
			run.Path, run.Symptom.Path = path, path
		}
	}
	return &copied
}

func nameOf(under *subject.Subject) string {
	if under == nil {
		return "the built-in Raft"
	}
	return under.Name
}

// For returns a store that omits go test's findings for other subjects. A module may test several subjects and have a
// program for only one, whose passes say nothing about the others.
func (s Store) For(under *subject.Subject) Store {
	s.subject = nameOf(under)
	return s
}

// foreign reports whether go test has saved a finding for another subject than the store's.
func (s Store) foreign(f *retest.Finding) bool {
	return s.subject != "" && f.TestedSubject != "" && f.TestedSubject != s.subject
}
