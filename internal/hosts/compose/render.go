package compose

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"

	"raftsim/internal/hosts/serverfile"
)

// Plan holds what a compose file cannot say about a cluster.
type Plan struct {
	// Nodes lists the containers of each node, the main one first.
	Nodes [][]string
	// Settings are keys of the server file. Those in x-raftsim replace them, or extend a client that they
	// leave to be guessed.
	Settings map[string]any
	// Ports holds the value of {port} for each node, or is nil. 0 stands for the port that the compose file implies.
	Ports []int
}

// partnerKey is the key in hosts of a node's second container. Further ones get a number.
const partnerKey = "partner"

// SurveyFile returns a server file in which every container that may be a node is one, and their names.
func (p *Project) SurveyFile(settings map[string]any) ([]byte, []string, error) {
	names := slices.DeleteFunc(p.Containers(), p.IsJob)
	plan := Plan{Nodes: singles(names), Settings: settings}
	// The other keys describe nodes, and would be wrong for a client or a proxy.
	extension := maps.Clone(p.extension)
	// determinism: the predicate has no state
	maps.DeleteFunc(extension, func(key string, value any) bool {
		return !slices.Contains([]string{"name", "wire", "env", "localhost", "subnet", "startup", "knobs"}, key) ||
			key == "wire" && !isMapping(value)
	})
	if !strings.Contains(fmt.Sprint(extension), "{port}") { // only a server file's rules demand a port then
		plan.Ports = slices.Repeat([]int{1}, len(names))
		for i, name := range names {
			plan.Ports[i] = max(1, p.container(name).declaredPort())
		}
	}
	text, err := p.render(plan, extension)
	return text, names, err
}

// CheckExtension returns the errors in x-raftsim that do not depend on which services are nodes.
func (p *Project) CheckExtension() error {
	names := slices.DeleteFunc(p.Containers(), p.IsJob)
	extension := maps.Clone(p.extension)
	delete(extension, "nodes")
	delete(extension, "services")
	_, err := p.render(Plan{Nodes: singles(names), Ports: slices.Repeat([]int{1}, len(names))}, extension)
	return err
}

// singles returns a node for each container.
func singles(names []string) [][]string {
	var nodes [][]string
	for _, name := range names {
		nodes = append(nodes, []string{name})
	}
	return nodes
}

// ServerFile returns a valid server file, whose relative paths start at [Project.Dir]. The positions in its errors
// refer to the compose files.
func (p *Project) ServerFile(plan Plan) ([]byte, error) { return p.render(plan, p.extension) }

func (p *Project) render(plan Plan, extension mapping) ([]byte, error) {
	file, origins := p.translate(plan)
	return p.finish(plan, file, extension, origins)
}

// finish adds the plan's settings and x-raftsim to a translation, and checks the result.
func (p *Project) finish(plan Plan, file, extension mapping, origins map[string]string) ([]byte, error) {
	// determinism: it fills a map under the same keys
	for key, value := range plan.Settings {
		if extension[key] == nil || key == "wire" || key == "client" && p.LacksClient() {
			file[key] = value
		}
	}
	nodes := file["nodes"].(mapping)
	yield(nodes, extension)
	hoist(file, nodes)
	merge(file, extension)
	var text bytes.Buffer
	encoder := yaml.NewEncoder(&text)
	encoder.SetIndent(2)
	if err := errors.Join(encoder.Encode(toNode(file, true)), encoder.Close()); err != nil {
		return nil, err
	}
	p.origins = origins
	if _, err := serverfile.Parse(p.Path(), text.Bytes()); err != nil {
		return nil, p.relocate(err, text.Bytes())
	}
	return text.Bytes(), nil
}

// translate returns the server file without x-raftsim's top level, and the service at each path of a host in it.
func (p *Project) translate(plan Plan) (file mapping, origins map[string]string) {
	origins = map[string]string{}
	rest := p.Containers()
	host := func(name string, path ...string) mapping {
		c := p.container(name)
		origins[strings.Join(path, "/")] = c.Name
		rest = slices.DeleteFunc(rest, func(other string) bool { return other == name })
		h := p.host(c)
		own, _ := c.Extensions[extensionKey].(mapping)
		merge(h, own)
		return h
	}
	nodes, services := mapping{}, mapping{}
	for i, containers := range plan.Nodes {
		id := "n" + strconv.Itoa(i+1)
		node, partners := host(containers[0], "nodes", id), mapping{}
		for j, name := range containers[1:] {
			key := partnerKey
			if j > 0 {
				key += strconv.Itoa(j + 1)
			}
			partners[key] = host(name, "nodes", id, "hosts", key)
		}
		set(node, "hosts", partners)
		if node["port"] == nil && plan.Ports != nil && plan.Ports[i] > 0 {
			set(node, "port", plan.Ports[i])
		} else if node["port"] == nil && p.usesPort() {
			set(node, "port", p.container(containers[0]).declaredPort())
		}
		nodes[id] = node
	}
	for _, name := range slices.Clone(rest) {
		h := host(name, "services", name)
		delete(h, "service")
		p.addViews(p.container(name), h, slices.Concat(plan.Nodes...))
		services[name] = h
	}
	file = mapping{"name": p.subjectName(), "size": len(plan.Nodes), "nodes": nodes}
	set(file, "services", services)
	set(file, "subnet", p.subnet())
	if p.services()[0].NetworkMode == "host" {
		file["localhost"] = "shared"
	}
	return file, origins
}

var unnamable = regexp.MustCompile(`[^A-Za-z0-9.-]+`)

// subjectName returns the project's name as a name for results, in which "raftsim" means the built-in Raft.
func (p *Project) subjectName() string {
	name := strings.Trim(unnamable.ReplaceAllString(p.model.Name, "-"), ".-")
	if name == "" || name == "raftsim" {
		return strings.TrimPrefix(name+"-compose", "-")
	}
	return name
}

// appends reports whether a node's list extends the one at the top level, instead of replacing it.
func appends(key string) bool {
	return slices.Contains(strings.Fields("args aliases ports data tmpfs files mounts views unset_env"), key)
}

// yield removes the settings of the nodes that would hide those at the top level of x-raftsim.
func yield(nodes, extension mapping) {
	// determinism: each node is edited alone
	for _, node := range nodes {
		node := node.(mapping)
		// determinism: each key is edited alone
		for key, value := range extension {
			if entries, ok := value.(mapping); ok {
				own, _ := node[key].(mapping)
				// determinism: the predicate has no state
				maps.DeleteFunc(own, func(name string, _ any) bool { return key != "hosts" && entries[name] != nil })
			} else if !appends(key) {
				delete(node, key)
			}
		}
	}
}

// hoist moves the settings that all nodes share to the top level, where one edit changes them.
func hoist(file, nodes mapping) {
	var hosts, envs []mapping
	// determinism: the common settings do not depend on the order of the nodes
	for _, node := range nodes {
		env, _ := node.(mapping)["env"].(mapping)
		hosts, envs = append(hosts, node.(mapping)), append(envs, env)
	}
	if len(hosts) < 2 {
		return
	}
	set(file, "env", takeCommon(envs))
	for i, env := range envs {
		if len(env) == 0 {
			delete(hosts[i], "env")
		}
	}
	maps.Copy(file, takeCommon(hosts))
}

// takeCommon removes the entries that all mappings have, and returns them.
func takeCommon(all []mapping) mapping {
	common := maps.Clone(all[0])
	for _, m := range all {
		// determinism: the predicate has no state
		maps.DeleteFunc(common, func(key string, value any) bool { return !reflect.DeepEqual(m[key], value) })
	}
	for _, m := range all {
		// determinism: the predicate has no state
		maps.DeleteFunc(m, func(key string, _ any) bool { return common[key] != nil })
	}
	return common
}

// merge applies an override by the rules of server files. It shares no mapping with the override.
func merge(base, override mapping) {
	// determinism: each key is merged alone
	for key, value := range override {
		entries, isMapping := value.(mapping)
		elements, isList := value.([]any)
		switch {
		case isMapping:
			own, ok := base[key].(mapping)
			if !ok {
				own = mapping{}
			}
			merge(own, entries)
			base[key] = own
		case isList && appends(key):
			own, _ := base[key].([]any)
			base[key] = slices.Concat(own, elements)
		default:
			base[key] = value
		}
	}
}

// keyOrder lists the keys that come first in a mapping. The others follow by name, and the hosts come last.
const keyOrder = "name size service image command args env workdir user address method url write read cas"

// toNode returns a value with its keys in order, and its lists of scalars on one line.
func toNode(value any, top bool) *yaml.Node {
	switch v := value.(type) {
	case mapping:
		n := &yaml.Node{Kind: yaml.MappingNode}
		first := strings.Fields(keyOrder)
		rank := func(key string) int {
			if key == "hosts" || top && (key == "nodes" || key == "services") {
				return len(first) + 1
			}
			return slices.Index(append(first, key), key)
		}
		// determinism: the order is total
		for _, key := range slices.SortedFunc(maps.Keys(v), func(a, b string) int {
			return cmp.Or(cmp.Compare(rank(a), rank(b)), compareNames(a, b))
		}) {
			n.Content = append(n.Content, toNode(key, false), toNode(v[key], false))
		}
		return n
	case []any:
		n := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
		for _, element := range v {
			item := toNode(element, false)
			if n.Content = append(n.Content, item); item.Kind != yaml.ScalarNode {
				n.Style = 0
			}
		}
		return n
	case string:
		n := &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!str", Value: strings.ToValidUTF8(v, "\ufffd")}
		if strings.ContainsAny(v, `"\`) {
			n.Style = yaml.SingleQuotedStyle // the encoder uses double quotes if it has to
		} else if !plain.MatchString(v) {
			n.Style = yaml.DoubleQuotedStyle
		}
		return n
	case nil:
		return &yaml.Node{Kind: yaml.ScalarNode, Value: "null"}
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(value)}
}

// plain matches text that needs no quotes, unless the encoder would take it for another type.
var plain = regexp.MustCompile(`^[\w./-][\w./=-]*$`)
