package words

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/raft/raftdef"
)

// Action describes a timeline entry that has started, naming the nodes that its selectors picked.
func Action(e *script.Entry, s *timeline.Started) string {
	if s.After == "" {
		return action(e, s)
	}
	return Moment(e, s) + ", " + action(e, s)
}

// Moment describes when an entry started that follows an event inside a server: "just after n1 syncs /node/wal".
func Moment(e *script.Entry, s *timeline.Started) string {
	delay := e.Trigger.Delay + s.ExtraDelay
	if delay == 0 {
		return "just after " + s.After
	}
	return Duration(delay) + " after " + s.After
}

func action(e *script.Entry, s *timeline.Started) string {
	nodes := endpoints(s.Nodes...)
	if s.Asked != raftdef.None {
		return s.Asked.String() + " is asked once to " + request(e.Action, nodes)
	}
	switch a := e.Action.(type) {
	case script.Crash:
		return "the scenario crashes " + nodes
	case script.Restart:
		if len(s.Running) > 0 && len(s.Running) == len(s.Nodes) {
			return "the scenario's restart finds " + nodes + " running, and does nothing"
		}
		return "the scenario restarts " + endpoints(failure.Without(s.Nodes, s.Running)...)
	case script.Pause:
		return "the scenario pauses " + nodes
	case script.Run:
		return "the scenario runs " + a.Name + " on " + nodes
	case script.Stop:
		return "the scenario asks " + nodes + " to shut down"
	case script.Move:
		return "the scenario asks for a new address for " + nodes
	case script.Upgrade:
		return "the scenario stops " + nodes + " for an upgrade"
	case script.RotDisk:
		if len(s.Files) > 0 {
			return "a bit flips in " + strings.Join(s.Files, " and ") + " on " + nodes
		}
	case script.Wipe:
		return "the scenario wipes the disk of " + nodes
	case script.FireTimeout:
		return "the scenario forces an election timeout on " + nodes
	case script.Transfer:
		return "the leader " + HandOver + " " + nodes
	case script.Snapshot:
		return "a snapshot is requested on " + nodes
	case script.Remove:
		return "the cluster is asked to remove " + nodes
	case script.Join:
		return join(a, s)
	case script.Heal:
		return "the network heals"
	case script.Partition:
		return "the network is partitioned into " + sides(s)
	case script.Cut:
		return traffic(a.Messages, s.Groups) + " are cut off"
	case script.Hold:
		return traffic(a.Messages, s.Groups) + " are held back"
	case script.Burst:
		return "clients send a burst of " + Count(a.Requests, "request")
	case script.SetTimeouts:
		return timeouts(a, nodes)
	case script.Configure:
		options := strings.TrimPrefix(setting(a), a.Verb()+" ")
		if s.FirstBoot {
			return "the scenario has started " + nodes + " with " + options
		}
		return "the scenario sets " + options + " for the next boot of " + nodes
	case script.SetApply:
		return "applying an entry now takes " + Span(a.Time.Min, a.Time.Max) + " on " + nodes
	case script.SetNetwork:
		if len(s.Groups) == 2 {
			return "the scenario sets " + setting(script.SetNetwork{Change: a.Change}) + " for " + traffic(nil, s.Groups)
		}
	}
	// The remaining actions are settings, which are clearest in the scenario's own syntax.
	if len(s.Nodes) == 0 {
		return "the scenario sets " + setting(e.Action)
	}
	return "the scenario sets " + setting(e.Action) + " on " + nodes
}

// ActionEnd describes the end of a timeline entry that has a duration.
func ActionEnd(e *script.Entry, s *timeline.Started) string {
	what := e.Action.Verb() + " fault"
	switch e.Action.(type) {
	case script.Crash, script.Wipe, script.Stop, script.Upgrade:
		what = "outage of " + endpoints(s.Nodes...)
	case script.Partition, script.Cut, script.Pause:
		what = e.Action.Verb()
	case script.SetApply:
		what = "slow apply"
	case script.Hold:
		what = "hold on messages"
	case script.SetTimeouts:
		what = "timeout change"
	}
	text := fmt.Sprintf("the %s that began at %s ends", what, Duration(s.At))
	if len(s.Kept) > 0 {
		text += ", but another fault still applies to " + List(s.Kept)
	}
	return text
}

// Fault describes a fault that is no timeline entry.
func Fault(f *fault.Fault) string {
	if f.Steers() {
		return "the clock of " + List(f.Nodes) + " changes its pace, which decides who campaigns first"
	}
	if f.Step != "" {
		return "at the step " + f.Step + ", " + f.Text
	}
	return f.Text
}

// sides describes the groups of a partition with their clients.
func sides(s *timeline.Started) string {
	if s.Clients == nil {
		return Groups(s.Groups)
	}
	others := "the clients"
	if slices.ContainsFunc(slices.Concat(s.Clients...), func(number int) bool { return number > 0 }) {
		others = "the other clients"
	}
	all := make([]string, len(s.Groups))
	for i, group := range s.Groups {
		var clients []string
		for _, number := range s.Clients[i] {
			if number == 0 {
				clients = append(clients, others)
			} else {
				clients = append(clients, fmt.Sprint("client ", number))
			}
		}
		all[i] = List(group)
		if len(group) == 0 {
			all[i] = phrase.And(clients)
		} else if clients != nil {
			all[i] += " with " + phrase.And(clients)
		}
	}
	return strings.Join(all, " | ")
}

func join(a script.Join, s *timeline.Started) string {
	nodes := endpoints(s.Nodes...)
	switch {
	case a.InsteadOf != nil && len(s.Groups) > 0:
		return "the cluster is asked to let " + nodes + " join in place of " + endpoints(s.Groups[0]...)
	case a.Direct:
		return "the cluster is asked to let " + nodes + " join and vote without catching up"
	case a.Learner:
		return "the cluster is asked to let " + nodes + " join without a vote"
	}
	return "the cluster is asked to let " + nodes + " join"
}

func traffic(rpcs []string, ends [][]raftdef.NodeID) string {
	what := strings.TrimSpace(strings.Join(rpcs, ", ") + " messages")
	from, to := withoutSole(ends[0], ends[1]), withoutSole(ends[1], ends[0])
	return fmt.Sprintf("%s from %s to %s", what, endpoints(from...), endpoints(to...))
}

// withoutSole omits from a list the only node at the other end, which sends itself nothing.
func withoutSole(ids, other []raftdef.NodeID) []raftdef.NodeID {
	if len(other) != 1 || len(ids) == 1 {
		return ids
	}
	return slices.DeleteFunc(slices.Clone(ids), func(id raftdef.NodeID) bool { return id == other[0] })
}

func timeouts(a script.SetTimeouts, nodes string) string {
	var parts []string
	if a.Election != nil {
		parts = append(parts, "the election timeout to "+Span(a.Election.Min, a.Election.Max))
	}
	if a.Heartbeat != 0 {
		parts = append(parts, "the heartbeat interval to "+Duration(a.Heartbeat))
	}
	return "the scenario sets " + strings.Join(parts, " and ") + " on " + nodes
}

// setting formats an action without its trigger and target: "disk {sync: 5ms}".
func setting(a script.Action) string {
	e := script.Entry{Trigger: script.Trigger{Kind: script.At}, Action: a, On: script.Selector{Kind: script.SelAll}}
	_, text, _ := strings.Cut(script.FormatEntry(&e), ": ")
	return strings.TrimSuffix(text, " on all")
}

// LinkRule describes the settings of the links between two regions.
func LinkRule(l *script.LinkRule) string {
	values := strings.TrimPrefix(setting(script.SetNetwork{Change: l.Change}), "network ")
	if l.OneWay {
		return fmt.Sprintf("%s from %s to %s", values, l.From.Name, l.To.Name)
	}
	return fmt.Sprintf("%s between %s and %s", values, l.From.Name, l.To.Name)
}

// endpoints lists nodes, where [raftdef.None] stands for the clients.
func endpoints(ids ...raftdef.NodeID) string {
	switch {
	case len(ids) == 0:
		return "no node"
	case slices.Contains(ids, raftdef.None):
		return "the clients"
	}
	return List(slices.Sorted(slices.Values(ids)))
}

// Duration formats a duration as scenarios usually write it, "100s" rather than "1m40s", to about a millisecond.
func Duration(d time.Duration) string { return Rounded(d.String()) }

// Span formats a range of durations: "150ms..300ms".
func Span(least, most time.Duration) string {
	if least == most {
		return Duration(least)
	}
	return Duration(least) + ".." + Duration(most)
}

// Count formats a number with a regular noun: "1 vote", "2 votes".
func Count(n int, noun string) string { return phrase.Count(n, noun) }

// request describes what a join, a removal or a transfer asks for.
func request(action script.Action, nodes string) string {
	switch a := action.(type) {
	case script.Transfer:
		return "transfer the leadership to " + nodes
	case script.Join:
		if a.Learner {
			return "add " + nodes + " without a vote"
		}
		return "add " + nodes
	}
	return "remove " + nodes
}
