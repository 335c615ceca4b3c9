package script

import (
	"regexp"
	"time"
)

// The actions of an operator. Only real servers support them.
type (
	// Run runs one of the server file's named actions on the nodes of Entry.On. It does not wait for the result.
	Run struct{ Name string }
	// Stop asks servers to shut down, and kills those that still run after their grace period, which Grace
	// shortens unless it is 0. With `during`, they start again at the end, or as soon as they have exited.
	Stop struct {
		Nodes Selector
		Grace time.Duration
	}
	// Upgrade stops servers as [Stop] does, and starts them with the server file's upgrade command, immediately or at
	// the end of a `during`. The upgrade itself is never undone.
	Upgrade struct {
		Nodes Selector
		Grace time.Duration
	}
	// Move restarts servers at new addresses. A member moves once the leader has accepted its address.
	Move struct{ Nodes Selector }
)

// Verb returns "move".
func (Move) Verb() string { return "move" }

// Verb returns "run".
func (Run) Verb() string { return "run" }

// Verb returns "stop".
func (Stop) Verb() string { return "stop" }

// Verb returns "upgrade".
func (Upgrade) Verb() string { return "upgrade" }

// actionNamePattern matches the keys of a server file.
const actionNamePattern = `^[\w.-]+$`

var (
	actionName = regexp.MustCompile(actionNamePattern)
	stopKeys   = []string{"nodes", "grace"}
)

func (r *reader) run(n *node) (Action, bool) {
	name, ok := r.scalar(n, "the name of an action in the server file")
	if ok && !actionName.MatchString(name) {
		r.on(n, "%s is not the name of an action; define the command under actions in the server file", quote(name))
		ok = false
	}
	return Run{name}, ok
}

// stopping returns the syntax of stop or upgrade.
func stopping[A Stop | Upgrade]() syntax {
	return valued(func(r *reader, n *node) (Action, bool) {
		s, ok := r.stop(n, any(A{}).(Action).Verb())
		return any(A(s)).(Action), ok
	}, func(a A) string { return Stop(a).format() }, stopSchema)
}

// stop reads the value of stop or upgrade: a selector, or a mapping that adds a grace period.
func (r *reader) stop(n *node, verb string) (s Stop, ok bool) {
	if n.kind != mapping {
		s.Nodes, ok = r.selector(n)
		return s, ok
	}
	f, _ := r.mapping(n, verb, stopKeys)
	if f.get("nodes") == nil {
		if !f.odd {
			r.on(n, "nodes is missing; write {nodes: leader, grace: 5s}")
		}
		return s, false
	}
	s.Nodes, ok = r.selector(f.get("nodes"))
	if grace := f.get("grace"); grace != nil {
		var valid bool
		s.Grace, valid = r.time(grace, "s", time.Microsecond)
		ok = ok && valid
	}
	return s, ok && !f.odd
}

func (s Stop) format() string {
	if s.Grace == 0 {
		return s.Nodes.String()
	}
	return "{nodes: " + s.Nodes.String() + ", grace: " + s.Grace.String() + "}"
}
