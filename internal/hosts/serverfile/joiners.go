package serverfile

import (
	"maps"
	"slices"

	"raftsim/raft"
)

// Values of members.form.
const (
	FormAdd  = "add"
	FormLate = "late"
)

// WithJoinersLike returns a copy of the file in which the nodes without an entry under nodes start like two that have
// one. It returns nil unless those two start alike, which shows that their entries hold nothing of a node's identity.
func (f *File) WithJoinersLike(a, b raft.NodeID) *File {
	x, y := f.Nodes[a.String()], f.Nodes[b.String()]
	sameText := func(s, t Template) bool { return s.Text == t.Text }
	if x == nil || y == nil || !slices.EqualFunc(x.launchTemplates(), y.launchTemplates(), sameText) ||
		x.Hosts != nil || x.Hostnames != nil || x.Service != nil || x.IP != nil || x.Ports != nil {
		return nil
	}
	l := *f.Layout
	l.nodes, l.byAddr, l.byName = slices.Clone(l.nodes), maps.Clone(l.byAddr), maps.Clone(l.byName)
	for i, hosts := range l.nodes {
		old := hosts[0]
		if f.Nodes[old.Node.String()] != nil || i < f.StartupNodes() {
			continue
		}
		p := new(*old)
		p.Host = f.Layout.Main(a).Host
		l.nodes[i] = append([]*Placement{p}, hosts[1:]...)
		for _, addr := range append(slices.Clone(p.ExtraAddrs), p.Addr) {
			l.byAddr[addr] = p
		}
		for _, name := range append(p.Names(), p.Node.String()) {
			if l.byName[name] == old {
				l.byName[name] = p
			}
		}
	}
	extended := *f
	extended.Layout = &l
	return &extended
}
