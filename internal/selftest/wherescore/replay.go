package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"

	"raftsim/internal/builtin"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/explain"
	"raftsim/internal/explain/gotrace"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/where"
	"raftsim/internal/linux/source"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/switched"
	"raftsim/internal/util/goprobe"
	"raftsim/scenarios"
)

// score is the result of one mutant.
type score struct {
	Failure, Text string
	// Shown and InPath report a line near the edit, by default and with --source. Lines counts the default's lines.
	Shown, InPath bool
	Lines         int
}

// raftOf returns the packages of the built-in Raft, with some edits.
func raftOf(root string, edits map[string][]byte) rebuild.Target {
	return rebuild.Target{Dir: root, Package: "raftsim/raft/replica", BuiltIn: true, Edits: edits}
}

// replay prints the score of the mutant that is switched on in this process.
func replay(ctx context.Context, c *mutation.Checkout, name string) error {
	m, err := c.Find(name)
	if err != nil {
		return err
	}
	edits, err := m.Apply(c.Root)
	if err != nil {
		return err
	}
	edited, err := editedLines(c.Root, m)
	if err != nil {
		return err
	}
	stored, err := switched.StoredRuns(".")
	if err != nil {
		return err
	}
	file, err := scenarios.Load(stored[name].Scenario)
	if err != nil {
		return fmt.Errorf("%s has no stored run; run make catches: %w", name, err)
	}
	o := scenarios.Options{Mutant: name}
	r := file.Run(stored[name].Seed, o)
	again := file.Again(&r, o)
	if !again.Violated() {
		return json.NewEncoder(os.Stdout).Encode(score{Failure: "the stored run does not fail; run make catches"})
	}
	explain.UseProbes(again.Replay, func(q gotrace.Request) (*goprobe.Program, *gotrace.Trace, error) {
		sc, err := script.Read("scenario", q.Scenario)
		if err != nil {
			return nil, nil, err
		}
		program, _, err := raftOf(c.Root, edits).Instrument(ctx)
		return program, gotrace.Record(&q, sc, builtin.AsDefault(o)), err
	})
	x := explain.Account(again.Replay)
	report := again.Where(&x)
	s := score{Failure: r.ID, Text: fmt.Sprintf("edited: %v\n%s\n%s\n%s", edited, x.Summary, x.Rule, report.Text(false))}
	isNear := func(l where.Line) bool {
		return slices.ContainsFunc(edited, func(e source.Line) bool {
			return strings.HasSuffix(l.File, "/"+e.File) && max(l.Number-e.Number, e.Number-l.Number) <= near
		})
	}
	for _, step := range report.Steps {
		s.Shown = s.Shown || !narrative.BlamesScenario(&x.Diagnosis) && slices.ContainsFunc(step.Shown(false), isNear)
		s.InPath = s.InPath || slices.ContainsFunc(step.Shown(true), isNear)
		s.Lines += len(step.Shown(false))
	}
	return json.NewEncoder(os.Stdout).Encode(s)
}

// editedLines returns the lines that a mutant adds or changes, numbered as in the mutated file. A deletion counts as
// the line that takes its place.
func editedLines(root string, m *mutation.Mutant) (lines []source.Line, err error) {
	edits, texts := slices.Clone(m.Edits), map[string]string{}
	for k := range edits {
		file, text, err := mutation.Locate(root, m, &edits[k])
		if err != nil {
			return nil, err
		}
		edits[k].File, texts[file] = file, text
	}
	for _, e := range edits {
		text := texts[e.File]
		offset := func(e mutation.Edit) int { return strings.Index("\n"+text, "\n"+e.Old) }
		first := 1 + strings.Count(text[:offset(e)], "\n")
		for _, other := range edits {
			if other.File == e.File && offset(other) < offset(e) {
				first += strings.Count(other.New, "\n") - strings.Count(other.Old, "\n")
			}
		}
		was, is := slices.Collect(strings.Lines(e.Old)), slices.Collect(strings.Lines(e.New))
		for len(was) > 0 && len(is) > 0 && was[0] == is[0] {
			was, is, first = was[1:], is[1:], first+1
		}
		for i := range max(1, len(is)) {
			if i == 0 || !slices.Contains(was, is[i]) {
				lines = append(lines, source.Line{File: e.File, Number: first + i})
			}
		}
	}
	return lines, nil
}
