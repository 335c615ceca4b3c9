package fuzz

import (
	"cmp"

	"raftsim/internal/util/cmdline"
	"raftsim/scenarios"
)

// addWarnings adds a run's warnings to the results file. The first run of each gets a complete replay command.
func (c *Campaign) addWarnings(p *Played) {
	c.Log.account.AddWarnings(&p.Result, c.Known, func(warned *scenarios.Result) cmdline.Command {
		example := *p
		example.Result = *warned
		c.err = cmp.Or(c.err, c.saveScenario(&example))
		return ReplayOf(c.Observer.Describe(&example))
	})
}
