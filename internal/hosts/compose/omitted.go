package compose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/util/lists"
)

// Many projects have dashboards and gateways whose images the user has not pulled or built, or that control Docker
// itself. Such services are left out on trial. Once the nodes are known, it is an error if one of them needs any.

// omission describes the services that were left out.
type omission struct {
	// whole is the project that still has them.
	whole *Project
	// missing services have no image in the sources, and those in sockets mount a real socket or device.
	missing, sockets, sources []string
}

// omit leaves out the services without an image, and those that mount a socket, if the rest could be a cluster.
func (p *Project) omit(missing, sources []string) error {
	whole := *p
	o := &omission{whole: &whole, missing: missing, sources: sources}
	remaining := 0
	for _, s := range p.services() {
		switch {
		case slices.Contains(missing, s.Name):
		case slices.ContainsFunc(p.volumesOf(s), func(v types.ServiceVolumeConfig) bool {
			return v.Type == types.VolumeTypeBind && isSpecial(v.Source)
		}):
			o.sockets = append(o.sockets, s.Name)
		default:
			remaining += s.GetScale()
		}
	}
	all := slices.Concat(o.missing, o.sockets)
	if len(all) == 0 {
		return nil
	}
	if remaining < 2 || slices.ContainsFunc(slices.Concat(p.nodes...), func(name string) bool {
		return slices.Contains(all, p.ServiceOf(name))
	}) {
		return o.refusal(all)
	}
	p.omitted, p.model, p.options.Skip = o, p.model.WithServicesDisabled(all...), slices.Concat(p.options.Skip, all)
	return nil
}

// refusal returns the reason why some of the omitted services cannot run.
func (o *omission) refusal(names []string) error {
	missing := slices.DeleteFunc(o.whole.services(), func(s *types.ServiceConfig) bool {
		return !slices.Contains(names, s.Name) || !slices.Contains(o.missing, s.Name)
	})
	if len(missing) > 0 {
		return o.whole.missingImages(missing, o.sources)
	}
	return o.whole.checkKeys()
}

// BlameOmitted adds to the error of a trial why services were left out, because that may be its cause.
func (p *Project) BlameOmitted(err error) error {
	if err == nil || p.omitted == nil {
		return err
	}
	all := slices.Concat(p.omitted.missing, p.omitted.sockets)
	return fmt.Errorf("%w\nwithout %s, the other services do not work: %w",
		p.omitted.refusal(all), strings.Join(all, ", "), err)
}

// CheckOmitted returns an error if a node needs a service that was left out, and otherwise adds a note on those
// services. sought holds the names and addresses that the nodes tried in vain to reach. If it is nil, the nodes have
// not been run, and need every service that their settings name.
func (p *Project) CheckOmitted(nodes, sought []string) error {
	o := p.omitted
	if o == nil {
		return nil
	}
	var needed, reasons []string
	for _, c := range o.whole.containers() {
		if slices.Contains(p.Containers(), c.name) {
			continue
		}
		if reason := o.whole.need(c, nodes, sought); reason != "" {
			needed, reasons = append(needed, c.Name), append(reasons, reason)
		}
	}
	if needed != nil {
		return fmt.Errorf("%s: %w", reasons[0], o.refusal(needed))
	}
	var parts []string
	if o.missing != nil {
		parts = append(parts, strings.Join(o.missing, ", ")+" (no image)")
	}
	if o.sockets != nil {
		parts = append(parts, strings.Join(o.sockets, ", ")+" (volumes has a real socket or device)")
	}
	p.note("left out, because no node needs them: " + strings.Join(parts, "; "))
	return nil
}

// Unused returns the services that neither the nodes nor their helpers have exchanged anything with, depend on or name.
// They are not left out, because a node may call one only after a fault.
func (p *Project) Unused(nodes []string, t *Traffic) (unused []string) {
	all := p.containers()
	// determinism: the text is only searched for a word
	settings := fmt.Sprint(slices.Collect(maps.Values(p.extension)))
	// A service that x-raftsim names or configures is part of the test.
	used := slices.DeleteFunc(slices.Clone(all), func(c container) bool {
		tested := c.Extensions[extensionKey] != nil || hasWord(settings, p.addresses(c))
		return !tested && !slices.Contains(nodes, c.name)
	})
	for i := 0; i < len(used); i++ {
		user := used[i]
		for _, c := range all {
			needed := c.Name == user.Name || t.connected(user.name, c.name) || user.mentions(p.addresses(c))
			if needed && !slices.Contains(used, c) {
				used = append(used, c)
			}
		}
	}
	for _, c := range all {
		if !slices.Contains(used, c) {
			unused = lists.AppendNew(unused, c.Name)
		}
	}
	return unused
}

// addresses returns the names and the fixed IP addresses of a container.
func (p *Project) addresses(c container) []string {
	names := p.aliases(c)
	for _, key := range c.NetworksByPriority() {
		if n := c.Networks[key]; n != nil && n.Ipv4Address != "" {
			names = append(names, n.Ipv4Address)
		}
	}
	return names
}

// need says why the nodes need a container, or returns "".
func (p *Project) need(c container, nodes, sought []string) string {
	names := p.addresses(c)
	for _, name := range nodes {
		switch node := p.container(name); {
		case node.DependsOn[c.Name].Required:
			return name + " depends on " + c.name
		case p.SameProgram(name, c.name):
			return c.name + " is built like the node " + name
		case sought == nil && node.mentions(p.aliases(c)):
			return name + " refers to " + c.name
		}
	}
	if !p.isFrontEnd(c, nodes) && slices.ContainsFunc(sought, func(s string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return strings.EqualFold(name, s) })
	}) {
		return "the nodes try to reach " + c.name
	}
	return ""
}

// isFrontEnd reports whether a container that the nodes call is a gateway that they notify, rather than a peer: it
// depends on all of them, and their environment names it, but never in a list with one of them.
func (p *Project) isFrontEnd(c container, nodes []string) bool {
	names := func(value string, target container) bool { return hasWord(value, p.aliases(target)) }
	named := false
	for _, name := range nodes {
		node := p.container(name)
		if _, depends := c.DependsOn[node.Name]; !depends {
			return false
		}
		for _, key := range slices.Sorted(maps.Keys(node.Environment)) {
			value := *cmp.Or(node.Environment[key], new(string))
			if !names(value, c) {
				continue
			}
			named = true
			if strings.Contains(strings.ToUpper(key), "PEER") ||
				slices.ContainsFunc(nodes, func(other string) bool { return names(value, p.container(other)) }) {
				return false
			}
		}
	}
	return named
}
