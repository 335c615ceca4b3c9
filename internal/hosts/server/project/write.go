package project

import (
	"encoding/json"
	"slices"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
)

// findWrite sets the client of a result if it finds a write. The container that takes it becomes each node's main host.
func (v *projectSurvey) findWrite(result *surveyResult) {
	leader := slices.IndexFunc(result.Nodes, func(node []string) bool {
		return v.trial.Leader() > 0 && slices.Contains(node, v.names[v.trial.Leader()-1])
	})
	if leader < 0 || len(result.Nodes) < 2 {
		return
	}
	w, note := guess.NewWriteSearch(v.trial, v.routes)
	if note != "" {
		result.Notes = append(result.Notes, note)
	}
	if w == nil {
		return
	}
	var tried []*guess.Endpoint
	for part := range result.Nodes[leader] {
		var peers []*server.Node
		for _, node := range result.Nodes {
			if part < len(node) && slices.Contains(v.names, node[part]) {
				peers = append(peers, v.nodeCalled(node[part]))
			}
		}
		if len(peers) < len(result.Nodes) {
			continue
		}
		tried = append(tried, w.Search(peers, leader)...)
		if last := len(tried) - 1; last >= 0 && tried[last].Write != nil {
			result.Client, result.Ports = tried[last].Write.Incomplete().JSON(), tried[last].Ports
			for _, node := range result.Nodes {
				node[0], node[part] = node[part], node[0]
			}
			break
		}
	}
	published := func(e *guess.Endpoint) bool {
		return v.project.Publishes(v.names[e.Peers[leader].ID-1], e.Ports[leader])
	}
	if e := guess.Likeliest(tried, published); e != nil {
		result.Template, result.Problem = v.clientTemplate(w, e), e.Problem
		result.LogGrew = w.LogGrew
	}
}

// clientSetting returns the client of a result as a value of the server file.
func (r *surveyResult) clientSetting() (client map[string]any, err error) {
	err = json.Unmarshal([]byte(r.Client), &client)
	return client, err
}
