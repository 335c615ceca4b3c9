package words

import (
	"regexp"
	"strings"

	"raftsim/scenarios/script"
)

// broken is the generic description of each property's violation.
var broken = map[string]string{
	"election-safety":       "Two nodes led the cluster in the same term (paper §5.2, Election Safety)",
	"leader-append-only":    "A leader overwrote or deleted its own entries (paper §5.3, Leader Append-Only)",
	"log-matching":          "Two logs agree on an entry but differ before it (paper §5.3, Log Matching)",
	"leader-completeness":   "A node was elected without a committed entry (paper §5.4, Leader Completeness)",
	"state-machine-safety":  "Two nodes applied different entries at one index (paper §5.4.3, State Machine Safety)",
	"committed-entries":     "An entry was committed unsafely, or a committed entry was lost",
	"durable-promises":      "A node voted or acknowledged entries before writing to disk (paper Figure 2)",
	"durable-state":         "A node lost persistent state (paper Figure 2)",
	"monotonic":             "A node's term, commit index or applied index decreased",
	"client-once":           "A client request was not applied exactly once (paper §8)",
	"configuration-changes": "A membership change was unsafe (paper §6)",
	"incarnations":          "A node whose disk was wiped restarted with its old identity",
	"refinement":            "A node took a step that the Raft specification does not allow",
	"replicas-identical":    "The replicas hold different data",
	"leader-elected":        "The cluster had no leader at the deadline",
	script.Linearizability:  "The client history is not linearizable",
	script.NoPanic:          "A node panicked or exited",
	"progress":              "The cluster stopped making progress",
	script.TimingHolds:      "An outage or a request lasted longer than expected",
	"counts":                "A count was outside its expected range",
	"members":               "The cluster did not end up with the expected members",
	"expected-violation":    "The violation that the scenario expects did not occur",
}

// expected are what expectations of a scenario say that were not met.
var expected = []rule{
	{saw(`(n\d+) halted: the core broke the contract of subject.Core, ".*": (.*)`),
		"$1 violated the subject.Core contract: $2", ""},
	{saw(`(n\d+) halted: wal: save refused: the vote in term (\d+) changes from (n\d+) to (n\d+)`),
		"$1 votes for $4 in term $2 after voting for $3, and its write-ahead log rejects the change (paper §5.2)",
		inRaft + oneVote},
	{saw(`(n\d+) halted: (.*)`), "$1 stopped: $2", ""},
	{saw(`the quorum (.*) was healed but did not recover within (\S+): there is no leader`),
		"$1 elect no leader within $2", ""},
	{saw(`the quorum (.*) was healed but did not recover within (\S+): (.*)`),
		"The cluster makes no progress: $2 after $1 were healed, $3", ""},
	{saw(`(\S+) after the last fault ended, (.*)`),
		"The cluster makes no progress: $1 after the last fault ended, $2", ""},
	{saw(`no leader for (.*), expected .*`), "The cluster had no leader for $1", ""},
	{saw(`no (write was acknowledged for .*), expected .*`), "No $1", ""},
	{saw(`(\d+ of \d+ requests were slow .*), expected .*`), "$1", ""},
	{saw(`(n\d+ leads term \d+), expected (n\d+) to lead`), "$1 instead of $2", ""},
	{saw(`no leader has a majority, expected (n\d+) to lead`), "No leader has a majority when $1 should lead", ""},
	{saw(`(n\d+) panicked: (.*)`), "$1 panicked: $2", ""},
	{saw(`(n\d+) refused to boot: n\d+ (has less .*)`), "$1 cannot restart because it $2", inRaft + saved},
	{saw(`(n\d+) refused to boot: (.*)`), "$1 cannot restart: $2", ""},
	{saw(`(n\d+) has applied entries up to (\d+), (n\d+) up to 0`),
		"$3 has applied none of the $2 entries that $1 has applied", ""},
	{saw(`(n\d+) has applied entries up to (\d+), (n\d+) up to (\d+)`),
		"$1 has applied entries up to $2, and $3 up to $4", ""},
	{saw(`(n\d+) and (n\d+) have different state after applying the same (\d+) entries`),
		"$1 and $2 hold different data after applying the same $3 entries", inRaft + sameCommands},
	{saw(`1 (\S+)s (from \S+ to \S+|in the run), expected \S+ (\S+) (\d+)`), "There was 1 $1 $2 instead of $3 $4", ""},
	{saw(`(\d+) (\S+) (from \S+ to \S+|in the run), expected \S+ (\S+) (\d+)`), "There were $1 $2 $3 instead of $4 $5", ""},
	{saw(`(.* committed entries), expected a lag .*`), "$1", ""},
	{saw(`(n\d+) leads term \d+ and a majority follows it, expected no leader (from .*)`),
		"$1 leads the cluster, but no leader was expected $2", ""},
	{saw(`(n\d+) leads term \d+, but no majority follows it`),
		"No majority followed the leader $1 at the deadline", ""},
	{saw(`no leader within (\d+) terms of the last (\S+) at (\S+), .*`), "The cluster needed more than $1 terms to elect a leader after the $2 at $3", ""},
}

// compared are the operators of scenario files in words.
var compared = map[string]string{"<": "fewer than", "<=": "at most", "==": "exactly", "!=": "any number but", ">=": "at least", ">": "more than"}

var operator = regexp.MustCompile(`instead of ([<>=!]+)`)

// Ending describes a run's outcome, given the failed property, or "", and its detail.
func Ending(property, detail string) string {
	if property == "" {
		return "No check failed"
	}
	if text, _, ok := told(detail); ok {
		return operator.ReplaceAllStringFunc(text, func(s string) string { return "instead of " + compared[operator.FindStringSubmatch(s)[1]] })
	}
	if property == script.Promises || property == script.Contradiction {
		return detail // which is in plain words already
	}
	if text, ok := broken[property]; ok {
		return text
	}
	return "The check " + property + " failed"
}

// Unreferenced strips a trailing citation from a sentence.
func Unreferenced(text string) string {
	if k := strings.LastIndex(text, " ("); k > 0 && strings.HasSuffix(text, ")") && paper.MatchString(text[k:]) {
		return text[:k]
	}
	return text
}

var paper = regexp.MustCompile(`^ \((paper|dissertation) `)

// Insert appends text to a sentence, before any trailing citation.
func Insert(text, more string) string {
	said := Unreferenced(text)
	return said + more + text[len(said):]
}

// unlike says how the members of the cluster differ from those expected, "" where the detail is about something else.
func unlike(detail string) string {
	m := memberless.FindStringSubmatch(detail)
	if m == nil {
		return ""
	}
	are, should := voters(m[1]), strings.Fields(m[2])
	lack, more := without(should, are), without(are, should)
	var learners []string
	if l := learning.FindStringSubmatch(m[1]); l != nil {
		learners = strings.Fields(l[1])
	}
	var parts []string
	say := func(list []string, one, several string) {
		if len(list) == 1 {
			parts = append(parts, list[0]+" "+one)
		} else if len(list) > 1 {
			parts = append(parts, together(list)+" "+several)
		}
	}
	still := without(lack, without(lack, learners))
	say(still, "is still a learner and should be a voter", "are still learners and should be voters")
	say(without(lack, learners), "has not joined", "have not joined")
	say(more, "is still a voter and should have left", "are still voters and should have left")
	if len(parts) == 0 {
		return "The last membership change is incomplete"
	}
	return strings.Join(parts, ", and ")
}

var (
	memberless = regexp.MustCompile(`^the members are (n.*), expected (n\d+( n\d+)*)$`)
	learning   = regexp.MustCompile(`learners (n\d+(?: n\d+)*)`)
)

// told says what a detail means and what Raft asks for in its place, where there are words for it.
func told(detail string) (says, right string, ok bool) {
	if says, right, ok = configured(detail); ok {
		return says, inRaft + right, true
	}
	if says = unlike(detail); says != "" {
		return says, "", true
	}
	for _, list := range [][]rule{invariants, kept, expected} {
		for i := range list {
			if says, ok = list[i].of(detail); ok {
				return says, list[i].right, true
			}
		}
	}
	return "", "", false
}

// Right returns a clause that states the correct behavior, or "" if no rule applies.
func Right(detail string) string {
	if m := notEnabled.FindStringSubmatch(detail); m != nil {
		for i := range rules {
			if rules[i].saw().MatchString(m[1]) {
				return inRaft + rules[i].right
			}
		}
	}
	_, right, _ := told(detail)
	return right
}

// Sentence turns a clause into a sentence.
func Sentence(text string) string {
	if text == "" {
		return ""
	}
	if first, _, _ := strings.Cut(text, " "); !strings.Contains(first, "_") { // else it is a key of scenario files
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return text + "."
}
