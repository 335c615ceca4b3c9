package script

import (
	"maps"
	"slices"
	"strings"

	"raftsim/raft/raftdef"
)

// Roster is what a subject adds to the language of scenario files. The zero value adds nothing.
type Roster struct {
	// Size replaces the default number of nodes, unless it is 0.
	Size int
	// Services maps further names to nodes. A file may write each as it is, or as service(NAME) if it is also a
	// selector or has the form n1.
	Services map[string]raftdef.NodeID
}

// service reads the name of a service. isNode is false if s is none.
func (r *reader) service(n *node, s string) (id raftdef.NodeID, ok, isNode bool) {
	name, explicit := strings.CutPrefix(s, "service(")
	if explicit = explicit && strings.HasSuffix(name, ")"); explicit {
		s = strings.TrimSuffix(name, ")")
	}
	id, found := r.roster.Services[s]
	switch {
	case found && r.knows(id):
		n.text, n.is = id.String(), text // for [Rewrite]
		return id, true, true
	case found:
		r.on(n, "the service %s is %v, but the cluster has %s", quote(s), id, r.size())
	case !explicit:
		return 0, false, false
	case len(r.roster.Services) == 0:
		r.on(n, "there is no service %s; services are named by a server file or a compose file", quote(s))
	default:
		r.on(n, "no node has the service %s; want one of %s", quote(s), join(r.serviceNames()))
	}
	return 0, false, true
}

func (r *reader) serviceNames() []string { return slices.Sorted(maps.Keys(r.roster.Services)) }
