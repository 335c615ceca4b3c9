package narrative

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/explain/recording"
	"raftsim/internal/explain/words"
	"raftsim/raft/raftdef"
)

// maxRepeats limits the repeating events, and separately the repeating log lines, in an explanation.
const maxRepeats = 3

// recurring groups the indexes from first to last by key, and returns the groups that recur, largest first. Indexes
// whose key is empty are ignored.
func recurring(first, last int, key func(i int) string) [][]int {
	var groups [][]int
	index := map[string]int{}
	for i := first; i <= last; i++ {
		k := key(i)
		if k == "" {
			continue
		}
		if _, ok := index[k]; !ok {
			index[k] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[k]] = append(groups[index[k]], i)
	}
	groups = slices.DeleteFunc(groups, func(g []int) bool { return len(g) < often })
	slices.SortStableFunc(groups, func(a, b []int) int { return len(b) - len(a) })
	return groups[:min(len(groups), maxRepeats)]
}

// eventKey is equal for events between the same nodes that differ only in their numbers.
func eventKey(q query, i int) string {
	e := &q.Events[i]
	return fmt.Sprint(e.Node, e.From, e.Text.Pattern)
}

var digits = regexp.MustCompile(`\d+`)

// repeats describes the failing calls and the log lines that recur after an event. The account has only one line,
// which no node had logged before.
func repeats(q query, v *Violation, since, at int) []string {
	calls, usual := failingCalls(q, at), map[string]bool{}
	var logged []string
	for _, g := range recurring(0, len(q.Output)-1, func(i int) string {
		l := &q.Output[i]
		pattern := digits.ReplaceAllString(l.Text, "")
		if l.Event <= since {
			usual[pattern] = v.brief
		} else if l.Event <= at && l.Node != raftdef.None && isOwnOutput(l) && !usual[pattern] {
			return l.Node.String() + pattern
		}
		return ""
	}) {
		if first, last := &q.Output[g[0]], &q.Output[g[len(g)-1]]; q.ongoing(first.Event, last.Event, at) {
			logged = append(logged, fmt.Sprintf("%v logs repeatedly from %s to %s, most recently: %.200s",
				last.Node, q.timeOf(first.Event), q.timeOf(last.Event), last.Text))
		}
	}
	for i := range calls {
		calls[i] = q.upToStop() + calls[i]
	}
	if v.brief {
		return logged[:min(len(logged), 1)]
	}
	return append(calls, logged...)
}

// counted returns the clause that gives the period of a count.
func (q query) counted(since, at int) string {
	return fmt.Sprintf(" (counted from %s to %s)", q.timeOf(max(since, 0)), q.timeOf(at))
}

// upToStop returns the start of a sentence with a count, if the recording ends before the run does.
func (q query) upToStop() string {
	if stop := recording.StoppedAt(q.Run); stop > 0 {
		return "up to " + words.Duration(stop) + ", "
	}
	return ""
}

// isOwnOutput reports whether a program has written a line. The log also has raftsim's notes on the program.
func isOwnOutput(l *recording.Line) bool {
	return !strings.HasPrefix(l.Text, "raftsim: ") && !strings.HasPrefix(l.Text, "[lab] ")
}

var (
	snapshotName = regexp.MustCompile(`(?i)snap`)
	replyName    = regexp.MustCompile(`(?i)(reply|resp|_res\b|_ok\b)`)
)

// startsSnapshot reports whether an event delivers the start of a snapshot. An opaque message is recognized by name.
func startsSnapshot(q query, i int) bool {
	e := &q.Events[i]
	if e.Kind == recording.Snapshot {
		return e.RPC == raftdef.MsgInstallSnapshot && e.Number == 0
	}
	return e.Kind == recording.Message && snapshotName.MatchString(e.Name) && !replyName.MatchString(e.Name)
}

// snapshotLoop diagnoses a node that is still being sent snapshots at the end of a stall, without catching up.
func snapshotLoop(f *finder, v *Violation) Diagnosis {
	for _, g := range recurring(v.since+1, v.at, func(i int) string {
		if !startsSnapshot(f.query, i) {
			return ""
		}
		return eventKey(f.query, i)
	}) {
		first, last := g[0], g[len(g)-1]
		e := &f.Events[last]
		if len(g) <= few || !f.ongoing(first, last, v.at) || v.behind != raftdef.None && v.behind != e.Node {
			continue
		}
		f.claim(occurred{last, e.Kind})
		if e.Kind == recording.Snapshot {
			f.claim(atLeast{len(g), messages{kinds: snapshots, from: e.From, to: e.Node, delivered: true, since: first}})
		}
		f.add(first, cause)
		f.add(last, cause)
		f.restarted(e.Node, len(f.Nodes), first)
		why := fmt.Sprintf("%v is stuck in a snapshot loop: %v has kept sending it a snapshot since %s",
			e.Node, e.From, f.timeOf(first))
		return stalled(SnapshotLoop, why, "")
	}
	return Diagnosis{}
}
