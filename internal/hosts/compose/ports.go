package compose

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
)

// usesPort reports whether x-raftsim has the placeholder {port}, but does not define it.
func (p *Project) usesPort() bool {
	return p.extension["port"] == nil && strings.Contains(fmt.Sprint(p.extension), "{port}")
}

// declaredPort returns the value of {port} that the compose file implies, or 0: the first of ports, or the only one of
// expose.
func (c container) declaredPort() int {
	if len(c.Ports) > 0 {
		return int(c.Ports[0].Target)
	}
	if exposed := tcpPorts(c.Expose); len(exposed) == 1 && len(c.Expose) == 1 {
		return exposed[0]
	}
	return 0
}

// HasPort reports whether the compose files give the value of {port} for a container.
func (p *Project) HasPort(name string) bool {
	c := p.container(name)
	own, _ := c.Extensions[extensionKey].(mapping)
	return own["port"] != nil || c.declaredPort() > 0
}

// LacksPorts reports whether x-raftsim uses {port}, and only a run can show its value for one of the nodes.
func (p *Project) LacksPorts(nodes [][]string) bool {
	return p.usesPort() && slices.ContainsFunc(nodes, func(node []string) bool { return !p.HasPort(node[0]) })
}

// Publishes reports whether a port of a container is in its service's ports.
func (p *Project) Publishes(name string, port int) bool {
	return slices.ContainsFunc(p.container(name).Ports, func(c types.ServicePortConfig) bool {
		return int(c.Target) == port
	})
}

// Exposed returns the TCP ports that a container's service and image expose.
func (p *Project) Exposed(name string) []int {
	c := p.container(name)
	return tcpPorts(slices.Concat(c.Expose, slices.Sorted(maps.Keys(p.images[c.Name].Config.ExposedPorts))))
}

// tcpPorts returns the numbers of entries such as 7000 and 7000/tcp. It leaves out ranges.
func tcpPorts(entries []string) (ports []int) {
	for _, entry := range entries {
		if port, err := strconv.ParseUint(strings.TrimSuffix(entry, "/tcp"), 10, 16); err == nil {
			ports = append(ports, int(port))
		}
	}
	return ports
}
