package explain

import (
	"fmt"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// This file words the results of experiments.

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
	return s
}

// differences is like section, with only the changes whose outcome differs from that of the control.
func (x *experiments) differences() narrative.Section {
	s := narrative.Section{Title: fmt.Sprintf("experiments at %s (%v)", words.Duration(x.control.At), x.control)}
	for _, t := range x.trials {
		if t.Tried && !t.promotes() && (t.Recovered || t.Advanced && !x.control.Advanced || t.Ended != "") {
			s.Lines = append(s.Lines, t.String())
		}
	}
	return s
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
