package survey

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/raft/raftdef"
)

// largestRuleCluster is the most nodes that the test of a rule asks for.
const largestRuleCluster = 5

const addAdvice = `to have raftsim add the nodes, complete this, and add it to the server file or under x-raftsim:
    members:
      add: [{method: POST, url: "http://{ip}:PORT/join", body: '{"id": "{member}", "addr": "{member_ip}:RAFT_PORT"}'}]
      # or: add: [{command: [YOUR_TOOL, add, "{member}", "{member_ip}:RAFT_PORT"]}]
or, if a node joins by a flag:
    members: {first_start_args: [JOIN_FLAG, "%s:PORT"]}`

// declaredPlan returns the plan that members.form asks for.
func declaredPlan(f *serverfile.File) server.JoinPlan {
	switch f.Members.Form.Text {
	case serverfile.FormAdd:
		return server.JoinPlan{Founder: f.LikelyFounder, AddFrom: 1, Delay: f.Startup}
	case serverfile.FormLate:
		return server.JoinPlan{Founder: f.LikelyFounder, LateNodes: true, Delay: f.Startup}
	}
	return server.JoinPlan{}
}

// separationOf returns the separation for which a trial has failed, or nil. Nodes that miss each other at localhost are
// left to [survey.withEitherLocalhost].
func (s *survey) separationOf(found *server.Profile, err error) *server.Separation {
	failed, ok := errors.AsType[*trial.Error](err)
	if !ok || failed.MissesPeer && s.mayShareLocalhost(found) {
		return nil
	}
	return failed.Separation
}

// remedy is a way to form a cluster. apply adds it to the assumptions, and reports false if it turns out not to apply.
type remedy struct {
	name  string
	apply func(assumed *server.Profile) bool
}

// remedies returns the ways that may bring separate nodes together, the likeliest first.
func (s *survey) remedies(apart *server.Separation) (all []remedy) {
	add := func(name string, plan server.JoinPlan) {
		plan.Founder = apart.Founder
		all = append(all, remedy{name, func(assumed *server.Profile) bool {
			assumed.Joins = plan
			return true
		}})
	}
	if apart.Joined {
		add("making the client wait", server.JoinPlan{})
	}
	late := server.JoinPlan{LateNodes: apart.Asked, LateServices: apart.Scripts}
	if apart.Asked || apart.Scripts != nil {
		add("joining after the first election", late)
	}
	if s.desc.File().Members.Add != nil {
		add("members.add", server.JoinPlan{AddFrom: 1})
	}
	if (apart.Asked || apart.Scripts != nil) && (apart.Certain || apart.Serves) {
		late.Delay = guess.SlowElection
		add(fmt.Sprintf("joining after %v", guess.SlowElection), late)
	}
	if s.desc.File().Members.Add == nil && !apart.Ended {
		all = append(all, remedy{"a guessed request to join", func(assumed *server.Profile) bool {
			return s.guessAdd(assumed, apart)
		}})
	}
	return all
}

// guessAdd plans to add all nodes with a guessed request, and reports whether there is one. It may assume localhost:
// shared, for which nodes that never connect give no other sign than their listeners.
func (s *survey) guessAdd(assumed *server.Profile, apart *server.Separation) bool {
	assumed.Joins = server.JoinPlan{Founder: apart.Founder}
	add, note := guess.Member(s.ctx, s.desc, *assumed, serverclient.AddMember, 0)
	if add == nil && apart.Local && s.mayShareLocalhost(assumed) {
		assumed.SharedLocalhost = true
		add = s.guessMember(assumed, *assumed, serverclient.AddMember, 0)
	}
	if add == nil && note != "" && !slices.Contains(assumed.Summary, note) {
		assumed.Notef("%s", note)
	}
	assumed.Joins = server.JoinPlan{Founder: apart.Founder, AddFrom: 1, Add: add}
	return add != nil
}

// guessMember looks for a member command under some assumptions, and notes in found one that it had to reject.
func (s *survey) guessMember(
	found *server.Profile, assumed server.Profile, op serverclient.MemberOperation, nodes int,
) *server.MemberRequest {
	request, note := guess.Member(s.ctx, s.desc, assumed, op, nodes)
	if note != "" {
		found.Notef("%s", note)
	}
	return request
}

// untilFormed runs a trial. If its nodes stay separate, it repeats the trial with each remedy.
func (s *survey) untilFormed(initial server.Profile) (server.Profile, error) {
	try := func(assumed server.Profile) (server.Profile, error) { return untilSchemaFits(assumed, s.checkGroups) }
	found, err := try(initial)
	apart := s.separationOf(&found, err)
	switch {
	case apart == nil || initial.Joins.Took > 0 || s.ctx.Err() != nil:
		return found, err
	case initial.Joins.Grows():
		return s.withOtherFounders(initial, try, err)
	}
	initial.Soloists = apart.Soloists
	tried := ""
	for _, r := range s.remedies(apart) {
		assumed := initial
		applies := r.apply(&assumed)
		if !applies {
			for _, note := range assumed.Summary[len(initial.Summary):] {
				tried += "\n" + note
			}
			initial.Summary = assumed.Summary
			continue
		}
		found, again := try(assumed)
		if s.separationOf(&found, again) == nil || s.ctx.Err() != nil {
			return found, again
		}
		tried += fmt.Sprintf("\n%s was tried, and is not enough: %s", r.name, trial.Disproof(again))
	}
	switch {
	case !apart.Certain && apart.Serves:
		initial.Apart = true
		return try(initial)
	case !apart.Certain:
		return found, err
	case apart.Soloists != nil:
		tried += fmt.Sprintf("\nonly one node should bootstrap; if a flag does that, give it to %v alone",
			apart.Founder)
	}
	if s.desc.File().Members.Add == nil && !apart.Ended {
		tried += "\n" + fmt.Sprintf(addAdvice, s.desc.File().Layout.Main(apart.Founder).Name)
	}
	return initial, fmt.Errorf("%w%s", err, tried)
}

// withOtherFounders repeats a trial of members.form, which does not name the node that bootstraps. It returns the first
// trial's error if no founder leads to a cluster.
func (s *survey) withOtherFounders(initial server.Profile, try Attempt, first error) (server.Profile, error) {
	for _, id := range initial.Joins.Joiners(s.desc.File()) {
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
func (s *survey) completeJoins(found server.Profile) (server.Profile, error) {
	plan, file := &found.Joins, s.desc.File()
	if !plan.Grows() || found.CutShort {
		return found, nil
	}
	found.Notef("%s", describeJoins(plan))
	if found.Soloists != nil {
		found.Notef("before joining, %s led a cluster of its own; a write that it acknowledges there is lost, so only "+
			"%v should bootstrap", eachOf(found.Soloists), plan.Founder)
	}
	if file.Size == 0 {
		s.planGrowth(&found)
	}
	if file.Members.Remove == nil {
		plan.Remove = s.guessMember(&found, found, serverclient.RemoveMember, 0)
	}
	if file.Members.Transfer == nil {
		plan.Transfer = s.guessMember(&found, found, serverclient.TransferLeadership, 0)
	}
	var used []string
	for _, r := range []*server.MemberRequest{plan.Add, plan.Remove, plan.Transfer} {
		if r != nil {
			used = append(used, r.Description)
		}
	}
	if used != nil {
		found.Notef("members: %s", strings.Join(used, "; "))
	}
	return found, s.ctx.Err()
}

func eachOf(ids []raftdef.NodeID) string {
	if len(ids) == 1 {
		return ids[0].String()
	}
	return "each of " + failure.List(ids)
}

func describeJoins(p *server.JoinPlan) string {
	how := "the other nodes join it"
	switch {
	case p.AddFrom != raftdef.None:
		how = "raftsim adds the other nodes"
	case p.LateNodes:
		how = "raftsim starts the other nodes after its election, because an earlier join fails"
	case p.LateServices != nil:
		how = fmt.Sprintf("raftsim starts %s after its election, because an earlier join fails",
			strings.Join(p.LateServices, ", "))
	}
	return fmt.Sprintf("%v starts the cluster, and %s; clients wait until it has formed (%v)", p.Founder, how,
		server.Rounded(p.Took))
}

// planGrowth finds a way to form the larger clusters that some rules need, or else fixes the size.
func (s *survey) planGrowth(found *server.Profile) {
	base, file := found.Joins, s.desc.File()
	next, joiners := raftdef.NodeID(file.StartupNodes()+1), base.Joiners(file)
	if int(next) > file.Layout.MaxNodes() {
		found.Joins.Fixed = true
		return
	}
	base.LikeJoiners = file.Members.JoinArgs == nil && file.WithJoinersLike(joiners[0], joiners[1]) != nil
	err := s.tryGrowth(found, base)
	if err != nil && base.AddFrom == raftdef.None {
		if assumed := *found; file.Members.Add == nil {
			assumed.Joins = base
			base.Add = s.guessMember(found, assumed, serverclient.AddMember, int(next))
		}
		if file.Members.Add != nil || base.Add != nil {
			base.AddFrom = next
			err = s.tryGrowth(found, base)
		}
	}
	if err != nil && file.Nodes[next.String()] == nil { // otherwise scenarios may use the nodes that the file describes
		found.Joins.Fixed = true
		found.Notef("the cluster keeps its size, because a larger one does not form (%s); to change that, describe how "+
			"%v joins under members", trial.Disproof(err), next)
	}
}

// tryGrowth forms a large cluster with a plan, and keeps the plan if that works.
func (s *survey) tryGrowth(found *server.Profile, plan server.JoinPlan) error {
	assumed, file := *found, s.desc.File()
	assumed.Joins, assumed.Operations = plan, 0
	t, err := trial.New(s.ctx, s.desc, assumed, trial.Options{Nodes: min(largestRuleCluster, file.Layout.MaxNodes())})
	if err != nil {
		return err
	}
	defer t.Close()
	t.SetPhase("forming a larger cluster")
	t.SetStarting(false)
	if !t.RunFor(trial.StartupPoll) || !t.Within(2*(plan.Took+t.Cluster().Election()), t.Cluster().Formed) {
		if t.World().Stopped() || s.ctx.Err() != nil {
			return t.Failure()
		}
		return t.Unformed()
	}
	last := t.Size()
	// A node that has taken another's ID replaces it.
	if formed := t.World().Now(); found.Protocol != nil && file.Voters == 0 && !found.Groups.PartialPrimary &&
		!t.AwaitFollowers(formed) {
		return errors.New("the leader does not keep sending to all nodes")
	}
	plan.ByItself = !plan.Adds(last) && t.Cluster().Asked(last)
	plan.PerNode = max(t.Cluster().FormedAt()-plan.Took, 0) / time.Duration(int(last)-file.StartupNodes())
	found.Joins = plan
	return nil
}
