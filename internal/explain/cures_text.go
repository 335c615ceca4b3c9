package explain

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// This file words the results of experiments. A result is a fact; where it points is only a hint.

// goalWords holds the clauses for a goal that is reached and for one that is not.
var goalWords = map[verdict.GoalKind][2]string{
	verdict.CatchUp:     {"catches up", "does not catch up"},
	verdict.Elect:       {"a leader is established", "no leader is established"},
	verdict.Commit:      {"the commit index rises", "the commit index does not rise"},
	verdict.Serve:       {"a new client is served", "a new client is not served"},
	verdict.Reconfigure: {"the membership change completes", "the membership change does not complete"},
	verdict.Calm:        {"the cluster calms down under a leader", "the cluster does not calm down under a leader"},
	verdict.AnswerRead:  {"answers a read as a follower", "answers no read as a follower"},
	verdict.ShowWrite:   {"a read at the leader returns a new write", "no read at the leader returns a new write"},
}

func (x *experiments) section() narrative.Section {
	s := narrative.Section{Title: "experiments"}
	if x.control.Tried {
		s.Title += ", each in a repetition of this run up to " + words.Duration(x.control.At)
		s.Lines = append(s.Lines, x.control.String())
	}
	for _, t := range x.trials {
		s.Lines = append(s.Lines, t.String())
	}
	if c := x.unlimited; c != nil {
		result := "the run ends differently, but does not pass"
		if x.passesUnlimited() {
			result = "the run passes"
		} else if c.Same != nil {
			result = "the run fails too"
		}
		s.Title = "experiments"
		s.Lines = []string{"unlimited bandwidth from the start: " + result}
	}
	if hint := x.hint(); hint != "" {
		s.Lines = append(s.Lines, "hint: "+hint)
	}
	return s
}

func (x *experiments) passesUnlimited() bool {
	return x.unlimited != nil && x.unlimited.Vanished() && x.unlimited.Other == nil
}

// bandwidthCause returns a clause about the bandwidth if an experiment has shown that it matters, or else "".
func (x *experiments) bandwidthCause() string {
	q, result := x.queue, "the stall ends"
	if x.passesUnlimited() {
		result = "the run passes"
	} else if !x.helped(verdict.MoreBandwidth) {
		return ""
	}
	if q.Wait == 0 { // the messages that are still queued have not been measured
		return "the stall ends if the links' bandwidth is unlimited"
	}
	return fmt.Sprintf("a message from %v to %v at %s queued for %s behind a bandwidth of %d bytes per second, and %s "+
		"without that limit", q.From, q.To, words.Duration(q.At), words.Duration(q.Wait), q.Bandwidth, result)
}

func (t trial) change() string {
	switch nodes := words.List(t.Nodes); {
	case t.Cure == verdict.OneWrite:
		return "one write to " + nodes
	case t.Cure == verdict.NewElection && t.Elected == raftdef.None:
		return "isolating " + nodes + " for a while (no new leader is seen)"
	case t.Cure == verdict.NewElection:
		return fmt.Sprintf("a new election, which %v wins", t.Elected)
	case t.Cure == verdict.Restart:
		return "a restart of " + nodes
	case t.Cure == verdict.MoreBandwidth:
		return "unlimited bandwidth"
	case t.Cure == verdict.LessLatency:
		return fmt.Sprintf("a latency of %v without loss", verdict.FastLatency)
	}
	return "no change"
}

func (t trial) String() string {
	clauses, duration := goalWords[t.Goal.Kind], words.Duration(t.Duration.Round(time.Millisecond))
	result := clauses[1]
	switch {
	case !t.Tried:
		return t.change() + ": not possible with this subject"
	case t.Fatal:
		return t.change() + ": " + t.Ended
	case t.promotes():
		return fmt.Sprintf("%s: no result, since %v is then the leader", t.change(), t.Elected)
	case t.Ended != "":
		return fmt.Sprintf("%s: after %s, %s", t.change(), duration, t.Ended)
	case t.Recovered:
		result = clauses[0]
	case t.Advanced:
		result = "advances, but " + result
	}
	if t.Goal.Node != raftdef.None {
		result = t.Goal.Node.String() + " " + result
	}
	result += " within " + duration
	if t.Flooded && !t.Recovered {
		result += ", when there are too many messages to go on"
	}
	if t.Recovered && t.Elected != raftdef.None && t.Cure != verdict.NewElection {
		result += fmt.Sprintf(", after %v has won an election", t.Elected)
	}
	return t.change() + ": " + result
}

// hint says where the smallest change that helps points. A new leader often writes, and a restart may cause an
// election, so a larger change adds nothing to a smaller one.
func (x *experiments) hint() string {
	o := x.onset
	switch {
	case len(x.trials) == 0:
		return ""
	case x.helped(verdict.MoreBandwidth):
		return "look at the bandwidth, and at how much a leader sends at once"
	case x.helped(verdict.LessLatency):
		return "look at the network's settings, and at the timeouts and retries that they have to fit"
	case o.Impeded:
		return "a fault or a special setting is still in force, so look at that first"
	case x.control.Advanced:
		return fmt.Sprintf("%v advances without help, so look at how much each round trip achieves", o.Node)
	case x.helped(verdict.OneWrite):
		return "look for a step that only a new entry triggers, and that an idle cluster therefore never takes"
	case len(o.Absent) > 0 && x.helped(verdict.Restart, o.Absent...):
		return fmt.Sprintf("look at why a majority needs %s: at how nodes are counted, and at calls that wait for a peer",
			words.List(o.Absent))
	case x.recoversOnlyAsLeader():
		return fmt.Sprintf("%v catches up only as the leader, so look at what a follower does differently", o.Node)
	case o.Ahead && x.helped(verdict.NewElection) && !x.helped(verdict.Restart, o.Node):
		return fmt.Sprintf("%v is in a later term than the leader %v, so look at how it answers an earlier term, and at "+
			"how a leader handles that answer", o.Node, o.Leader)
	}
	return x.stateHint()
}

// recoversOnlyAsLeader reports whether only restarts that include other nodes help a lagging node, and it has won an
// election after each of them.
func (x *experiments) recoversOnlyAsLeader() bool {
	o := x.onset
	otherwise := func(t trial) bool { return t.helps() && (t.Elected != o.Node || t.Cure == verdict.NewElection) }
	return o.Goal.Kind == verdict.CatchUp && x.helped(verdict.Restart) && !x.helped(verdict.Restart, o.Node) &&
		!slices.ContainsFunc(x.trials, otherwise)
}

func (x *experiments) stateHint() string {
	o := x.onset
	elected, restarted := x.helped(verdict.NewElection), x.helped(verdict.Restart, o.Node)
	var nodes []raftdef.NodeID
	for _, t := range x.trials {
		if t.Cure == verdict.Restart && (t.Recovered || t.Advanced) && (nodes == nil || len(t.Nodes) == 1) {
			nodes = append(nodes, t.Nodes...)
		}
	}
	switch {
	case elected && restarted && o.Node != o.Leader:
		return fmt.Sprintf("look at the state between %v and %v that both a new term and a restart reset", o.Leader, o.Node)
	case elected:
		return fmt.Sprintf("look at what the leader %v keeps in memory during its term, and at how it updates that", o.Leader)
	case nodes != nil:
		return "look at the memory, timers and threads of " + words.List(nodes)
	case slices.ContainsFunc(x.trials, func(t trial) bool { return !t.fails() }):
		return ""
	}
	return "nothing helps, so look at what the nodes have stored, and at code that mishandles that state every time"
}
