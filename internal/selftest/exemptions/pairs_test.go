// Package exemptions_test tests each named exemption from both sides, through the command `run`.
package exemptions_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/failure"
	"raftsim/internal/util/tier"
	"raftsim/scenarios/subject"
)

// setup is a subject in a scenario. The subject is a key of [families], followed by that family's switches. An empty
// field has the value of the enclosing setup.
type setup struct{ subject, scenario string }

// pair tests one exemption.
type pair struct {
	name string
	// correct must pass, and get the exemption in every run, or in some run if the exemption is for rare bad luck.
	correct setup
	rare    bool
	// denied keeps the exemption from the same behavior, which must then fail with falseAlarm. It omits a declaration,
	// fixes a deadline, or conceals the cause of that behavior from raftsim.
	denied     setup
	falseAlarm string
	// notAGuard replaces denied for a name that only reports a gap. It says why no check could fail without the name.
	notAGuard string
	twins     []twin
}

// twin is the pair's correct subject with a bug.
type twin struct {
	// setup is set for a bug that imitates the reason for the exemption, and leaves that reason out.
	setup
	// bug is a switch, and fails a pattern for the start of its failure's ID.
	bug, fails string
	// exposedIn is set if the exemption hides the bug. The short result must then name the exemption, and the failure
	// must occur in this setup instead.
	exposedIn setup
}

var families = map[string]func(t *testing.T, switches []string) *subject.Subject{
	"raft": openRaft, "wire": openWire, "counter": openCounter, "etcd": openEtcd,
	"store": openStore, "journal": openJournal, "testraft": openTestRaft,
}

var pairs = slices.Concat(progressPairs, clientPairs, timerPairs, wirePairs, applicationPairs, serverPairs, etcdPairs)

func TestEveryExemptionHasAPair(t *testing.T) {
	for _, c := range failure.Caveats() {
		paired := slices.ContainsFunc(pairs, func(p pair) bool { return p.name == c.Name && len(p.twins) > 0 })
		if !paired && !slices.Contains(failure.Retired(), c) {
			t.Errorf("%s has no pair with a broken twin: add one, or retire it if no correct subject needs it", c.Name)
		}
	}
}

func TestEveryGuardPreventsAFalseAlarm(t *testing.T) {
	for _, p := range pairs {
		isGap := slices.ContainsFunc(failure.MissingEvidence(), func(c failure.Caveat) bool { return c.Name == p.name })
		switch denied := p.denied != (setup{}); {
		case !denied && p.notAGuard == "":
			t.Errorf("%s has no correct subject that fails without it: set denied and falseAlarm, or retire it", p.name)
		case denied && p.notAGuard != "":
			t.Errorf("%s prevents a false alarm: remove notAGuard", p.name)
		case !denied && !isGap:
			t.Errorf("%s is a premise or a guess, so it weakens a check: replace notAGuard with denied", p.name)
		}
	}
}

func TestPairs(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, p := range pairs {
		t.Run(p.name, func(t *testing.T) {
			t.Run("correct", func(t *testing.T) {
				failures, exemptions := p.correct.results(t)
				require.Empty(t, failures)
				require.Contains(t, slices.Concat(exemptions...), p.name)
				for _, ofRun := range exemptions {
					require.True(t, p.rare || slices.Contains(ofRun, p.name), "the runs have %v", exemptions)
				}
			})
			if p.denied != (setup{}) {
				t.Run("denied", func(t *testing.T) { p.denied.within(p.correct).requireFailure(t, p.falseAlarm) })
			}
			for _, broken := range p.twins {
				t.Run(broken.bug, func(t *testing.T) { broken.verify(t, p) })
			}
		})
	}
}

func (w twin) verify(t *testing.T, p pair) {
	s := w.within(p.correct)
	if w.exposedIn != (setup{}) {
		code, short := s.with(w.bug).run(t)
		require.NotEqual(t, console.ExitViolation, code, "the bug is caught, so remove exposedIn:\n%s", short)
		named := limits.FindString(short)
		if failure.Requested(p.name) {
			_, named = s.with(w.bug).run(t, "--details")
		}
		require.Contains(t, named, p.name, "the bug passes in silence:\n%s", short)
		s = w.exposedIn.within(s)
	}
	// A child process must reach each subject, so no assertion about another one may precede it in its test.
	t.Run("with", func(t *testing.T) { s.with(w.bug).requireFailure(t, w.fails) })
	if s != p.correct {
		t.Run("without", func(t *testing.T) {
			failures, _ := s.results(t)
			require.Empty(t, failures, "the setup also fails without the bug")
		})
	}
}

// limits matches the lines of a short result that name exemptions.
var limits = regexp.MustCompile(`(?m)^limits:.*\n( .*\n)*`)

func (s setup) within(outer setup) setup {
	return setup{cmp.Or(s.subject, outer.subject), cmp.Or(s.scenario, outer.scenario)}
}

func (s setup) with(bug string) setup { return setup{s.subject + " " + bug, s.scenario} }

// run returns the exit code and the output of `run`.
func (s setup) run(t *testing.T, flags ...string) (int, string) {
	t.Helper()
	words := strings.Fields(s.subject)
	require.Contains(t, families, words[0])
	under := families[words[0]](t, words[1:])
	file, text := filepath.Join(t.TempDir(), "pair.yaml"), "name: pair\n"+s.scenario
	if !strings.Contains(text, "\nseeds:") {
		text += "\nseeds: 1..3"
	}
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	var out, errs bytes.Buffer
	code := commands.Execute(t.Context(), append([]string{"run", file}, flags...), console.Streams{
		Program: console.Program{Name: "sim", Typed: "sim", Recorded: "sim", Subject: under},
		In:      strings.NewReader(""), Out: &out, Err: &errs, Still: true,
	})
	require.Contains(t, []int{console.ExitPass, console.ExitViolation, console.ExitInconclusive}, code,
		"%s%s", &out, &errs)
	return code, out.String()
}

// results returns the failures of all seeds, each as "ID: message", and the exemptions of each seed.
func (s setup) results(t *testing.T) (failures []string, exemptions [][]string) {
	t.Helper()
	_, out := s.run(t, "--json")
	require.NotEmpty(t, out)
	for line := range strings.Lines(out) {
		var r struct {
			Verdict, Property, Code, Detail string
			Exemptions                      []string
		}
		require.NoError(t, json.Unmarshal([]byte(line), &r))
		if r.Verdict != "pass" {
			failures = append(failures, r.Property+"/"+r.Code+": "+r.Detail)
		}
		exemptions = append(exemptions, r.Exemptions)
	}
	return failures, exemptions
}

func (s setup) requireFailure(t *testing.T, id string) {
	t.Helper()
	failures, exemptions := s.results(t)
	require.NotEmpty(t, failures, "%s passes, with the exemptions %v", s.subject, exemptions)
	require.Contains(t, id, "/", "name the check that reports %s", failures[0])
	for _, f := range failures {
		t.Log(f)
		require.Regexp(t, "^"+id, f, s.subject)
	}
}
