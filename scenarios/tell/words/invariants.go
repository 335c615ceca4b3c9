package words

import (
	"regexp"
	"slices"
	"strings"
)

// invariants describes violations of the checker's properties, except refinement.
var invariants = []rule{
	// election-safety
	{saw(`(n\d+) was elected twice in term (\d+)`), "$1 was elected twice in term $2 (paper §5.2, Election Safety)", inRaft + oneVote},
	{saw(`(n\d+) and (n\d+) both lead term (\d+)`), "$1 and $2 both lead the cluster in term $3 (paper §5.2, Election Safety)", inRaft + oneVote},
	{saw(`(n\d+) leads term (\d+) with the votes of (\d+) of the (\d+) voters .*`),
		"$1 leads term $2 with $3 of $4 votes, which is not a majority (paper §5.2)", inRaft + majorityVotes},
	// leader-append-only, log-matching, leader-completeness
	{saw(`(n\d+), leader of term (\d+), overwrote its entry of term (\d+) at index (\d+)`),
		"$1, leader of term $2, overwrites entry $4 of its own log (paper §5.3, Leader Append-Only)", inRaft + appendOnly},
	{saw(`(n\d+), leader of term (\d+), deleted its entry of term (\d+) at index (\d+)`),
		"$1, leader of term $2, deletes entry $4 of its own log (paper §5.3, Leader Append-Only)", inRaft + appendOnly},
	{saw(`(n\d+) and (n\d+) hold an entry of term (\d+) at index (\d+), but their logs differ there`),
		"$1 and $2 have different contents for entry $4 of term $3 (paper §5.3, Log Matching)", inRaft + sameLogs},
	{saw(`(n\d+) and (n\d+) hold an entry of term (\d+) at index (\d+), but their logs differ at index (\d+)`),
		"$1 and $2 agree on entry $4 of term $3 but differ at the earlier entry $5 (paper §5.3, Log Matching)",
		inRaft + sameLogs},
	{saw(`(n\d+) holds an entry of term (\d+) at index (\d+), but the preceding entries differ from those seen ` +
		`with it earlier`),
		"$1 has entry $3 of term $2, but the preceding entries differ from those in other logs with that entry (paper " +
			"§5.3, Log Matching)", inRaft + sameLogs},
	{saw(`(n\d+) leads term (\d+) without the entry of term (\d+) at index (\d+), which was committed before`),
		"$1 was elected in term $2 without committed entry $4 (paper §5.4, Leader Completeness)", inRaft + electedHasAll},
	// state-machine-safety
	{saw(`(n\d+) applied index (\d+), but only index (\d+) is committed`),
		"$1 applies entry $2, but the log is committed only up to index $3 (paper §5.3)", inRaft + onlyCommitted},
	{saw(`(n\d+) applied index (\d+), but its log ends at (\d+)`),
		"$1 reports entry $2 as applied, but its log ends at index $3 (paper §5.3)", inRaft + onlyCommitted},
	{saw(`(n\d+) applied index \d+ with an entry of term (\d+) at index (\d+); the committed entry differs ` +
		`and has term (\d+)`),
		"$1 applies entry $3 of term $2, but the entry committed at that index has term $4 (paper §5.4.3, State Machine " +
			"Safety)", inRaft + sameCommands},
	{saw(`(n\d+) applied index (\d+) after index (\d+)`),
		"$1 applies entry $2 out of order, after entry $3 (paper §5.3)", inRaft + sameCommands},
	{saw(`(n\d+) and (n\d+) applied different entries at index (\d+), of terms (\d+) and (\d+)`),
		"$1 and $2 apply different entries at index $3, from terms $4 and $5 (paper §5.4.3, State Machine Safety)",
		inRaft + sameCommands},
	// committed-entries
	{saw(`(n\d+), leader of term (\d+), committed index (\d+), whose entry is of term (\d+), without one of its own term`), byCounting, inRaft + ownTerm},
	{saw(`(n\d+) committed index (\d+) of term \d+, which (\d+) of the (\d+) voters .*, the voters (before|after) ` +
		`the change in progress`),
		"$1 commits entry $2 during a membership change, but only $3 of the $4 voters $5 the change have it on disk " +
			"(paper §6)", inRaft + jointly},
	{saw(`(n\d+) committed index (\d+) of term \d+, which 0 of the (\d+) voters .*`),
		"$1 commits entry $2, which none of the $3 voters has on disk (paper §5.3)", inRaft + majorityCopies},
	{saw(`(n\d+) committed index (\d+) of term \d+, which (\d+) of the (\d+) voters \[.*\] have on disk: \[(.*)\]`),
		"$1 commits entry $2, which only $3 of the $4 voters have on disk: $5 (paper §5.3)", inRaft + majorityCopies},
	{saw(`(n\d+) committed an entry of term (\d+) at index (\d+), but a different entry of term (\d+) ` +
		`was committed before.*`),
		"$1 commits an entry of term $2 at index $3, where an entry of term $4 was already committed (paper §5.4)",
		inRaft + committedStays},
	{saw(`(n\d+) committed index (\d+), but its log ends at (\d+)`),
		"$1 commits index $2, but its log ends at index $3 (paper §5.3)", inRaft + byLeader},
	{saw(`(n\d+) lost the committed entry of term \d+ at index (\d+), which was on its disk, in a restart`),
		"$1 lost committed entry $2 in a restart, after reporting it as durable (paper Figure 2)", inRaft + remembered},
	{saw(`(n\d+) dropped the committed entry of term \d+ at index (\d+) in term (\d+)`),
		"$1 deletes committed entry $2 from its log (paper §5.4)", inRaft + committedStays},
	{saw(`(n\d+) has a snapshot in place of its log up to index (\d+), but its commit index is (\d+)`),
		"$1 compacts its log up to index $2, but its commit index is only $3 (paper §7)", inRaft + snapshots},
	{saw(`(n\d+) has a snapshot in place of its log up to index (\d+), but only index (\d+) is committed`),
		"$1 compacts its log up to index $2, but the log is committed only up to index $3 (paper §7)", inRaft + snapshots},
	{saw(`(n\d+) has a snapshot of term (\d+) in place of its log up to index (\d+), where an entry of term (\d+) ` +
		`was committed`),
		"$1 has a snapshot that ends at index $3 of term $2, but the entry committed at that index has term $4 (paper §7)",
		inRaft + snapshots},
	{saw(`(n\d+) has a snapshot in place of its log up to index (\d+), but it differs from the committed log`),
		"$1 has a snapshot up to index $2 that does not match the committed log (paper §7)", inRaft + snapshots},
	// durable-promises
	{saw(`(n\d+) acknowledged index (\d+) in term \d+, but its disk holds the log up to index 0, and .*`),
		"$1 acknowledges entry $2 before writing any entry to disk (paper Figure 2)", inRaft + saved},
	{saw(`(n\d+) acknowledged index (\d+) in term \d+, but its disk holds the log up to index (\d+), and .*`),
		"$1 acknowledges entry $2, but its log is on disk only up to index $3 (paper Figure 2)", inRaft + saved},
	{saw(`(n\d+) acknowledged entries in term (\d+), but its disk holds (.*)`),
		"$1 acknowledges entries in term $2 before persisting that term: its disk holds $3 (paper Figure 2)",
		inRaft + savedTerm},
	{saw(`(n\d+) acknowledged index (\d+) to (n\d+), leader of term (\d+), whose log differs up to that index`),
		"$1 tells $3, leader of term $4, that their logs match up to index $2, but they differ (paper §5.3)",
		inRaft + acknowledges},
	{saw(`(n\d+) acknowledged index (\d+) before, but its disk holds the log up to index (\d+) only`),
		"$1 has acknowledged entry $2, but its log is on disk only up to index $3 (paper Figure 2)", inRaft + saved},
	{saw(`(n\d+) acknowledged index (\d+), but lost index (\d+) in a restart`),
		"$1 lost entry $3 in a restart, after acknowledging entries up to $2 (paper Figure 2)", inRaft + saved},
	{saw(`(n\d+) dropped index (\d+), which it had acknowledged in term (\d+), within that term`),
		"$1 deletes entry $2 after acknowledging it to the leader of term $3 (paper §5.3)", inRaft + keepsWhatFits},
	{saw(`(n\d+) voted for (n\d+) in term (\d+), but its disk holds (.*)`),
		"$1 votes for $2 in term $3 before persisting the vote: its disk holds $4 (paper Figure 2)", inRaft + savedTerm},
	{saw(`(n\d+) counts its own vote in term (\d+), but its disk holds (.*)`),
		"$1 campaigns in term $2 before persisting its own vote: its disk holds $3 (paper Figure 2)", inRaft + savedTerm},
	{saw(`(n\d+) voted for (n\d+) in term (\d+), but found (.*) on its disk`),
		"$1 lost its vote for $2 in term $3 in a restart: its disk holds $4 (paper Figure 2)", inRaft + savedTerm},
	{saw(`(n\d+) acknowledged entries in term (\d+), but found (.*) on its disk`),
		"$1 lost term $2 in a restart: its disk holds $3 (paper Figure 2)", inRaft + savedTerm},
	{saw(`(n\d+) voted for (n\d+) and for (n\d+) in term (\d+)`),
		"$1 votes for both $2 and $3 in term $4 (paper §5.2)", inRaft + oneVote},
	// durable-state
	{saw(`(n\d+) had term (\d+) on its disk, and now has term (\d+)`),
		"$1 overwrites term $2 on its disk with term $3 (paper Figure 2)", inRaft + remembered},
	{saw(`(n\d+) had a vote for (n\d+) in term (\d+) on its disk, and now has (.*) there`),
		"$1 overwrites its vote for $2 in term $3 on disk with $4 (paper Figure 2)", inRaft + oneVote},
	{saw(`(n\d+) changed its vote in term (\d+) from (n\d+) to (n\d+)`),
		"$1 votes for $4 in term $2 after voting for $3 (paper §5.2)", inRaft + oneVote},
	{saw(`(n\d+) changed its vote in term (\d+) from (n\d+) to nobody`),
		"$1 withdraws its vote for $3 in term $2 (paper §5.2)", inRaft + oneVote},
	{saw(`(n\d+) is in term (\d+), but its disk holds term (\d+)`),
		"$1 runs in term $2, but its disk holds term $3 (paper Figure 2)", inRaft + remembered},
	{saw(`(n\d+) reports a vote for (.*) in term (\d+), but its disk holds one for (n\d+)`),
		"$1 has a vote for $4 in term $3 on disk, but a vote for $2 in memory (paper Figure 2)", inRaft + remembered},
	// monotonic
	{saw(`(n\d+) went back from term (\d+) to term (\d+)`), "$1 goes back from term $2 to term $3 (paper §5.1)", inRaft + termsGrow},
	{saw(`(n\d+) had term (\d+) on its disk and came back in term (\d+)`),
		"$1 had term $2 on disk but restarts in term $3 (paper Figure 2)", inRaft + remembered},
	{saw(`(n\d+) went back from commit index (\d+) to (\d+)`),
		"$1 lowers its commit index from $2 to $3 (paper Figure 2)", inRaft + forward},
	{saw(`(n\d+) went back from applied index (\d+) to (\d+)`),
		"$1 lowers its applied index from $2 to $3 (paper Figure 2)", inRaft + forward},
	{saw(`(n\d+) applied index (\d+), but its commit index is (\d+)`),
		"$1 applies entry $2, but its commit index is only $3 (paper §5.3)", inRaft + onlyCommitted},
	{saw(`(n\d+) has commit index (\d+), but its log ends at (\d+)`),
		"$1 has commit index $2, but its log ends at index $3 (paper §5.3)", inRaft + byLeader},
	{saw(`(n\d+) has an entry of term (\d+) at index (\d+) after one of term (\d+)`),
		"$1 has entry $3 of term $2 after an entry of the later term $4 (paper §5.3)", inRaft + consistency},
	{saw(`(n\d+) is in term (\d+) with an entry of term (\d+) at index (\d+)`),
		"$1 is in term $2 but has entry $4 from the later term $3 (paper §5.1)", inRaft + termsGrow},
	// client-once
	{saw(`request \d+ of session \d+ took effect at index (\d+) and, on n\d+, again at index (\d+)`),
		"A client request was applied twice: as entry $1 and as entry $2 (paper §8)", inRaft + onceOnly},
	{saw(`request \d+ of session \d+ took effect long before and, on n\d+, again at index (\d+)`),
		"A client request was applied a second time as entry $1, long after the first (paper §8)", inRaft + onceOnly},
	{saw(`index (\d+) is request \d+ of session \d+ on (n\d+), and request \d+ of session \d+ on (n\d+)`),
		"$2 and $3 apply different client requests at index $1 (paper §5.4.3)", inRaft + sameCommands},
	{saw(`request \d+ of session \d+, at index (\d+), took effect on (n\d+) and was treated as a duplicate on (n\d+)`),
		"$2 applies the request in entry $1, but $3 skips it as a duplicate (paper §8)", inRaft + onceOnly},
	// configuration-changes
	{saw(`(n\d+) has an entry at index (\d+) that should hold a configuration, and does not: .*`),
		"$1 has a configuration entry at index $2 that cannot be decoded (paper §6)", inRaft + latestConfig},
	{saw(`(n\d+), leader of term (\d+), appended a configuration at index (\d+) while the one at index (\d+) ` +
		`was not committed`),
		"$1 starts a membership change (entry $3) before the previous change (entry $4) is committed (dissertation §4.1)",
		inRaft + oneChange},
	{saw(`(n\d+), leader of term (\d+), appended a configuration at index (\d+) before an entry of its term was ` +
		`committed`),
		"$1, leader of term $2, starts a membership change (entry $3) before committing an entry in its term " +
			"(dissertation §4.1, as corrected in 2015)", inRaft + ownEntry},
	{saw(`(n\d+) uses the configuration at index (\d+), but the latest in its log is at index (\d+)`),
		"$1 uses the configuration from entry $2, but the latest configuration in its log is entry $3 (dissertation §4.1)",
		inRaft + latestConfig},
	{saw(`(n\d+) uses (.*), but its log says (.*), by index (\d+)`),
		"$1 uses the configuration $2, but entry $4 of its log specifies $3 (dissertation §4.1)", inRaft + latestConfig},
	{saw(`(n\d+) has applied (.*) at index (\d+), and others (.*)`),
		"$1 has the configuration $2 after applying entry $3, but other nodes have $4 (paper §6)", inRaft + sameCommands},
	// incarnations
	{saw(`(n\d+) was incarnation (\d+) and came back as (\d+), though its disk was not wiped`),
		"$1 restarts with a new identity although its disk is intact (dissertation §3.8)", inRaft + newName},
	{saw(`(n\d+) came back from a wiped disk as incarnation \d+, reusing an earlier incarnation`),
		"$1 lost its disk but restarts with its old identity (dissertation §3.8)", inRaft + newName},
}

// stepped are changes from one configuration to another that may not follow it; what they did is made of both.
var stepped = regexp.MustCompile(`^(n\d+)(?:, leader of term \d+,)? went (in one step )?from (.*?) to (n\d+.*) ` +
	`at index (\d+), (?:which is only part of the swap|whose majorities need not overlap)$`)

// configured says which change of the members was wrong, from what the checker says of the property configuration-changes. It returns false for
// anything else.
func configured(detail string) (says, right string, ok bool) {
	if m := goesBy.FindStringSubmatch(detail); m != nil {
		came, left := without(voters(m[2]), voters(m[3])), without(voters(m[3]), voters(m[2]))
		switch {
		case len(came) > 0 && len(left) == 0:
			return m[1] + " counts " + itself(m[1], came) + " as voting, but entry " + m[4] +
				" of its log does not (dissertation §4.1)", latestConfig, true
		case len(left) > 0 && len(came) == 0:
			return m[1] + " does not count " + itself(m[1], left) + " as voting, but entry " + m[4] +
				" of its log does (dissertation §4.1)", latestConfig, true
		}
		return "", "", false
	}
	m := stepped.FindStringSubmatch(detail)
	if m == nil {
		return "", "", false
	}
	from, to := voters(m[3]), voters(m[4])
	came, left := without(to, from), without(from, to)
	if m[2] != "" {
		return m[1] + " replaces the voters " + together(from) + " with " + together(to) +
			" in one step, at index " + m[5] + " (paper §6)", overlap, true
	}
	replaced := swapping.FindStringSubmatch(m[3])
	switch {
	case len(came) > 0 && len(left) == 0 && replaced != nil:
		stays := strings.Fields(replaced[2])
		return m[1] + " promotes " + together(came) + " without removing " + together(stays) +
			" in the same step (paper §6)", wholeSwap, true
	case len(came) == 0 && len(left) > 0 && replaced != nil:
		return m[1] + " removes " + together(left) + " without promoting " + together(strings.Fields(replaced[1])) +
			" in the same step (paper §6)", wholeSwap, true
	}
	return m[1] + " applies only part of a member replacement: from " + together(from) + " to " + together(to) +
		" (paper §6)", wholeSwap, true
}

// goesBy is a node that takes others for members than the latest change in its log says.
var goesBy = regexp.MustCompile(`^(n\d+) uses (n.*), but its log says (n.*), by index (\d+)$`)

// itself names nodes in a sentence about one.
func itself(id string, list []string) string {
	if len(list) == 1 && list[0] == id {
		return "itself"
	}
	return together(list)
}

// swapping is what a configuration says of members that are to be replaced.
var swapping = regexp.MustCompile(`to swap (n\d+(?: n\d+)*) for (n\d+(?: n\d+)*)`)

// voters are those that a configuration names first.
func voters(configuration string) []string {
	return strings.Fields(someNodes.FindString(configuration))
}

var someNodes = regexp.MustCompile(`^n\d+( n\d+)*`)

// without is a list without those of another.
func without(list, but []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return slices.Contains(but, s) })
}

// together joins names: "n1, n2 and n3".
func together(list []string) string { return listed(strings.Join(list, " ")) }

// listed has nodes that stand in a row as a list.
func listed(text string) string {
	return names.ReplaceAllStringFunc(text, func(s string) string {
		last := strings.LastIndexByte(s, ' ')
		return strings.ReplaceAll(s[:last], " ", ", ") + " and " + s[last+1:]
	})
}
