package project

import (
	"context"
	"errors"
	"slices"

	"raftsim/internal/hosts/server/trial"
	"raftsim/raft/raftdef"
)

// Containers that have yet to join each other send none of Raft's messages, so the survey cannot recognize them. It
// then proposes nodes, and the start-up check has to make a cluster of them.

// proposeNodes returns the largest group of containers with one program that listen or have failed. The result has no
// nodes if Raft's messages were seen, or if there is no such group.
func (v *projectSurvey) proposeNodes() surveyResult {
	result := surveyResult{Unformed: true}
	for _, name := range v.names {
		var group [][]string
		for _, other := range v.names {
			n := v.nodeCalled(other)
			exit := n.Exit()
			if v.project.SameProgram(name, other) && (n.Serves() || exit != nil && exit.Exit.Code != 0) {
				group = append(group, []string{other})
			}
		}
		if v.firstMessage == 0 && v.nodeCalled(name).Serves() && len(group) > max(1, len(result.Nodes)) {
			result.Nodes = group
		}
	}
	if !v.unformed(result.Nodes) || v.project.LacksPorts(result.Nodes) && v.findPorts(&result) != nil {
		return surveyResult{}
	}
	result.Sought = v.sought(result.Nodes)
	return result
}

// unformed reports whether no Raft message was seen, and a node has no steady traffic that could hide some.
func (v *projectSurvey) unformed(nodes [][]string) bool {
	return v.firstMessage == 0 && len(nodes) > 1 && slices.ContainsFunc(nodes, func(node []string) bool {
		return slices.Contains(v.names, node[0]) && !v.trial.Cluster().Reached(v.nodeCalled(node[0]).ID)
	})
}

// formProposed returns nil if the proposed nodes can be made to join each other. unrecognized is the survey's error.
func (d *derivation) formProposed(ctx context.Context, unrecognized error) error {
	under, _, err := d.open(ctx)
	failed, ok := errors.AsType[*trial.Error](err)
	switch {
	case err == nil && under.Capabilities().Cluster.Founder != raftdef.None:
		return nil
	case ok && failed.Separation != nil && failed.Separation.Certain && !failed.Separation.Ended:
		return err
	}
	return unrecognized
}
