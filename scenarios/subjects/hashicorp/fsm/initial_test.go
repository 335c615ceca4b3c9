package fsm

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft"

	"raftsim/internal/engine/application/direct"
	"raftsim/internal/model/statemachine"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/suite"
)

// emptyTally treats a snapshot without writes as its traits say.
type emptyTally struct {
	tally
	broken bool
}

var errEmpty = errors.New("no writes")

func (s *emptyTally) Apply(entry *raft.Log) any {
	if s.broken {
		panic("nil map")
	}
	return s.tally.Apply(entry)
}

func (s *emptyTally) Snapshot() (raft.FSMSnapshot, error) {
	if s.Writes == 0 && s.has("refuses-snapshot") {
		return nil, errEmpty
	}
	return s.tally.Snapshot()
}

func (s *emptyTally) Restore(r io.ReadCloser) error {
	if err := s.tally.Restore(r); err != nil || s.Writes > 0 && !s.has("always") {
		return err
	}
	s.broken = s.has("breaks")
	if s.has("changes") {
		s.Writes++
	}
	if s.has("refuses-restore") {
		return errEmpty
	}
	return nil
}

func newEmptyTally(traits string) func() raft.FSM {
	return func() raft.FSM { return &emptyTally{tally: tally{traits: strings.Fields(traits)}} }
}

func TestInitialStateIsRestored(t *testing.T) {
	for traits, want := range map[string]string{
		"": "", "breaks": "panic", "refuses-snapshot records-index": "gap", "refuses-restore": "gap",
		"refuses-restore changes": "halt", "refuses-restore always": "halt",
	} {
		for _, start := range []string{`restart`, `apply "read"; restart`, `miss "read"; install`} {
			spec := specOf(newEmptyTally(traits))
			text := strings.ReplaceAll(start+`; apply "write"; restart`, ";", "\n")
			tester, got := direct.New(spec), ""
			f, _ := tester.Verify(must(statemachine.ParseSteps(spec, text)))
			if f != nil {
				got = tester.Finding(f).Code
			} else if tester.InitialLimit.Reason != "" {
				got = "gap"
			}
			if got != want {
				t.Errorf("%q after %s: got %q, want %q", traits, start, got, want)
			}
		}
	}
}

func TestRefusedInitialStateIsPrinted(t *testing.T) {
	under := Subject(subject.Application[string, string]{
		Name: "tally", Generate: func(subject.Turn[string]) string { return "write" },
	}, newEmptyTally("refuses-restore"))
	const scenario = "name: writes\nseeds: 1\nduration: 1s\nclients: {count: 1, rate: 20/s}\nexpect: [{always: safety}]"
	for name, run := range map[string]func(*testing.T){
		"steps":    func(t *testing.T) { suite.Steps(t, under, "restart\napply \"write\"") },
		"scenario": func(t *testing.T) { suite.Scenario(t, scenario, scenarios.Options{Subject: under}) },
	} {
		stdout, file := os.Stdout, must(os.Create(filepath.Join(t.TempDir(), name)))
		os.Stdout = file
		t.Run(name, run)
		os.Stdout = stdout
		if err := file.Close(); err != nil {
			t.Fatal(err)
		}
		if got := string(must(os.ReadFile(file.Name()))); !strings.Contains(got, "initial state: it was not restored") {
			t.Errorf("%s: got no gap in %q", name, got)
		}
	}
}
