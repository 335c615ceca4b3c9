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

// repeats describes the events and log lines that recur during a stall, except those of a healthy idle cluster.
// It includes messages only if asked to.
func repeats(q query, since, at int, messages bool) []string {
	lines := failingCalls(q, at)
	report := func(times, first, last int, latest string) {
		if !q.ongoing(first, last, at) {
			return
		}
		lines = append(lines, fmt.Sprintf("%d times since %s, most recently: %s", times, q.timeOf(first), latest))
	}
	for _, g := range recurring(since+1, at, func(i int) string {
		kind := q.Events[i].Kind
		if !notable(q, i) || !messages && (kind.Sent() || kind == recording.Lost || kind == recording.Timer) {
			return ""
		}
		return eventKey(q, i)
	}) {
		report(len(g), g[0], g[len(g)-1], q.Sentence(g[len(g)-1]))
	}
	for _, g := range recurring(0, len(q.Output)-1, func(i int) string {
		if l := &q.Output[i]; l.Event > since && l.Event <= at && l.Node != raftdef.None {
			return l.Node.String() + digits.ReplaceAllString(l.Text, "")
		}
		return ""
	}) {
		l := &q.Output[g[len(g)-1]]
		report(len(g), q.Output[g[0]].Event, l.Event, fmt.Sprintf("%s: %.200s", sourceOf(l), l.Text))
	}
	for i := range lines {
		lines[i] = q.upToStop() + lines[i]
	}
	return lines
}

// upToStop returns the start of a sentence with a count, if the recording ends before the run does.
func (q query) upToStop() string {
	if stop := recording.StoppedAt(q.Run); stop > 0 {
		return "up to " + words.Duration(stop) + ", "
	}
	return ""
}

// isOwnOutput reports whether a program has written a line. The log also has raftsim's notes on the program.
func isOwnOutput(l *recording.Line) bool { return !strings.HasPrefix(l.Text, "raftsim: ") }

func sourceOf(l *recording.Line) string {
	if isOwnOutput(l) {
		return l.Node.String() + " logs"
	}
	return "at " + l.Node.String()
}

// notable reports whether the repetition of an event would be a symptom.
func notable(q query, i int) bool {
	switch e := &q.Events[i]; e.Kind {
	case recording.ElectionTimer, recording.AskVote, recording.NoVote, recording.Refusal, recording.Snapshot,
		recording.Boot, recording.Crash:
		return true
	case recording.Message:
		return !e.Routine() && len(q.Traffic) == 0 // beside decoded messages, packets are noise
	case recording.Entries:
		return q.Nodes[e.Node-1].At(i).Event != i
	case recording.Timer:
		return q.stands(i) || q.Nodes[e.Node-1].At(i).Term > q.Nodes[e.Node-1].At(i-1).Term
	case recording.Lost:
		// Losses to a node that is known to be down or cut off add nothing.
		return e.From != raftdef.None && !(len(q.Traffic) > 0 && e.Packet()) &&
			slices.Contains(q.reachable(e.From, i), e.Node)
	}
	return false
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
