package serverfile

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Values of members.form.
const (
	FormAdd  = "add"
	FormLate = "late"
)

// These match a flag or a variable, and capture a value that turns it off.
var (
	bootstrapSetting = regexp.MustCompile(`(?i)bootstrap(=(?:false|0|)$)?`)
	joinSetting      = regexp.MustCompile(`(?i)join[\w-]*(=(?:false|0|)$)?`)
)

// likelyFounder returns the only node whose entry has a setting to bootstrap, or the only one whose entry has none to
// join, or else n1.
func (f *File) likelyFounder() raftdef.NodeID {
	var bootstrap, stay []raftdef.NodeID
	for id := raftdef.NodeID(1); int(id) <= min(f.StartupNodes(), sim.MaxNodes); id++ {
		n := f.Nodes[id.String()]
		if n != nil && n.enables(bootstrapSetting) {
			bootstrap = append(bootstrap, id)
		}
		if n == nil || !n.enables(joinSetting) {
			stay = append(stay, id)
		}
	}
	switch {
	case len(bootstrap) == 1:
		return bootstrap[0]
	case len(stay) == 1:
		return stay[0]
	}
	return 1
}

// enables reports whether a flag or a variable of the host's main process turns a setting on.
func (h *Host) enables(setting *regexp.Regexp) bool {
	var settings []string
	for _, word := range slices.Concat(h.Command, h.FirstStartArgs, h.Args) {
		if strings.HasPrefix(word.Text, "-") {
			settings = append(settings, word.Text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(h.Env)) {
		settings = append(settings, name+"="+h.Env[name].Text)
	}
	return slices.ContainsFunc(settings, func(text string) bool {
		m := setting.FindStringSubmatch(text)
		return m != nil && m[1] == ""
	})
}

// WithJoinersLike returns a copy of the file in which the nodes without an entry under nodes start like two that have
// one. It returns nil unless those two start alike, which shows that their entries hold nothing of a node's identity.
func (f *File) WithJoinersLike(a, b raftdef.NodeID) *File {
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
