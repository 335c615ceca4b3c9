package project

import (
	"maps"
	"slices"

	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/wire/mapping"
	"raftsim/internal/wire/record"
)

// projectRoutes searches a project's source, and the settings of its containers.
func projectRoutes(s *server.Description, p *compose.Project) *serverclient.Routes {
	routes, private := guess.Routes(s), p.PrivateValues()
	for _, host := range s.File().Layout.Descriptions() {
		for _, name := range slices.Sorted(maps.Keys(host.Env)) {
			routes.AddSetting(host.Env[name].Text, private)
		}
		for _, word := range host.Command {
			routes.AddSetting(word.Text, private)
		}
	}
	return routes
}

// noteRequest keeps the requests that the project's own clients send, as routes to try.
func (v *projectSurvey) noteRequest(link mapping.Link, r *record.Record) {
	const limit = 100
	fromClient := link.From > 0 && !v.speaks(v.names[link.From-1])
	if r.Protocol == record.HTTP && !r.Reply && fromClient && v.requests < limit {
		v.requests++
		v.routes.AddRequest(r.Method, r.Body, v.private)
	}
}
