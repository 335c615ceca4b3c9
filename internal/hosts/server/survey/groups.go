package survey

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/util/printable"
	"raftsim/internal/wire/group"
)

// checkGroups runs the start-up check. If its messages show several groups, the check has measured a mixture of them,
// so it is repeated with only the primary group in view.
func (s *survey) checkGroups(initial server.Profile) (server.Profile, error) {
	groups := &trial.Census{}
	found, err := trial.Check(s.ctx, s.desc, initial, groups)
	if s.ctx.Err() != nil {
		return found, err
	}
	plans, planErr := planGroups(s.desc.File(), groups)
	if planErr != nil {
		return found, errors.Join(planErr, err)
	}
	if plans.Wire.Several() {
		initial.Groups, initial.OutdatedProto = plans, found.OutdatedProto
		found, err = trial.Check(s.ctx, s.desc, initial, nil)
	}
	found.Groups = plans
	noteGroups(&found, "messages", plans.Wire)
	noteGroups(&found, "log lines", plans.Log)
	return found, err
}

func planGroups(file *serverfile.File, census *trial.Census) (plans server.GroupPlans, err error) {
	if file.Wire.FieldNames()["group"] != "none" {
		if plans.Wire, err = census.Messages.Plan(); err != nil {
			return plans, fmt.Errorf("%s is not checked: without faults, %w; name the field that tells them apart with "+
				"`wire: {fields: {group: NAME}}`, or add `wire: {fields: {group: none}}` if there is only one",
				file.Name.Text, err)
		}
	}
	if names := slices.Sorted(maps.Keys(census.Logged)); len(names) > 0 {
		plans.Log = group.Plan{Primary: names[0], Others: names[1:], Fixed: !file.Log.HasGroups()}
		prefer(&plans.Log, server.MainProcess)
		prefer(&plans.Log, plans.Wire.Primary)
	}
	if wanted := file.PrimaryGroup; wanted.Text != "" {
		onWire, inLog := prefer(&plans.Wire, wanted.Text), prefer(&plans.Log, wanted.Text)
		if !onWire && !inLog {
			return plans, fmt.Errorf("primary_group (line %d) is %q, but the groups of %s are [%s]", wanted.Line,
				wanted.Text, file.Name.Text, listGroups(plans.Wire, plans.Log))
		}
		plans.Wire.Fixed, plans.Log.Fixed = plans.Wire.Fixed || onWire, plans.Log.Fixed || inLog
	}
	plans.PartialPrimary = plans.Wire.Several() &&
		census.Messages.Nodes(&plans.Wire, plans.Wire.Primary) < file.StartupNodes()
	return plans, nil
}

// prefer makes a group the primary, and reports whether the plan has it.
func prefer(p *group.Plan, name string) bool {
	if i := slices.Index(p.Others, name); i >= 0 {
		p.Primary, p.Others[i] = name, p.Primary
		slices.Sort(p.Others)
	}
	return p.Primary == name
}

func listGroups(plans ...group.Plan) string {
	const shown = 8
	var names []string
	for _, p := range plans {
		if p.Primary != "" {
			names = append(append(names, p.Primary), p.Others...)
		}
	}
	if len(names) > shown {
		names = append(names[:shown], "...")
	}
	return printable.Line(strings.Join(names, ", "))
}

func noteGroups(f *server.Profile, source string, p group.Plan) {
	if p.ByPort {
		source = "ports"
	}
	if p.Several() {
		f.Notef("the %s show %d Raft groups, which are checked separately: %s; roles, counts and leader refer to the first",
			source, 1+len(p.Others), listGroups(p))
	}
	if p.IgnoreField {
		f.Notef("the field that seems to name a Raft group is ignored: each node sends a value of its own")
	}
}
