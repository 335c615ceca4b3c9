package words

import (
	"regexp"
	"strings"
	// determinism: a pattern is the same whoever compiles it, and when.
	"sync"
)

// byCounting is the fault of the paper's Figure 8, which more than one check sees.
const byCounting = "$1 commits an entry of an earlier term by counting replicas: entry $3 is of term $4, and $1 leads term $2 (paper §5.4.2)"

// rule is a thing that the checker sees, and what that means in the words of the paper. $1 and so on are parts of what it saw.
type rule struct {
	saw  pattern
	says string
	// right is what Raft asks for in its place.
	right string
}

// of says what a detail means, false where the rule is about another.
func (r rule) of(detail string) (string, bool) {
	saw := r.saw()
	at := saw.FindStringSubmatchIndex(detail)
	if at == nil {
		return "", false
	}
	return Rounded(listed(string(saw.ExpandString(nil, r.says, detail, at)))), true
}

// Rounded truncates the durations in a text to milliseconds.
func Rounded(text string) string { return exact.ReplaceAllString(text, "$1$2$3$4") }

// exact matches durations with sub-millisecond digits.
var exact = regexp.MustCompile(`\b(\d+)\.\d{3,}(ms)\b|(\d\.\d{3})\d+(s)\b`)

// rules are about the property refinement, which says which action of the specification a node took that was not enabled, and with what.
var rules = []rule{
	// Elections
	{saw(`(n\d+) starts as (\S+) of term (\d+)`), "$1 restarts as $2 instead of follower (paper Figure 4)", restarts},
	{saw(`(n\d+) went down in term (\d+) and starts in term (\d+)`),
		"$1 loses its term in a restart: it stopped in term $2 and starts in term $3 (paper Figure 2)", savedTerm},
	{saw(`(n\d+) goes from term (\d+) back to term (\d+)`), "$1 goes back from term $2 to term $3 (paper §5.1)", termsGrow},
	{saw(`(n\d+) campaigns in term (\d+), but was in term (\d+)`),
		"$1 campaigns in term $2, which does not directly follow its previous term $3 (paper §5.2)", nextTerm},
	{saw(`(n\d+) campaigns in term (\d+), but is not a voter`),
		"$1 campaigns in term $2 although it is not a voter (dissertation §4.2)", votersStand},
	{saw(`(n\d+) campaigns in term (\d+), but is bound by a lease for another (\S+): .* of (n\d+)`),
		"$1 campaigns in term $2 while the lease it granted to $4 has $3 left (dissertation §6.4.1)", leased},
	{saw(`(n\d+) campaigns in term (\d+), which it had already entered`),
		"$1 campaigns in term $2 without incrementing its term (paper §5.2)", nextTerm},
	{saw(`(n\d+) goes from term \d+ to term (\d+) without a message from that term`),
		"$1 moves to term $2 without having received a message from that term (paper §5.1)", termsGrow},
	{saw(`(n\d+) withdraws its vote for (n\d+) in term (\d+)`),
		"$1 withdraws its vote for $2 in term $3 (paper §5.2)", oneVote},
	{saw(`(n\d+) votes for (n\d+) in term (\d+) without a vote request`),
		"$1 votes for $2 in term $3 without a RequestVote from $2 (paper §5.2)", oneVote},
	{saw(`(n\d+) votes for (n\d+), who asked in term (\d+), in term (\d+), with a vote for none before`),
		"$1 votes for $2 in term $4 in response to a request from term $3 (paper §5.1)", olderTerm},
	{saw(`(n\d+) votes for (n\d+), who asked in term (\d+), in term (\d+), with a vote for (n\d+) before`),
		"$1 votes for $2 in term $4 after voting for $5 (paper §5.2)", oneVote},
	{saw(`(n\d+), whose log ends at (index \d+ of term \d+), votes in term (\d+) for (n\d+), whose log ends at ` +
		`(index \d+ of term \d+)`),
		"$1 votes for $4, whose log is out of date: it ends at $5, and $1's ends at $2 (paper §5.4.1)", newerLog},
	{saw(`(n\d+) votes for (n\d+) in term (\d+), but is bound by a lease for another (\S+): .* of (n\d+)`),
		"$1 votes for $2 in term $3 while the lease it granted to $5 has $4 left (dissertation §6.4.1)", leased},
	{saw(`(n\d+) becomes leader of term (\d+), in which it was (\S+)`),
		"$1 becomes leader of term $2 without having been a candidate (paper §5.2)", majorityVotes},
	{saw(`(n\d+) becomes leader of term (\d+) with (\d+) votes of (\d+), .*, the voters (before|after) the change ` +
		`in progress`),
		"$1 becomes leader of term $2 during a membership change, with votes from only $3 of the $4 voters $5 the change " +
			"(paper §6)", jointly},
	{saw(`(n\d+) becomes leader of term (\d+) with (\d+) votes of (\d+), from \[(.*)\] of \[.*\]`),
		"$1 becomes leader of term $2 with $3 of $4 votes, which is not a majority (paper §5.2)", majorityVotes},
	{saw(`(n\d+) asks (n\d+) for a vote in term (\d+) with a log that ends at (index \d+ of term \d+), and its own ` +
		`ends at (index \d+ of term \d+)`),
		"$1 requests a vote from $2 claiming that its log ends at $4, but it ends at $5 (paper §5.4.1)", newerLog},
	{saw(`(n\d+) asks (n\d+) for a vote in term (\d+) as a transfer .*`),
		"$1 requests a vote from $2 for a leadership transfer that the leader did not start (dissertation §3.10)",
		successor},
	{saw(`(n\d+) confirms round (\d+) of (n\d+) in term (\d+), and was asked for round (\d+) of that term at most`),
		"$1 acknowledges a heartbeat round that $3 has not sent in this term (dissertation §6.4)", rounds},
	{saw(`(n\d+) acts as leader of term (\d+) without being elected`),
		"$1 sends a leader's message in term $2 but is not the leader of that term (paper §5.2)", oneLeader},
	// Logs
	{saw(`(n\d+) installs a snapshot at index (\d+) in term \d+ that it never received`),
		"$1 installs a snapshot up to index $2 that no node sent it (paper §7)", followsLeader},
	{saw(`(n\d+), leader of term (\d+), loses its entry of index (\d+)`),
		"$1, leader of term $2, deletes entry $3 of its own log (paper §5.3, Leader Append-Only)", appendOnly},
	{saw(`(n\d+), leader of term (\d+), appends an entry of term (\d+) at index (\d+)`),
		"$1, leader of term $2, appends entry $4 with term $3 (paper §5.3)", appendOnly},
	{saw(`(n\d+) changes its log from index (\d+) on in term \d+ without receiving entries`),
		"$1 changes its log from index $2 without having received entries from a leader (paper §5.3)", followsLeader},
	{saw(`(n\d+) changes its log from index (\d+) on in term (\d+) on a message from (n\d+), leader of term (\d+)`),
		"$1 is in term $3 but accepts entries from $4, leader of term $5 (paper §5.1)", olderTerm},
	{saw(`(n\d+) changes its log from index (\d+) to (\d+) in term \d+, but received the entries from (\d+) to (\d+)`),
		"$1 changes entries $2 to $3 of its log, but received entries $4 to $5 (paper §5.3)", followsLeader},
	{saw(`(n\d+) takes entries in term \d+ that come after one of term (\d+) at index (\d+), where it has one of ` +
		`term (\d+)`),
		"$1 accepts entries that fail the consistency check: its entry $3 has term $4, and the leader's has term $2 " +
			"(paper §5.3)", consistency},
	{saw(`(n\d+) drops its entry of term (\d+) at index (\d+), which the leader of term (\d+) has as well`),
		"$1 deletes entry $3 although it matches the leader's (paper §5.3)", keepsWhatFits},
	{saw(`(n\d+) takes an entry of term (\d+) at index (\d+), but received a different one of term (\d+)`),
		"$1 stores an entry at index $3 that differs from the entry it received (paper §5.3)", followsLeader},
	{saw(`(n\d+) acknowledges index (\d+) in term (\d+), but is only known to match the leader up to (\d+)`),
		"$1 acknowledges index $2, but its log is known to match the leader's only up to index $4 (paper §5.3)",
		acknowledges},
	{saw(`(n\d+) sends (n\d+) an entry of term (\d+) at index (\d+) in term \d+, and has one of term (\d+) there`),
		"$1 sends $2 entry $4 with term $3, but that entry has term $5 in its own log (paper §5.3)", sendsOwn},
	{saw(`(n\d+) sends (n\d+) a snapshot of an entry of term (\d+) at index (\d+), where one of term (\d+) is ` +
		`committed`),
		"$1 sends $2 a snapshot up to index $4 that does not match the committed log (paper §7)", snapshots},
	// Commits
	{saw(`(n\d+), leader of term (\d+), commits index (\d+), of term (\d+)`), byCounting, ownTerm},
	{saw(`(n\d+), leader of term \d+, commits index (\d+) with (\d+) copies of (\d+), .*, the voters (before|after) ` +
		`the change in progress`),
		"$1 commits entry $2 during a membership change, but only $3 of the $4 voters $5 the change have it on disk " +
			"(paper §6)", jointly},
	{saw(`(n\d+), leader of term \d+, commits index (\d+) with (\d+) copies of (\d+), on \[(n.*)\] of .*`),
		"$1 commits entry $2, which only $3 of the $4 voters have on disk: $5 (paper §5.3)", majorityCopies},
	{saw(`(n\d+), leader of term \d+, commits index (\d+) with (\d+) copies of (\d+), on .*`),
		"$1 commits entry $2, which only $3 of the $4 voters have on disk (paper §5.3)", majorityCopies},
	{saw(`(n\d+) commits index (\d+) in term \d+ without a message from its leader`),
		"$1 commits entry $2 without a commit index from its leader (paper §5.3)", byLeader},
	{saw(`(n\d+) commits index (\d+) in term \d+, but its leader announced only (\d+)`),
		"$1 commits entry $2, but its leader announced only commit index $3 (paper §5.3)", byLeader},
	{saw(`(n\d+) commits index (\d+) in term \d+, but is only known to match the leader up to (\d+)`),
		"$1 commits entry $2, but its log is known to match the leader's only up to index $3 (paper §5.3)", toldVerified},
	{saw(`(n\d+) tells others that index (\d+) is committed, but its commit index is (\d+)`),
		"$1 announces commit index $2, but its own commit index is only $3 (paper §5.3)", byLeader},
	// Reads
	{saw(`(n\d+) serves a read with read index (\d+), but has only applied index (\d+)`),
		"$1 serves a read with read index $2, but has applied only up to index $3 (dissertation §6.4)", appliedFirst},
	{saw(`(n\d+) serves a read in term \d+ without a read index`),
		"$1 serves a read without a read index from a leader (dissertation §6.4)", readIndex},
	{saw(`(n\d+) .* as leader of term (\d+) before committing an entry in that term`),
		"$1, leader of term $2, serves a read before committing an entry in its term (dissertation §6.4)", termEntry},
	{saw(`(n\d+) .* as leader of term (\d+), confirmed by (\d+) of (\d+) since it was asked, .*`),
		"$1, leader of term $2, serves a read without confirming its leadership with a majority (dissertation §6.4)",
		confirms},
	{saw(`(n\d+) .* by its lease as leader of term (\d+), and (n\d+) was elected in term (\d+) before it was asked`),
		"$1 serves a lease read as leader of term $2, after $3 was elected in term $4 (dissertation §6.4.1)", leases},
	{saw(`(n\d+) .* by its lease as leader of term (\d+), but no quorum had granted the lease`),
		"$1 serves a lease read as leader of term $2 without holding a lease from a majority (dissertation §6.4.1)",
		leases},
	{saw(`(n\d+) serves a read as leader of term (\d+), and has applied index (\d+), while index (\d+) was committed`),
		"$1 serves a read at applied index $3, although entry $4 was already committed (dissertation §6.4)", appliedFirst},
	{saw(`(n\d+) tells (n\d+) to read at index (\d+) as leader of term \d+, which had committed index (\d+) when it ` +
		`was asked, .*`),
		"$1 gives $2 read index $3, although entry $4 was already committed (dissertation §6.4)", readIndex},
}

// notEnabled ends what the checker says of an action.
var notEnabled = regexp.MustCompile(`^(.*): (\w+) is not enabled$`)

// pattern is a regular expression that is compiled when it is first asked for: most commands need none.
type pattern func() *regexp.Regexp

// saw is the pattern of a whole text.
func saw(text string) pattern {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile("^" + text + "$") })
}

// Rule rephrases a refinement violation as a broken Raft rule, ending with the specification's action. It returns false
// if it does not recognize the message.
func Rule(detail string) (string, bool) {
	m := notEnabled.FindStringSubmatch(detail)
	if m == nil {
		return "", false
	}
	for i := range rules {
		if text, ok := rules[i].of(m[1]); ok {
			return strings.TrimSuffix(text, ")") + "; " + m[2] + ")", true
		}
	}
	return "", false
}
