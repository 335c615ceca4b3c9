package serverfile

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
)

// This file decides whether a node can come back at another address.

// moveVars are the placeholders of members.move.
const moveVars = memberVars + " member_old_ip"

// CanMove reports whether the file says how a member keeps its data at a new address.
func (m *Members) CanMove() bool { return m.Move != nil || m.MovesItself }

// Moved returns the host at its second address.
func (p *Placement) Moved() *Placement {
	moved := *p
	moved.Addr, moved.SecondAddr, moved.Original = p.SecondAddr, p.Addr, p
	return &moved
}

// moves gives the nodes their second addresses, if the file can use them.
func (v validator) moves(f *File) {
	if f.Members.Move != nil && f.Members.MovesItself {
		v.errorf(f.Members.Position, "give either move or moves_itself")
	}
	if len(v.errs) > 0 || !f.Members.CanMove() && f.Members.Add == nil {
		return
	}
	l := f.Layout
	for _, hosts := range l.nodes {
		if addr, ok := l.spareAddr(); ok && hosts[0].IP == nil {
			hosts[0].SecondAddr, l.byAddr[addr], l.spare = addr, hosts[0], addr
		}
	}
	// A workload may be added to any file, such as a shipped one. Results then list the moves as not tested.
	if gap := f.AddressGap(); f.Members.CanMove() && gap.Open() && f.Workload == nil {
		v.errorf(f.Members.Position, "a move cannot work, because %s; %s, or remove that key", gap.Reason, gap.Remedy)
	}
}

// AddressGap returns the reason why a node cannot get a new address, or the zero Gap. A host learns names and ports of
// other hosts only as it boots, so nothing may lead to a node except the address in the member commands.
func (f *File) AddressGap() capability.Gap {
	l := f.Layout
	switch {
	case !f.Members.CanMove() && !StepsUse(f.Members.Add, "member_ip"):
		return capability.Gap{Reason: "no member command takes an address", Remedy: MoveRemedy}
	case len(l.Services) > 0 || slices.ContainsFunc(l.Descriptions(), func(p *Placement) bool {
		return !p.IsMain() || p.DependsOn != nil
	}):
		return capability.Gap{
			Reason: "other hosts depend on the nodes", Remedy: "leave out services, hosts, workload and depends_on",
		}
	case slices.ContainsFunc(l.All(l.MaxNodes()), func(p *Placement) bool { return !p.SecondAddr.IsValid() }):
		return capability.Gap{Reason: "the nodes have no spare addresses", Remedy: "leave out ip and subnet"}
	case f.SharesLocalhost() || f.Peer != nil && !f.Peer.Uses("ip") || f.spellsOutAddresses():
		return capability.Gap{
			Reason: "the nodes are addressed by names or fixed addresses", Remedy: "address them by {ip} and {peers}",
		}
	}
	return capability.Gap{}
}

// MoveRemedy is the advice for a server that cannot be told a member's new address.
const MoveRemedy = "set members.move in the server file"

// spellsOutAddresses reports whether a node is started with the host name or the literal address of a node.
func (f *File) spellsOutAddresses() bool {
	var forms []string
	hosts := f.Layout.All(f.requiredNodes())
	for _, p := range hosts {
		forms = append(forms, regexp.QuoteMeta(p.Addr.String())+`\b`)
		for _, name := range append(p.Names(), ExpandAll(p.Aliases, p.Identity())...) {
			forms = append(forms, `\b`+regexp.QuoteMeta(name)+`:\d`, `//`+regexp.QuoteMeta(name)+`\b`)
		}
	}
	address := regexp.MustCompile(strings.Join(append(forms, regexp.QuoteMeta(GatewayName)), "|"))
	return slices.ContainsFunc(hosts, func(p *Placement) bool {
		vars := p.Identity()
		delete(vars, "ip")
		return slices.ContainsFunc(ExpandAll(f.launchTemplates(), vars), address.MatchString)
	})
}

// StepsUse reports whether a command or a request of the steps has a placeholder.
func StepsUse(steps []Step, name string) bool {
	uses := func(t Template) bool { return t.Uses(name) }
	return slices.ContainsFunc(steps, func(s Step) bool {
		return s.URL != nil && uses(*s.URL) || s.Body != nil && uses(*s.Body) ||
			slices.ContainsFunc(slices.Concat(s.Command, sortedValues(s.Headers)), uses)
	})
}
