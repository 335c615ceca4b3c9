package rules

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire/check"
)

// This file extends the rules to the secondary groups of a subject with several Raft groups.

// groupsPerRun bounds the secondary groups in which one run tests a rule. The seed picks them.
const groupsPerRun = 2

// testGroups repeats a rule's test in some secondary groups. The rules about clients concern the service as a whole.
func testGroups(d *situation.Tester, r *rule.Rule) {
	groups := slices.DeleteFunc(d.Watch().Groups(), func(g observe.Group) bool {
		return len(g.Voters) < 3 || g.MembersVary && check.NeedsVoters(r.Check, r.Code)
	})
	applies := r.Needs&rule.Messages != 0 && r.Area != rule.Membership // a member command names no group
	if len(groups) == 0 || !applies || r.Needs&rule.Writes != 0 && d.Clients() == nil {
		return
	}
	first := d.World().Draw("provoked group", uint64(len(groups)))
	for _, g := range slices.Concat(groups[first:], groups[:first])[:min(len(groups), groupsPerRun)] {
		if d.Over() {
			return
		}
		situations := 0
		d.Note("testing the rule in group %s", g.Name)
		d.InGroup(g, r.Needs&rule.Writes != 0, func(group *driver.Driver) {
			in := situation.New(group)
			situation.Named(r.Name).Run(in)
			situations = in.Evidence.Total()
		})
		d.Saw("situation(s) in group "+g.Name, situations)
		d.Recover()
	}
}
