package serverfile

import (
	"cmp"
	"maps"
	"math"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

var (
	validNode     = regexp.MustCompile(`^n[1-9]\d?$`)
	validHostname = regexp.MustCompile(`^\w[\w.-]{0,252}$`)
)

// defaultNodes is the size of a cluster for which every file must work, unless it fixes another.
const defaultNodes = 3

// StartupNodes returns the size of the cluster with which a server is tried first.
func (f *File) StartupNodes() int { return cmp.Or(f.Size, defaultNodes) }

// requiredNodes returns the number of nodes that the file must describe completely.
func (f *File) requiredNodes() int {
	required := f.StartupNodes()
	for _, name := range slices.Sorted(maps.Keys(f.Nodes)) {
		required = max(required, number(name[1:]))
	}
	return required
}

// hosts checks the descriptions of all hosts, and sets the file's layout.
func (v validator) hosts(f *File) {
	if f.Size > sim.MaxNodes {
		v.errorf(f.Position, "size must be at most %d", sim.MaxNodes)
	}
	for _, name := range slices.Sorted(maps.Keys(f.Nodes)) {
		if at := f.Nodes[name].Position; !validNode.MatchString(name) {
			v.errorf(at, "%q in nodes is not a node; nodes are called n1, n2 and so on", name)
		} else if f.Size > 0 && number(name[1:]) > f.Size {
			v.errorf(at, "there is no %s in a cluster of size %d", name, f.Size)
		}
	}
	for _, h := range f.nodeHosts() {
		v.host(h, true)
	}
	for _, h := range sortedValues(f.Services) {
		v.host(h, false)
	}
	if f.Disk.Line > 0 {
		v.words("kind of disk", []Text{f.Disk}, []string{"linux", "posix"})
	}
	if f.Unsynced.Line > 0 {
		v.words("fate of unsynced writes", []Text{f.Unsynced}, []string{"kept"})
	}
	if f.Localhost.Line > 0 {
		v.words("kind of localhost", []Text{f.Localhost}, []string{"private", "shared"})
	}
	l := f.place()
	for _, step := range []func(*Layout){
		v.requireCommands, v.assignAddresses, v.assignNames, v.network, v.dependencies, v.views,
	} {
		if len(v.errs) == 0 {
			step(l)
		}
	}
	f.Layout = l
}

// host checks one description as it is written.
func (v validator) host(h *Host, ofNode bool) {
	v.inHost = true
	naming, launch := "name", serviceVars
	if ofNode {
		naming, launch = numberingVars, nodeVars
	}
	located := naming + " service ip port"
	for i := range h.Files {
		v.generated(&h.Files[i], located+" dir here")
	}
	for _, command := range h.Commands() {
		v.startsWithProgram(*command)
	}
	v.templates(launch, h.launchTemplates()...)
	if h.Service != nil {
		v.templates(naming, *h.Service)
	}
	if h.Port != nil {
		v.templates(naming, *h.Port)
	}
	v.templates(naming+" service port", slices.Concat(h.Hostnames, h.Aliases, h.IP, h.Ports)...)
	v.templates(located, sortedValues(h.ExtraHosts)...)
	for _, t := range slices.Concat(h.Data, h.Tmpfs) {
		v.templates(located+" here", t)
		dir, _ := ParseData(t.Expand(SampleVars()))
		dir = path.Clean(dir)
		if !path.IsAbs(dir) || dir == "/" || strings.HasPrefix(dir+"/", kernel.DataDir+"/") {
			v.errorf(t.Position, "expected an absolute directory outside %s, such as /app/data", kernel.DataDir)
		}
	}
	v.filesystem(h, located+" here")
	for _, step := range h.Init {
		if step.Creates != nil {
			v.templates(located+" dir here", *step.Creates)
		}
	}
	for _, p := range append(sortedValues(h.Processes), &h.Program) {
		if p.Workdir != nil {
			v.templates(located+" dir here", *p.Workdir)
			if !path.IsAbs(p.Workdir.Expand(SampleVars())) {
				v.errorf(p.Workdir.Position, `expected an absolute directory, such as "{here}"`)
			}
		}
	}
	v.words("condition", sortedValues(h.DependsOn), []string{Started, Healthy, Completed, Checked, Ended})
}

func (v validator) startsWithProgram(command []Template) {
	if program := command[0]; strings.HasSuffix(program.Text, argsFilter+"}") {
		v.errorf(program.Position, "a command starts with a program")
	}
}

// generated checks a generated file, and loads its text if that is in a file of its own.
func (v validator) generated(g *Generated, available string) {
	v.templates(available, g.Path)
	if name := path.Base(g.Path.Text); name == "." || name == ".." || strings.HasSuffix(g.Path.Text, "/") {
		v.errorf(g.Path.Position, "expected the path of a file")
	}
	if (g.Text == nil) == (g.From == nil) {
		v.errorf(g.Position, "a file needs either text or from")
		return
	}
	if g.From != nil {
		text, err := v.readBeside(g.From.Text)
		if err != nil {
			v.errorf(g.From.Position, "from: %v", err)
			return
		}
		g.Text = &Template{g.From.Position, string(text)}
	}
}

// runnable reports whether a description says what its main process runs.
func (h *Host) runnable() bool { return h.Command != nil || h.Idle || h.Image != nil }

func (v validator) requireCommands(l *Layout) {
	for _, p := range l.Descriptions() {
		switch {
		case p.runnable():
		case p.IsMain() && v.file.Nodes == nil:
			v.errorf(p.Position, "command is missing in the server file")
		case v.file.Size == 0 && int(p.Node) > v.file.requiredNodes():
			v.errorf(p.Position, "command is missing for %s; give one for all nodes, or fix their number with size", p.Name)
		default:
			v.errorf(p.Position, "command is missing for %s", p.Name)
		}
		if p.FirstStartArgs != nil && !p.IsMain() {
			v.errorf(p.Position, "first_start_args is for the main host of a node, which %s is not; use init", p.Name)
		}
		if p.ReadOnly && p.Image == nil {
			v.errorf(p.Position, "read_only needs an image, and %s has none", p.Name)
		}
		for _, name := range slices.Sorted(maps.Keys(p.Processes)) {
			if process := p.Processes[name]; process.Command == nil {
				v.errorf(process.Position, "command is missing for the process %s", name)
			}
		}
		if len(v.errs) > 0 {
			return
		}
	}
}

// assignNames checks that each name means one host. A node's name, such as n1, yields to a name that the file gives.
func (v validator) assignNames(l *Layout) {
	for _, p := range l.All(l.MaxNodes()) {
		for i, name := range p.Names() {
			at, other := p.Position, l.byName[name]
			if i < len(p.Hostnames) {
				at = p.Hostnames[i].Position
			} else if p.Service != nil {
				at = p.Service.Position
			}
			switch {
			case !validHostname.MatchString(name):
				v.errorf(at, "%q is no host name; use letters, digits, dots, dashes and underscores", name)
				return
			case other != nil && other != p:
				v.errorf(at, `two hosts are called %s; expected a host name that differs between nodes, such as "node{id}"`,
					name)
				return
			}
			l.byName[name] = p
		}
	}
	for id := raftdef.NodeID(1); int(id) <= l.MaxNodes(); id++ {
		l.byName[id.String()] = cmp.Or(l.byName[id.String()], l.Main(id))
	}
}

// setsPort reports whether the main host of any node has a port.
func (f *File) setsPort() bool {
	return f.Port != nil || slices.ContainsFunc(sortedValues(f.Nodes), func(n *Node) bool { return n.Port != nil })
}

// network checks the ports, aliases and extra hosts.
func (v validator) network(l *Layout) {
	publishers := map[uint16]*Placement{}
	for _, p := range l.All(v.file.requiredNodes()) {
		if port := number(p.Identity()["port"]); p.Port != nil && (port < 1 || port > math.MaxUint16) {
			v.errorf(p.Port.Position, `expected a port, such as 7000 or "{id+7000}"`)
		} else if p.Port == nil && p.IsMain() && v.file.setsPort() {
			v.errorf(p.Position, "port is missing for %s; set it for all nodes or for none", p.Name)
		} else if p.Port == nil && slices.ContainsFunc(p.launchTemplates(), func(t Template) bool { return t.Uses("port") }) {
			v.errorf(p.Position, "port is missing for %s, which uses {port}", p.Name)
		}
		for _, t := range p.Aliases {
			if name := t.Expand(p.Identity()); !validHostname.MatchString(name) {
				v.errorf(t.Position, "%q is no host name; use letters, digits, dots, dashes and underscores", name)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(p.ExtraHosts)) {
			if _, ok := l.ExtraHost(p, name); !ok {
				v.errorf(p.ExtraHosts[name].Position, "expected an IP address or %s for %s", hostGateway, name)
			}
		}
		for _, t := range p.Ports {
			outer, _, ok := parsePorts(t.Expand(p.Identity()))
			if other := publishers[outer]; !ok {
				v.errorf(t.Position, `expected a published port and the host's own, such as "{id+8000}:7000"`)
			} else if other != nil && other != p {
				v.errorf(t.Position, "%s and %s both publish port %d", other.Name, p.Name, outer)
			}
			publishers[outer] = p
		}
		if len(v.errs) > 0 {
			return
		}
	}
}

// dependencies checks that every host can start. A host that names itself, as n1 does if all nodes wait for n1, does
// not wait.
func (v validator) dependencies(l *Layout) {
	done := map[*Placement]bool{}
	var visit func(chain []*Placement)
	visit = func(chain []*Placement) {
		p := chain[len(chain)-1]
		for _, key := range slices.Sorted(maps.Keys(p.DependsOn)) {
			condition, other := p.DependsOn[key], l.Dependency(p, key)
			switch {
			case len(v.errs) > 0 || other == p:
			case other == nil:
				v.errorf(condition.Position, "depends_on: there is no host %q; %s", key, suggest(key, v.hostNames(l)))
			case NeedsHealthcheck(condition.Text) && other.Healthcheck == nil && other.Image == nil:
				v.errorf(condition.Position, "depends_on: %s has no healthcheck; add one, or wait for started", key)
			case (condition.Text == Completed || condition.Text == Ended) && other.IsMain():
				v.errorf(condition.Position, "depends_on: %s is a node, which never completes", key)
			case slices.Contains(chain, other):
				v.errorf(condition.Position, "depends_on: %s and %s wait for each other", p.Name, other.Name)
			case !done[other]:
				visit(append(chain, other))
			}
		}
		done[p] = true
	}
	for _, p := range l.All(l.MaxNodes()) {
		visit([]*Placement{p})
	}
}

func (v validator) hostNames(l *Layout) []string {
	var names []string
	for _, p := range l.All(v.file.requiredNodes()) {
		names = append(names, p.Name)
	}
	return names
}

// IsHostName reports whether a server file accepts a name for a host.
func IsHostName(name string) bool { return validHostname.MatchString(name) }
