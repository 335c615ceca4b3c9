package main_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/testrun"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/server"
)

type recordedTest struct {
	testing.TB
	text string
}

func (r *recordedTest) Errorf(format string, args ...any) { r.text += fmt.Sprintf(format, args...) }

func TestStartupCheckPointsToTheServersBug(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	under, _, err := server.OpenContext(survey.ReportingBugs(t.Context()), file, "-members", "-bug=apply-panics")
	require.NoError(t, err)
	// Any other caller could run only scenarios that pass. It gets the error, even if the profile is cached.
	_, err = server.Open(file, "-members", "-bug=apply-panics")
	require.ErrorContains(t, err, "look for a bug in the server")
	require.ErrorContains(t, err, "raftsim replay cases/election --seed 1")
	// The request's own scenario ends before the first entry.
	short, err := scenarios.Parse("short.yaml", []byte("name: short\nduration: 1ms\ntimeline: [{at: 0s, crash: all}]\n"))
	require.NoError(t, err)
	q := assess.Request{Tests: assess.TestsOf(short), Seeds: script.Seeds{{First: 1, Last: 1}}, WithStartup: true}
	q.Sweep.Run.Subject = under
	campaign := assess.NewRunner(q)
	require.NoError(t, campaign.Run(t.Context()))
	require.Equal(t, "no-panic/halt", campaign.Leading().Example.ID)
	require.Equal(t, "cases/election", campaign.Leading().Example.File)

	known, err := triage.ParseKnown("known.yaml", []byte(triage.SymptomOf(campaign.Leading().Example).Cause().Entry()))
	require.NoError(t, err)
	testrun.CheckStartup(t, under, known)
	test := &recordedTest{TB: t}
	testrun.CheckStartup(test, under, nil)
	require.Contains(t, test.text, "no-panic/halt")

	// The built-in Raft passes the run that should repeat the failure.
	caps := new(subject.Subject).Capabilities()
	caps.StartupCase, caps.StartupSeed = "cases/election", 1
	q.Sweep.Run.Subject = &subject.Subject{Name: "flaky", Declared: &caps}
	require.ErrorContains(t, assess.NewRunner(q).Run(t.Context()), "no longer repeats")
	_, err = assess.StartupFailure(t.Context(), q.Sweep.Run.Subject, nil)
	require.ErrorContains(t, err, "no longer repeats")

	_, err = server.Open(file, "-members", "-bug=apply-drops-writes")
	require.ErrorContains(t, err, "had acknowledged the write of that value")

	_, err = server.Open(file, "-no-such-flag")
	require.ErrorContains(t, err, "exited with code 2")
	require.NotContains(t, err.Error(), "look for a bug in the server")
}

func TestExitedNodeIsNotTakenForAWrongPort(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	// n1 has no majority, so the check cannot pass before the exits, and n1 has campaigned by then.
	const exits = "{command: [sh, -c, 'sleep 3; exit 7']}"
	text = append(text, "nodes: {n2: "+exits+", n3: "+exits+"}\n"...)
	require.NoError(t, os.WriteFile(file, text, 0o600))
	_, err = server.Open(file)
	require.ErrorContains(t, err, "exited with code 7")
	require.NotContains(t, err.Error(), "check the ports")
}
