package statements

import (
	"slices"
	"strconv"
	"strings"

	"raftsim/raft/kv"
	"raftsim/sim"
)

// refusalStatements are about inputs that a node did not serve.
var refusalStatements = []statement{
	{`{n} refuses it with the error ("(?:[^"\\]|\\.)*")`, func(s *scope, a args) bool {
		text, err := strconv.Unquote(s.words[1])
		return err == nil && s.here().link(0, a[0]).exist() && slices.ContainsFunc(s.output, func(l logLine) bool {
			return l.id == s.id && l.node == a[0] && strings.Contains(l.text, ": "+text)
		})
	}},
	{`clients get no other answer from {n} before {t}`, func(s *scope, a args) bool {
		return !slices.ContainsFunc(s.happened(sim.EventAnswer, 0, s.at, a[1]-precision), func(e event) bool {
			return e.id >= s.id && e.from == a[0] && e.response.Status != kv.Busy
		})
	}},
}
