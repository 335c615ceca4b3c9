package main

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// A table is a Go test with a subtest for each correct state machine. Both builds get this tree's copy.
type table struct{ module, dir, test string }

var tables = []table{
	{".", "internal/selftest/machines", "TestCorrectMachines"},
	{"scenarios/subjects/hashicorp", "internal/fsmtable", "TestCorrectFSMs"},
}

func (w *workspace) tableChecks() (checks []check) {
	for _, t := range tables {
		checks = append(checks, check{t.test, func(ctx context.Context) (finding, error) {
			if err := execute(ctx, w.tableCommands(t)); err != nil {
				return finding{}, err
			}
			return compareSubtests(func(s side, subtest string) (string, bool) {
				cmd := exec.CommandContext(ctx, w.program(s, t.test), "-test.v", "-test.timeout=5m",
					"-test.run=^"+t.test+"$/^"+subtest+"$")
				// Some machines share a channel only while runs contend for it.
				cmd.Dir, cmd.Env = w.dir, append(cmd.Environ(), "GOMAXPROCS=4", "RAFTSIM_TESTS=ci")
				out, err := cmd.CombinedOutput()
				return string(out), err == nil
			})
		}})
	}
	return checks
}

func (w *workspace) tableCommands(t table) [][]string {
	dir := filepath.Join(t.module, t.dir)
	commands := [][]string{
		{"rm", "-rf", filepath.Join(w.sources[released], dir)},
		{"cp", "-r", "--parents", dir, w.sources[released]},
	}
	if t.module != "." { // the table may need more modules than the release did
		commands = append(commands,
			[]string{"cp", "--parents", t.module + "/go.mod", t.module + "/go.sum", w.sources[released]})
	}
	for s := range sides {
		commands = append(commands,
			[]string{"go", "-C", filepath.Join(w.sources[s], dir), "test", "-c", "-o", w.program(s, t.test)})
	}
	return commands
}

var subtestStart = regexp.MustCompile(`(?m)^=== RUN +\w+/([^/\s]+)$`)

// compareSubtests finds the current build worse unless it passes every subtest. run takes a pattern for their names.
// The release gets a process for each, because a false alarm may end it.
func compareSubtests(run func(s side, subtest string) (output string, passed bool)) (finding, error) {
	out, passed := run(current, ".*")
	if !passed {
		return finding{worse: true, text: "a correct machine fails:\n" + out}, nil
	}
	subtests := subtestStart.FindAllStringSubmatch(out, -1)
	if len(subtests) == 0 {
		return finding{}, errors.New("no subtest has run; check the table")
	}
	var failed []string
	for _, m := range subtests {
		if _, passed := run(released, regexp.QuoteMeta(m[1])); !passed {
			failed = append(failed, m[1])
		}
	}
	return finding{text: fmt.Sprintf("%d pass, with %d gaps; the release fails %q",
		len(subtests), strings.Count(out, ": not fully tested: "), failed)}, nil
}
