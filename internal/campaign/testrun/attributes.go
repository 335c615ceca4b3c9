package testrun

import (
	"strconv"
	"strings"
	"testing"

	"raftsim/scenarios"
)

// setAttributes gives a test the failure, the seed and the replay command of a failed run, for go test -json.
func (c *Config) setAttributes(t *testing.T, failed *scenarios.Result) {
	first, _, _ := strings.Cut(c.Commands(t, failed), "\n")
	_, replay, _ := strings.Cut(first, ": ") // each line of Commands has a label
	t.Attr("raftsim.failure", failed.ID)
	t.Attr("raftsim.seed", strconv.FormatUint(failed.Seed, 10))
	t.Attr("raftsim.replay", replay)
}
