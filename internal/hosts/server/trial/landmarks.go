package trial

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/util/glob"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const (
	// maxLandmarks bounds the landmarks of one event in one phase, and maxLandmarkCount how often each is counted.
	maxLandmarks, maxLandmarkCount = 24, 12
	// A log line is recognized by a part of this length.
	minPhrase, maxPhrase = 12, 80
)

// landmarks collects the events inside the nodes of the start-up check, generalized so that they recur in other runs.
type landmarks struct {
	// phase and action label the current events. Nothing is collected while phase is empty.
	phase  capability.Phase
	action string
	// only, if set, is the one node whose events belong to the phase.
	only   raftdef.NodeID
	marks  []capability.Landmark
	counts [][sim.MaxNodes + 1]int // parallel to marks
}

func (l *landmarks) enter(phase capability.Phase, action string, only raftdef.NodeID) {
	l.phase, l.action, l.only = phase, action, only
}

func (l *landmarks) add(id raftdef.NodeID, o operator.Occurrence) {
	if l.phase == "" || l.only != raftdef.None && l.only != id {
		return
	}
	mark := capability.Landmark{Phase: l.phase, Action: l.action, Event: o.Event}
	switch o.Event {
	case script.EventLog:
		mark.Match = phrase(o.Text)
	case script.EventAssertion:
		mark.Match = "^" + regexp.QuoteMeta(o.Text) + "$"
	default:
		mark.Match = filePattern(o.Text)
	}
	i, alike := -1, 0
	for k, other := range l.marks {
		if other.Phase == mark.Phase && other.Action == mark.Action && other.Event == mark.Event {
			if alike++; other.Match == mark.Match {
				i = k
			}
		}
	}
	if i < 0 && (mark.Match == "" || alike == maxLandmarks) {
		return
	}
	if i < 0 {
		i, l.marks, l.counts = len(l.marks), append(l.marks, mark), append(l.counts, [sim.MaxNodes + 1]int{})
	}
	l.counts[i][id]++
	l.marks[i].Count = min(max(l.marks[i].Count, l.counts[i][id]), maxLandmarkCount)
}

var (
	word = regexp.MustCompile(`[[:alnum:]]+`)
	// generatedWord matches numbers, hashes and random names. Camel case has fewer capitals.
	generatedWord = regexp.MustCompile(`\d|^[a-f]{6,}$|[a-z].*[A-Z].*[A-Z]|[A-Z].*[A-Z].*[a-z]`)
	// variableText matches the parts of a log line that may differ in another run.
	variableText = regexp.MustCompile(`[\w.:/-]*\d[\w.:/-]*|[^ -~]`)
)

// filePattern returns a pattern for the files of the same kind: the name and its directory, without generated words.
func filePattern(name string) string {
	dir, file := path.Split(name)
	return word.ReplaceAllStringFunc(glob.Quote(strings.TrimLeft(path.Base(dir)+"/"+file, "/")), func(w string) string {
		if generatedWord.MatchString(w) {
			return "*"
		}
		return w
	})
}

// phrase returns a regular expression for the constant part of a log line that has the most words, or "".
func phrase(line string) string {
	best := slices.MaxFunc(variableText.Split(line, -1), func(a, b string) int {
		return strings.Count(strings.TrimSpace(a), " ")*maxPhrase + len(a) -
			strings.Count(strings.TrimSpace(b), " ")*maxPhrase - len(b)
	})
	if best = strings.TrimSpace(best); len(best) < minPhrase {
		return ""
	}
	return regexp.QuoteMeta(best[:min(len(best), maxPhrase)])
}
