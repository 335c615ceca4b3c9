package fuzz

import (
	"cmp"
	"path/filepath"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/campaign/userfile"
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

// locateFollowUps points the commands of stored warnings at the follow-ups beside their results file. The stored paths
// hold only in the directory in which the campaign ran, and only until its files are moved.
func locateFollowUps(results string, a *triage.Account) {
	for i := range a.Deviations {
		replay := &a.Deviations[i].Replay
		name := filepath.Base(replay.Scenario)
		beside := filepath.Join(filepath.Dir(results), name)
		if strings.HasPrefix(name, followUpPrefix) && userfile.IsRegular(beside) {
			replay.Scenario = beside
		}
	}
}
