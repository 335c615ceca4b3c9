package server

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
)

// startsFirst reports whether the node's server starts with a new directory. A server that has given up before any
// leader reached it starts in the same way again.
func (n *node) startsFirst() bool {
	m := n.cluster.member(n.id)
	gaveUp := m.gaveUp && n.id != n.cluster.formation.founder() && !n.cluster.formation.reached(n.id)
	return m.startedAs != m.disk || gaveUp || len(n.env.World().Files(n.id)) <= m.firstFiles
}

// firstStartArgs returns the arguments that the node's server gets only at a first start, and records the start.
func (n *node) firstStartArgs() []serverfile.Template {
	args := n.main.spec.FirstStartArgs
	if n.joins() || n.id != cmp.Or(n.server.found.Joins.Founder, n.file.LikelyFounder) {
		args = slices.Concat(args, n.file.Members.FirstStartArgs)
	}
	if args == nil || !n.startsFirst() {
		return nil
	}
	if m := n.cluster.member(n.id); m.startedAs != m.disk {
		m.startedAs, m.firstFiles = m.disk, len(n.env.World().Files(n.id))
	}
	return args
}

// foundingFlag matches the name of a flag that creates or joins a cluster.
var foundingFlag = regexp.MustCompile(`(?i)^--?[\w.-]*(join|bootstrap)[\w.-]*`)

// restartAdvice names a flag that may have kept a server from starting again, or returns "".
func (n *node) restartAdvice(d *daemon, err *native.ExitError) string {
	if !d.isServer() || n.env.World().Boots(n.id) == 1 || n.served || err.Accidental() || d.uptime() >= stableTime {
		return ""
	}
	for _, word := range slices.Concat(d.program.Command, d.program.Args) {
		// The output has to be about the same step, or any damaged file would get this advice.
		m := foundingFlag.FindStringSubmatch(word.Text)
		if m != nil && err.Output.Contains(regexp.MustCompile("(?i)"+m[1])) {
			return fmt.Sprintf("if %s is only for a node's first start, move it to that node's first_start_args", m[0])
		}
	}
	return ""
}
