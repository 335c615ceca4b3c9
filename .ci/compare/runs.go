package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/scenarios"
)

// A record is the part of a line of `raftsim run --json` that is compared. Releases only add fields.
type record struct {
	failure
	Verdict              scenarios.Verdict
	Path                 string
	Seed                 uint64
	Failures, Deviations []failure
	Rules                []assess.RuleRecord
	Unmet                []assess.ObligationRecord
}

type failure struct{ Property, Code string }

// A runner runs the tests of a subject with one build. Its seeds are numbered from 0, and exclude to.
type runner func(ctx context.Context, s side, from, to uint64) ([]record, error)

// runSeeds completes a `raftsim run` command, and returns its runs.
func runSeeds(cmd *exec.Cmd, first, last uint64) (all []record, err error) {
	cmd.Args = append(cmd.Args, "--json", "--seeds", fmt.Sprintf("%d..%d", first, last))
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	code := cmd.ProcessState.ExitCode()
	if err != nil && code != console.ExitViolation && code != console.ExitInconclusive {
		return nil, fmt.Errorf("%s: %w\n%s", cmd, err, &stderr)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); d.More(); {
		var r record
		if err := d.Decode(&r); err != nil {
			return nil, fmt.Errorf("%s: %w", cmd, err)
		}
		all = append(all, r)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s made no run\n%s", cmd, &stderr)
	}
	return all, nil
}

// extend adds the runs of further seeds with both builds.
func (run runner) extend(ctx context.Context, runs *[sides][]record, from, to uint64) error {
	for s := range sides {
		more, err := run(ctx, s, from, to)
		if err != nil {
			return err
		}
		runs[s] = append(runs[s], more...)
	}
	return nil
}
