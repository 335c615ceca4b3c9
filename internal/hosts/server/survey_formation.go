package server

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft"
)

const (
	// slowElection is the time that a founder is given if the assumed timeouts were not enough.
	slowElection = 20 * time.Second
	// largestRuleCluster is the most nodes that the test of a rule asks for.
	largestRuleCluster = 5
)

const addAdvice = `to have raftsim add the nodes, complete this, and add it to the server file or under x-raftsim:
    members:
      add: [{method: POST, url: "http://{ip}:PORT/join", body: '{"id": "{member}", "addr": "{member_ip}:RAFT_PORT"}'}]
      # or: add: [{command: [YOUR_TOOL, add, "{member}", "{member_ip}:RAFT_PORT"]}]
or, if a node joins by a flag:
    members: {first_start_args: [JOIN_FLAG, "%s:PORT"]}`

// declaredPlan returns the plan that members.form asks for.
func declaredPlan(f *serverfile.File) joinPlan {
	switch f.Members.Form.Text {
	case serverfile.FormAdd:
		return joinPlan{Founder: f.LikelyFounder, AddFrom: 1, Delay: f.Startup}
	case serverfile.FormLate:
		return joinPlan{Founder: f.LikelyFounder, LateNodes: true, Delay: f.Startup}
	}
	return joinPlan{}
}

// separationOf returns the separation for which a trial has failed, or nil. Nodes that miss each other at localhost are
// left to [survey.withEitherLocalhost].
func (s *survey) separationOf(found *findings, err error) *separation {
	failed, ok := errors.AsType[*startupError](err)
	if !ok || failed.missesPeer && s.mayShareLocalhost(found) {
		return nil
	}
	return failed.separation
}

// remedy is a way to form a cluster. apply adds it to the assumptions, and reports false if it turns out not to apply.
type remedy struct {
	name  string
	apply func(assumed *findings) bool
}

// remedies returns the ways that may bring separate nodes together, the likeliest first.
func (s *survey) remedies(apart *separation) (all []remedy) {
	add := func(name string, plan joinPlan) {
		plan.Founder = apart.founder
		all = append(all, remedy{name, func(assumed *findings) bool {
			assumed.Joins = plan
			return true
		}})
	}
	if apart.joined {
		add("making the client wait", joinPlan{})
	}
	late := joinPlan{LateNodes: apart.asked, LateServices: apart.scripts}
	if apart.asked || apart.scripts != nil {
		add("joining after the first election", late)
	}
	if s.desc.file.Members.Add != nil {
		add("members.add", joinPlan{AddFrom: 1})
	}
	if (apart.asked || apart.scripts != nil) && (apart.certain || apart.serves) {
		late.Delay = slowElection
		add(fmt.Sprintf("joining after %v", slowElection), late)
	}
	if s.desc.file.Members.Add == nil && !apart.ended {
		all = append(all, remedy{"a guessed request to join", func(assumed *findings) bool {
			return s.guessAdd(assumed, apart)
		}})
	}
	return all
}

// guessAdd plans to add all nodes with a guessed request, and reports whether there is one. It may assume localhost:
// shared, for which nodes that never connect give no other sign than their listeners.
func (s *survey) guessAdd(assumed *findings, apart *separation) bool {
	assumed.Joins = joinPlan{Founder: apart.founder}
	add := s.desc.guessMemberRequest(s.ctx, *assumed, addMember)
	if add == nil && apart.local && s.mayShareLocalhost(assumed) {
		assumed.SharedLocalhost = true
		add = s.desc.guessMemberRequest(s.ctx, *assumed, addMember)
	}
	assumed.Joins = joinPlan{Founder: apart.founder, AddFrom: 1, Add: add}
	return add != nil
}

// untilFormed runs a trial. If its nodes stay separate, it repeats the trial with each remedy.
func (s *survey) untilFormed(initial findings) (findings, error) {
	try := func(assumed findings) (findings, error) { return untilSchemaFits(assumed, s.checkGroups) }
	found, err := try(initial)
	apart := s.separationOf(&found, err)
	switch {
	case apart == nil || initial.Joins.Took > 0 || s.ctx.Err() != nil:
		return found, err
	case initial.Joins.grows():
		return s.withOtherFounders(initial, try, err)
	}
	initial.Soloists = apart.soloists
	tried := ""
	for _, r := range s.remedies(apart) {
		assumed := initial
		applies := r.apply(&assumed)
		if !applies {
			continue
		}
		found, again := try(assumed)
		if s.separationOf(&found, again) == nil || s.ctx.Err() != nil {
			return found, again
		}
		tried += fmt.Sprintf("\n%s was tried, and is not enough: %s", r.name, disproof(again))
	}
	switch {
	case !apart.certain && apart.serves:
		initial.Apart = true
		return try(initial)
	case !apart.certain:
		return initial, err
	case apart.soloists != nil:
		tried += fmt.Sprintf("\nonly one node should bootstrap; if a flag does that, give it to %v alone",
			apart.founder)
	}
	if s.desc.file.Members.Add == nil && !apart.ended {
		tried += "\n" + fmt.Sprintf(addAdvice, s.desc.file.Layout.Main(apart.founder).Name)
	}
	return initial, fmt.Errorf("%w%s", err, tried)
}

// withOtherFounders repeats a trial of members.form, which does not name the node that bootstraps. It returns the first
// trial's error if no founder leads to a cluster.
func (s *survey) withOtherFounders(initial findings, try attempt, first error) (findings, error) {
	for _, id := range initial.Joins.joiners(s.desc.file) {
		assumed := initial
		assumed.Joins.Founder = id
		if found, err := try(assumed); s.separationOf(&found, err) == nil {
			return found, err
		}
	}
	return initial, first
}

// completeJoins follows the start-up check of a cluster that has formed by joining. It finds out how further nodes
// join, and guesses the member commands that the file lacks.
func (s *survey) completeJoins(found findings) (findings, error) {
	plan, file := &found.Joins, s.desc.file
	if !plan.grows() || found.CutShort {
		return found, nil
	}
	found.notef("%s", plan.describe())
	if found.Soloists != nil {
		found.notef("before joining, %s led a cluster of its own; a write that it acknowledges there is lost, so only "+
			"%v should bootstrap", eachOf(found.Soloists), plan.Founder)
	}
	if file.Size == 0 {
		s.planGrowth(&found)
	}
	if file.Members.Remove == nil {
		plan.Remove = s.desc.guessMemberRequest(s.ctx, found, removeMember)
	}
	if file.Members.Transfer == nil {
		plan.Transfer = s.desc.guessMemberRequest(s.ctx, found, transferLeadership)
	}
	var used []string
	for _, r := range []*memberRequest{plan.Add, plan.Remove, plan.Transfer} {
		if r != nil {
			used = append(used, r.Description)
		}
	}
	if used != nil {
		found.notef("members: %s", strings.Join(used, "; "))
	}
	return found, s.ctx.Err()
}

func eachOf(ids []raft.NodeID) string {
	if len(ids) == 1 {
		return ids[0].String()
	}
	return "each of " + failure.List(ids)
}

func (p *joinPlan) describe() string {
	how := "the other nodes join it"
	switch {
	case p.AddFrom != raft.None:
		how = "raftsim adds the other nodes"
	case p.LateNodes:
		how = "raftsim starts the other nodes after its election, because an earlier join fails"
	case p.LateServices != nil:
		how = fmt.Sprintf("raftsim starts %s after its election, because an earlier join fails",
			strings.Join(p.LateServices, ", "))
	}
	return fmt.Sprintf("%v starts the cluster, and %s; clients wait until it has formed (%v)", p.Founder, how,
		rounded(p.Took))
}

// joiners returns the nodes of the start-up check other than the founder.
func (p *joinPlan) joiners(f *serverfile.File) (ids []raft.NodeID) {
	for id := raft.NodeID(1); int(id) <= f.StartupNodes(); id++ {
		if id != p.Founder {
			ids = append(ids, id)
		}
	}
	return ids
}

// planGrowth finds a way to form the larger clusters that some rules need, or else fixes the size.
func (s *survey) planGrowth(found *findings) {
	base, file := found.Joins, s.desc.file
	next, joiners := raft.NodeID(file.StartupNodes()+1), base.joiners(file)
	if int(next) > file.Layout.MaxNodes() {
		found.Joins.Fixed = true
		return
	}
	base.LikeJoiners = file.Members.JoinArgs == nil && file.WithJoinersLike(joiners[0], joiners[1]) != nil
	err := s.tryGrowth(found, base)
	if err != nil && base.AddFrom == raft.None {
		if assumed := *found; file.Members.Add == nil {
			assumed.Joins, assumed.nodes = base, int(next)
			base.Add = s.desc.guessMemberRequest(s.ctx, assumed, addMember)
		}
		if file.Members.Add != nil || base.Add != nil {
			base.AddFrom = next
			err = s.tryGrowth(found, base)
		}
	}
	if err != nil && file.Nodes[next.String()] == nil { // otherwise scenarios may use the nodes that the file describes
		found.Joins.Fixed = true
		found.notef("the cluster keeps its size, because a larger one does not form (%s); to change that, describe how "+
			"%v joins under members", disproof(err), next)
	}
}

// tryGrowth forms a large cluster with a plan, and keeps the plan if that works.
func (s *survey) tryGrowth(found *findings, plan joinPlan) error {
	assumed, file := *found, s.desc.file
	assumed.Joins, assumed.Operations, assumed.nodes = plan, 0, min(largestRuleCluster, file.Layout.MaxNodes())
	t, err := newTrial(s.ctx, s.desc, assumed, false)
	if err != nil {
		return err
	}
	defer t.close()
	t.setPhase("forming a larger cluster")
	t.watchdog.starting = false
	if !t.runFor(startupPoll) || !t.within(2*(plan.Took+t.cluster.admission.election()), t.formation().Formed) {
		if t.world.Stopped() || s.ctx.Err() != nil {
			return t.failure()
		}
		return t.unformed()
	}
	f, last := t.formation(), raft.NodeID(assumed.nodes)
	// A node that has taken another's ID replaces it.
	if formed := t.world.Now(); found.Protocol != nil && file.Voters == 0 && !found.Groups.PartialPrimary &&
		!t.await(func() bool { return t.stopwatch.followed(formed) }) {
		return errors.New("the leader does not keep sending to all nodes")
	}
	plan.ByItself = !plan.adds(last) && f.nodes[last].asked != raft.None
	plan.PerNode = max(f.formedAt()-plan.Took, 0) / time.Duration(assumed.nodes-file.StartupNodes())
	found.Joins = plan
	return nil
}

// applyJoins describes the nodes that start like the joiners of the start-up check.
func (s *server) applyJoins() {
	if plan := &s.found.Joins; plan.LikeJoiners {
		joiners := plan.joiners(s.file)
		s.file = cmp.Or(s.file.WithJoinersLike(joiners[0], joiners[1]), s.file)
	}
}
