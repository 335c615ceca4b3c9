package verdict

import (
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
)

// ReplayCommand returns the command that replays a run.
func ReplayCommand(r *Result) cmdline.Command {
	c := cmdline.Command{Verb: "replay", Scenario: r.File, Seeds: cmdline.Seed(r.Seed), Failure: r.Selector}
	if r.Knobs != "" {
		c.Scenario += script.KnobsSuffix + r.Knobs
	}
	if r.Property == Determinism {
		c.Verb, c.Failure = "run", ""
		return c.With("--check-determinism")
	}
	return c
}

// ShrinkCommand returns the command that shrinks a run's violation, or no command if there is nothing to shrink.
func ShrinkCommand(r *Result) cmdline.Command {
	if r.Verdict != Violation || r.Property == ExpectedViolation || r.Property == Determinism || r.Fatal {
		return cmdline.Command{}
	}
	c := ReplayCommand(r)
	c.Verb = "shrink"
	return c
}
