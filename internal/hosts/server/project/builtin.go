package project

import (
	"path/filepath"
	"slices"

	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
)

// A container that runs etcd, NATS or raftd gets what the built-in server file knows of that program.

// builtinServer is a built-in server in an image. The zero value is any other program.
type builtinServer struct {
	name string
	port int
}

// findBuiltins returns the built-in server of each container that runs one.
func findBuiltins(layout *serverfile.Layout, names []string) map[string]builtinServer {
	found := map[string]builtinServer{}
	for _, container := range names {
		for _, program := range server.ProgramsOf(layout.Named(container)) {
			if name, port := serverfile.BuiltinOf(filepath.Base(program)); name != "" {
				found[container] = builtinServer{name, port}
				break
			}
		}
	}
	return found
}

// builtinCluster returns the containers that run one built-in server and connect to each other, or nil. It serves for
// messages that are not decoded.
func (v *projectSurvey) builtinCluster() [][]string {
	traffic := compose.Traffic{Connections: v.traffic.Connections, Outsiders: map[string]bool{}}
	for _, name := range v.names {
		traffic.Outsiders[name] = v.builtins[name].name == "" || !v.nodeCalled(name).Serves()
	}
	return v.project.Connected(&traffic, func(a, b string) bool { return v.builtins[a] == v.builtins[b] })
}

// onlyBuiltins reports whether built-in servers form a cluster, and no other containers look like one.
func (v *projectSurvey) onlyBuiltins() bool {
	traffic := compose.Traffic{Connections: v.traffic.Connections, Outsiders: map[string]bool{}}
	for _, name := range v.names {
		traffic.Outsiders[name] = v.builtins[name].name != ""
	}
	return len(v.builtins) > 1 && v.builtinCluster() != nil && v.project.Lookalikes(&traffic) == nil
}

// applyBuiltin notes the built-in server that all nodes run, if there is one, and sets its client unless there is one.
func (v *projectSurvey) applyBuiltin(result *surveyResult) {
	builtin := v.builtins[result.Nodes[0][0]]
	var ports []int
	for _, node := range result.Nodes {
		if builtin.name == "" || v.builtins[node[0]] != builtin {
			return
		}
		candidates := v.clientPorts(node[0], result.Nodes)
		if slices.Contains(candidates, builtin.port) || len(candidates) == 0 {
			candidates = []int{builtin.port}
		}
		ports = append(ports, candidates[0])
	}
	result.Builtin = builtin.name
	if result.Ports == nil && !v.project.HasClient() {
		result.Ports = ports
	}
	if result.Client == "" && v.project.LacksClient() && !v.project.HasWorkload() {
		result.Client, result.Template = serverclient.BuiltinClient(builtin.name).JSON(), ""
	}
}
