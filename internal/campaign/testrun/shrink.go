package testrun

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// minimalFile is the artifact that holds a shrunk scenario.
const minimalFile = "minimal.yaml"

// failsAlone reports whether a minimal file has its failure with nothing but the subject, as suite.Retest runs it.
func failsAlone(m *shrink.Minimum, run scenarios.Options) bool {
	alone := scenarios.Options{Subject: run.Subject, Mutant: run.Mutant, Elsewhere: run.Elsewhere, Continue: run.Continue}
	r := scenarios.File{Path: minimalFile, Scenario: m.Scenario}.Run(m.Result.Seed, alone)
	return r.Property == m.Result.Property && r.Code == m.Result.Code
}

// shrinkFailure logs the smallest scenario that fails like a run, and its account. If it fails by itself, it becomes
// one of the test's artifacts. The search stops at half of the time that -timeout has left.
func shrinkFailure(t *testing.T, f scenarios.File, failed *scenarios.Result, run scenarios.Options) {
	t.Helper()
	if verdict.ShrinkCommand(failed).Verb == "" {
		return
	}
	o := shrink.Options{Run: run}
	if end, limited := t.Deadline(); limited {
		stop := time.Now().Add(time.Until(end) / 2)
		o.Stop = func() bool { return time.Now().After(stop) }
	}
	if !run.Subject.Capabilities().Has(capability.Reference) && run.Script == nil {
		o.Sound = shrink.Sound
	}
	m, err := shrink.Shrink(f, failed.Seed, o)
	if err != nil {
		t.Errorf("cannot shrink the run: %v", err)
		return
	}
	if x := account(scenarios.File{Path: minimalFile, Scenario: m.Scenario}, &m.Result, run); len(x.Lines) > 0 {
		defer t.Log(x.Text())
	}
	if !failsAlone(m, run) {
		t.Logf("this smaller scenario fails only with the test's script or options, so keep the test itself:\n%s",
			script.Format(shrink.Passing(m.Scenario, run.Subject)))
		return
	}
	t.Logf("%s, which suite.Retest turns into a regression test:\n%s", minimalFile, m.Format())
	if err := os.WriteFile(filepath.Join(t.ArtifactDir(), minimalFile), m.Format(), 0o666); err != nil {
		t.Error(err)
	}
}
