package verdict

import (
	"cmp"
	"slices"

	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
)

// ReplayCommand returns the command that replays a run. It names a violation, because after an edit the seed may pass
// although the bug is still there.
func ReplayCommand(r *Result) cmdline.Command {
	c := cmdline.Command{Verb: "replay", Scenario: r.File, Seeds: cmdline.Seed(r.Seed), Failure: r.Selector}
	if r.Verdict == Violation {
		c.Failure = cmp.Or(c.Failure, FailureFlag(r.Property, r.Code))
	}
	if r.Knobs != "" {
		c.Scenario += script.KnobsSuffix + r.Knobs
	}
	if r.Property == Determinism {
		c.Verb, c.Failure = "run", ""
		return c.With("--check-determinism")
	}
	return c
}

// FailureFlag returns the value of --failure for a violation, or "" if the flag does not accept its check.
func FailureFlag(check, code string) string {
	switch {
	case !slices.Contains(script.Properties(), check):
		return ""
	case code == "":
		return check
	}
	return check + "/" + code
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
