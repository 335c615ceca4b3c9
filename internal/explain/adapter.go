package explain

import (
	"slices"

	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
)

const retireAdvice = "if your host shuts a removed node down, or ticks only members, the adapter must too: " +
	"see Host.Retire and \"Membership changes\" in docs/go-core.md"

// adapterDuties has advice, by code, for the failures that a correct stepped core gets from an incomplete adapter. A
// run cannot tell the two apart, so each states its condition.
var adapterDuties = map[string]string{
	failure.ConfigsDiffer.Code: "if a node that joined has replayed the log, the adapter must start it with " +
		"Host.Founders as its members, or bootstrap the cluster from a snapshot as docs/go-core.md does",
	failure.AcksUnverified.Code: "if this reply answers a heartbeat, and your leader does not take its index as " +
		"a match index, the adapter's Explain must leave Index at 0",
	failure.CampaignByNonVoter.Code: retireAdvice,
	"removed-leader-stays":          retireAdvice,
}

func (p *Replay) adapterAdvice(v *narrative.Violation) []string {
	unfounded := v.Code == failure.ConfigsDiffer.Code && !hasJoiner(p.recording())
	if advice, ok := adapterDuties[v.Code]; ok && p.o.Subject.Ticks() && !unfounded {
		return []string{advice}
	}
	return nil
}

// hasJoiner reports whether a node has started that is no founder, or that the timeline has asked to join again.
func hasJoiner(r *recording.Run) bool {
	return slices.ContainsFunc(r.Events, func(e recording.Event) bool {
		return e.Kind == recording.Boot && int(e.Node) > r.Scenario.Cluster.Nodes
	}) || slices.ContainsFunc(r.Actions, func(a recording.Action) bool {
		_, joins := a.Scripted().(script.Join)
		return joins
	})
}
