// Package group tells apart the Raft groups that share a cluster.
//
// A [Census] of a fault-free run yields a [Plan], and a [Router] applies the plan to the messages of later runs. One
// group is the primary: roles, counts and selectors refer to it. The others are secondary.
package group

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"raftsim/internal/wire"
)

// Plan says how to name the group of a message, and which group is the primary. In the zero plan, a field names the
// group, and the first to send a message is the primary.
type Plan struct {
	// ByPort makes the port to which a connection was made a part of the name.
	ByPort bool
	// IgnoreField is set if the field that seemed to name the group identifies the sender instead.
	IgnoreField bool
	// Primary and Others are the groups of the fault-free run. Others is sorted.
	Primary string
	Others  []string
	// Fixed means that the primary has the same name in every run.
	Fixed bool
	// Default names the group whose ID is a zero value, which encoders omit. It is "" if there is no such group.
	// Anonymous marks the kinds of message that name no group at all, and so cannot be assigned to it.
	Default   string
	Anonymous [wire.Kinds]bool
}

// defaultName returns the name for a group whose ID is omitted, given the other groups.
func defaultName(others ...string) string {
	name := "0"
	if slices.ContainsFunc(others, func(other string) bool { return strings.Trim(other, "-0123456789") != "" }) {
		name = "default"
	}
	for slices.Contains(others, name) {
		name += "_"
	}
	return name
}

// Several reports whether the fault-free run had more than one group.
func (p *Plan) Several() bool { return len(p.Others) > 0 }

func (p *Plan) name(port uint16, field string) string {
	if p.IgnoreField {
		field = ""
	}
	switch {
	case !p.ByPort:
		return field
	case field == "":
		return strconv.Itoa(int(port))
	}
	return fmt.Sprintf("%d/%s", port, field)
}

// Router assigns the messages of one run to their groups.
type Router struct {
	Plan
	// primary is the name of the primary group in this run, once it has appeared.
	primary string
	several bool
	// unnamedVotes is set by a vote request without a group, and namedVotes is the group of the latest other one.
	unnamedVotes bool
	namedVotes   string
}

// minGenerated is the length from which a name may be random, such as a UUID, and so differ between runs.
const minGenerated = 8

// IsPrimary reports whether a name, which must not be empty, is that of the primary group.
func (r *Router) IsPrimary(name string) bool {
	if r.primary == "" && r.standsForPrimary(name) {
		r.primary = name
	}
	r.several = r.several || name != r.primary
	return name == r.primary
}

func (r *Router) standsForPrimary(name string) bool {
	if name == r.Primary || r.Fixed {
		return name == r.Primary
	}
	_, isOther := slices.BinarySearch(r.Others, name)
	return !r.Several() || !isOther && len(name) >= minGenerated && len(r.Primary) >= minGenerated
}

// Route sets the Group and Secondary of a message on a connection to the port. It returns an error if the message could
// belong to more than one group.
func (r *Router) Route(port uint16, m *wire.Message) error {
	if m.Request != nil {
		m.Group, m.Secondary = m.Request.Group, m.Request.Secondary
		return nil
	}
	if m.Kind == wire.Vote || m.Kind == wire.PreVote {
		r.noteElection(m.Group)
	}
	if m.Group == "" && !m.GroupAmbiguous && !r.Anonymous[m.Kind] {
		m.Group = r.Default
	}
	m.Group = r.name(port, m.Group)
	switch {
	case m.Group != "":
		m.Secondary = !r.IsPrimary(m.Group)
	case r.several || r.Several():
		return fmt.Errorf("the cluster has several Raft groups, and a %v does not name its own", m.Kind)
	}
	return nil
}

// noteElection finds a default group that the fault-free run did not show beside another: some vote requests name their
// group, and some do not.
func (r *Router) noteElection(field string) {
	if field == "" {
		r.unnamedVotes = true
	} else {
		r.namedVotes = field
	}
	if r.Default != "" || r.ByPort || r.IgnoreField || !r.unnamedVotes || r.namedVotes == "" {
		return
	}
	r.Default = defaultName(append([]string{r.namedVotes, r.Primary}, r.Others...)...)
	if r.primary == "" && r.Primary == "" { // the messages so far were taken for the primary's
		r.primary = r.Default
	}
}
