package statements

import (
	"slices"
	"strings"

	"raftsim/internal/fault"
	"raftsim/sim"
)

var eventKinds = map[string]sim.EventKind{
	" starts": sim.EventBoot, " crashes": sim.EventCrash, " has stopped": sim.EventCrash, " pauses": sim.EventPause,
	" resumes": sim.EventResume, "'s disk completes a sync": sim.EventSync, "'s disk is wiped": sim.EventWipe,
	" stops after a disk error": sim.EventHalt, " is asked to transfer leadership": sim.EventTransfer,
	" now uses an election timeout": sim.EventTimeouts, "'s clock": sim.EventClock, "'s wall clock": sim.EventClock,
}

// actionStatements describe a fault or an action in the event of their line. The values of a setting are quoted.
var actionStatements = []statement{
	{`(?:^|[;,] ){n}( starts| crashes| has stopped| pauses| resumes|'s disk completes a sync|'s ` +
		`disk is wiped)\b`, func(s *scope, a args) bool {
		return s.befalls(a[0], eventKinds[s.words[1]])
	}},
	{`{n}( stops after a disk error| is asked to transfer leadership| now uses an election timeout|'s (?:wall ` +
		`)?clock)[^;]*`, func(s *scope, a args) bool {
		return s.befalls(a[0], eventKinds[s.words[1]])
	}},
	{`the clocks of {nodes} run at normal speed`, func(s *scope, a args) bool {
		return each(a[0], func(node int64) bool { return s.befalls(node, sim.EventClock) })
	}},
	{`raftsim stops {n}, because .*`, func(s *scope, a args) bool {
		return s.befalls(a[0], sim.EventCrash)
	}},
	{`a bit flips (?:in .* )?on {n}(?:'s disk)?`, func(s *scope, a args) bool {
		return s.befalls(a[0], sim.EventRot)
	}},
	{`the network is partitioned into ([^;:]*)`, func(s *scope, _ args) bool {
		sides := strings.Split(s.words[0], "|")
		return each(setIn(s.words[0]), func(node int64) bool {
			own := filter(sides, func(side string) bool { return has(setIn(side), node) })
			others := setIn(s.words[0]) &^ setIn(strings.Join(own, " "))
			return s.is(node, func(n state) bool { return n.reaches&others == 0 })
		})
	}},
	{`the links? from (?:{nodes}|the clients) to (?:{nodes}|the clients) (?:is|are) ` +
		`(cut|restored)`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool {
			return e.kind == map[string]sim.EventKind{"cut": sim.EventCut, "restored": sim.EventMend}[s.words[2]] &&
				has(a[0]|1, e.from) && has(a[1]|1, e.node)
		})
	}},
	{`the network heals|a network fault ends`, func(s *scope, _ args) bool {
		return s.befalls(0, sim.EventHeal) || s.befalls(0, sim.EventMend) || s.faulted(s.at, -1)
	}},
	{`the scenario checks its pending actions`, func(s *scope, _ args) bool {
		return s.befalls(0, sim.EventScript) || s.timeOf(s.id) <= s.at+precision
	}},
	{`messages take [^;]*`, func(s *scope, _ args) bool {
		return s.befalls(0, sim.EventLink)
	}},
	{`(?:the scenario (?:sets|has started|crashes|restarts|pauses|runs|asks|stops|wipes|forces)|clients send a burst|` +
		`applying an entry now|(?:the cluster|the leader) is asked to|is asked once to|a snapshot is requested|[\w, ` +
		`]*messages from [\w ,]* are (?:cut off|held back))[^;]*|^(?:just|{t}) after [^,]*`, func(s *scope, _ args) bool {
		return s.faulted(s.at, -1)
	}},
	{`^{n} is asked to [^;:]*`, func(s *scope, a args) bool {
		return s.occurs(func(e event) bool { return e.node == a[0] })
	}},
}

// listStatements are the lines about the faults and activities that are no steps.
var listStatements = []statement{
	{`^(?:other faults and actions|activities) before the failure:$|^from the start: .*`, nil},
	{`(?:^\d+ earlier, |^|, )[a-z-]+-\d+ at {t}`, func(s *scope, a args) bool {
		return s.faulted(a[0], -1)
	}},
	{`^(?:at {t}|from {t} to {t})(?: \(last of {d} [\w -]+\))?: .*`, func(s *scope, a args) bool {
		earlier := filter(s.faults, func(f fault.Fault) bool { return int64(f.Start.At) <= a[0]+a[1]+precision })
		return s.faulted(a[0]+a[1], -1) && len(earlier) >= int(a[3])
	}},
}

// premises are the facts of the run that a rule or a piece of advice presupposes.
var premises = []statement{
	{`if a node that joined`, func(s *scope, _ args) bool {
		return slices.ContainsFunc(s.faults, func(f fault.Fault) bool { return f.Kind == "join" }) ||
			slices.ContainsFunc(s.happened(sim.EventBoot, 0, 0, s.to), func(e event) bool { return e.node > s.founders })
	}},
	{`A majority restarted before this read`, func(s *scope, _ args) bool {
		return s.majority(those(everyNode, s.restarted), s.to)
	}},
	{`a power failure undid changes from before`, func(s *scope, _ args) bool {
		return s.losses != nil
	}},
	{`This scenario also changes clocks`, func(s *scope, _ args) bool {
		return s.happened(sim.EventClock, 0, 0, s.to) != nil
	}},
}

// befalls reports whether the line's event has a part of a kind at a node, or at any for node 0.
func (s *scope) befalls(node int64, kind sim.EventKind) bool {
	return s.occurs(func(e event) bool { return e.kind == kind && (node == 0 || e.node == node) })
}

// impaired reports whether a fault that meets a condition is in force at the time of the line.
func (s *scope) impaired(meets func(fault.Fault) bool) bool {
	return slices.ContainsFunc(s.faults, func(f fault.Fault) bool {
		return int64(f.Start.At) <= s.at+precision && (f.Open() || int64(f.End.At) >= s.at-precision) && meets(f)
	})
}
