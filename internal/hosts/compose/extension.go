package compose

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"raftsim/internal/model/script"
)

// extensionKey holds keys of the server file: at the top level those of the file, and in a service those of a host.
const extensionKey = "x-raftsim"

// noClient, as the value of client, keeps raftsim from looking for one.
const noClient = "none"

// NameTheNodes is the advice for a project whose nodes are not recognized.
const NameTheNodes = "list the nodes under x-raftsim, as in `nodes: [a, b, c]` or `nodes: [[a1, a2], [b1, b2], ...]`"

// Sets reports whether x-raftsim has a key.
func (p *Project) Sets(key string) bool { return p.extension[key] != nil }

// HasClient reports whether x-raftsim describes a client that can write.
func (p *Project) HasClient() bool {
	client := p.Client()
	writes := func(kind string) bool {
		requests, _ := client[kind].(mapping)
		return requests["write"] != nil || slices.Contains([]string{"redis", "command", "nats", "raftd"}, kind)
	}
	return slices.ContainsFunc(slices.Sorted(maps.Keys(client)), writes)
}

// LacksClient reports whether x-raftsim leaves it to raftsim to find a write.
func (p *Project) LacksClient() bool { return !p.HasClient() && p.extension["client"] != noClient }

// Client returns the client that x-raftsim describes, or nil.
func (p *Project) Client() map[string]any {
	client, _ := p.extension["client"].(mapping)
	return client
}

// Identity changes with everything that decides which nodes are recognized, besides the survey file.
func (p *Project) Identity() string {
	var builds []string
	for _, s := range p.services() {
		if s.Build != nil {
			builds = append(builds, s.Name, p.relative(s.Build.Context), s.Build.Dockerfile, s.Build.Target)
		}
	}
	var ports []string
	for _, name := range p.Containers() {
		ports = append(ports, fmt.Sprint(p.HasPort(name), p.Exposed(name)))
	}
	return fmt.Sprint(p.nodes, p.extension, builds, ports)
}

// Nodes returns the containers of each node if x-raftsim lists them, and otherwise nil.
func (p *Project) Nodes() [][]string { return p.nodes }

// readExtension checks what is special about x-raftsim. The parser of server files checks the rest.
func (p *Project) readExtension() error {
	fail := func(path []string, format string, args ...any) error {
		return script.Errors{p.errorf(path, format, args...)}
	}
	for _, s := range p.services() {
		if value, ok := s.Extensions[extensionKey]; ok && !isMapping(value) {
			return fail([]string{"services", s.Name, extensionKey}, "x-raftsim must be a mapping with the keys of a host")
		}
	}
	for _, key := range slices.Sorted(maps.Keys(p.model.Extensions)) {
		if key != extensionKey && script.Nearest(key, []string{extensionKey}) != "" {
			p.Notes = append(p.Notes, key+" is ignored; did you mean x-raftsim?")
		}
	}
	value, ok := p.model.Extensions[extensionKey]
	if ok && !isMapping(value) {
		return fail([]string{extensionKey}, "x-raftsim must be a mapping with the keys of a server file")
	}
	p.extension, _ = value.(mapping)
	if p.Sets("size") {
		return fail([]string{extensionKey, "size"}, "size follows from the services; to choose some, %s", NameTheNodes)
	}
	entries, ok := p.extension["nodes"].([]any)
	if !ok {
		return nil
	}
	p.extension = maps.Clone(p.extension)
	delete(p.extension, "nodes")
	for i, entry := range entries {
		path := []string{extensionKey, "nodes", strconv.Itoa(i)}
		names, ok := entry.([]any)
		if !ok {
			names = []any{entry}
		}
		// A service with replicas stands for as many nodes.
		var nodes [][]string
		for j, name := range names {
			text, _ := name.(string)
			found := p.containersCalled(text)
			if j == 0 {
				nodes = make([][]string, len(found))
			}
			switch {
			case found == nil:
				return fail(path, "nodes: no service %q is started%s", text, suggest(text, p.Containers()))
			case len(found) != len(nodes):
				return fail(path, "nodes: the services of a node need equally many replicas")
			}
			for k, c := range found {
				if slices.Contains(slices.Concat(slices.Concat(p.nodes, nodes)...), c) {
					return fail(path, "nodes: %s is listed twice", c)
				}
				nodes[k] = append(nodes[k], c)
			}
		}
		p.nodes = append(p.nodes, nodes...)
	}
	if p.nodes == nil {
		return fail([]string{extensionKey, "nodes"}, "nodes is empty; %s", NameTheNodes)
	}
	return nil
}

// containersCalled returns the replicas of a service, or the one replica with the name.
func (p *Project) containersCalled(name string) []string {
	var found []string
	for _, c := range p.containers() {
		if c.Name == name || c.name == name {
			found = append(found, c.name)
		}
	}
	return found
}

func isMapping(value any) bool {
	_, ok := value.(mapping)
	return ok
}
