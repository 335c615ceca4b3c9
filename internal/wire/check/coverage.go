package check

import (
	"slices"

	"raftsim/internal/wire"
)

// The invariants that messages can verify.
const (
	electionSafety     = "election-safety"
	leaderAppendOnly   = "leader-append-only"
	logMatching        = "log-matching"
	leaderCompleteness = "leader-completeness"
	committedEntries   = "committed-entries"
	durablePromises    = "durable-promises"
	monotonic          = "monotonic"
)

// Rule is one conclusion that the checker draws.
type Rule struct {
	// Check is the invariant to which the rule belongs, and Code the code of its typical violation.
	Check, Code string
	// Text states the rule, such as "one leader per term".
	Text string
	// Quorum means that the rule needs the membership; see [Checker.QuorumsChecked].
	Quorum bool
	// Missing names the fields that the rule needs and the dialect lacks. The rule applies if it is empty.
	Missing []string
}

// need is a set of facts that messages must carry.
type need uint16

const (
	leaderTerms need = 1 << iota
	voteTerms
	voteOutcomes
	appendOutcomes
	candidateLogs
	positions
	previousIndexes
	contents
	entryTerms
	commits
	matches
	pairs

	needsAcks = leaderTerms | positions
)

// missingFields names the fields whose absence leaves a need unmet.
func missingFields(d *wire.Dialect, needs need) []string {
	appends, replies := d.Fields[wire.Append], d.Fields[wire.AppendReply]
	var missing []string
	for _, f := range [...]struct {
		need need
		met  bool
		name string
	}{
		{leaderTerms, (appends | d.Fields[wire.Heartbeat]).All(wire.HasTerm), "term"},
		{voteTerms, d.Fields[wire.Vote].All(wire.HasTerm), "term"},
		{voteOutcomes, d.Fields[wire.VoteReply].All(wire.HasOK), "vote_granted"},
		{appendOutcomes, replies.All(wire.HasOK), "success"},
		{candidateLogs, d.Fields[wire.Vote].All(wire.HasIndex), "last_log_index"},
		{candidateLogs, d.Fields[wire.Vote].All(wire.HasLogTerm), "last_log_term"},
		{positions, (appends | d.EntryFields).All(wire.HasIndex) || d.WholeLog, "prev_log_index"},
		{previousIndexes, appends.All(wire.HasIndex) || d.WholeLog, "prev_log_index"},
		{positions | contents, appends.All(wire.HasEntries), "entries"},
		{entryTerms, appends.All(wire.HasLogTerm) || d.EntryFields.All(wire.HasTerm), "prev_log_term"},
		{commits, (appends | d.Fields[wire.Heartbeat]).All(wire.HasCommit), "leader_commit"},
		{matches, d.Paired || replies.All(wire.HasIndex), "match_index"},
		{pairs, d.Paired, "in_reply_to"},
	} {
		if needs&f.need != 0 && !f.met && !slices.Contains(missing, f.name) {
			missing = append(missing, f.name)
		}
	}
	return missing
}

func has(d *wire.Dialect, needs need) bool { return len(missingFields(d, needs)) == 0 }

// Coverage lists every rule, with the fields that it misses in a dialect. An invariant is checked if any of its rules
// applies. The rules about restarts are absent for a volatile dialect.
func Coverage(d *wire.Dialect) []Rule {
	const (
		votes = voteTerms | voteOutcomes
		acks  = needsAcks | appendOutcomes | matches
	)
	var rules []Rule
	add := func(check, code, text string, needs need, quorum bool) {
		rules = append(rules, Rule{check, code, text, quorum, missingFields(d, needs)})
	}
	add(electionSafety, "two-leaders", "one leader per term", leaderTerms, false)
	add(electionSafety, "minority-leader", "a leader has a majority of votes", leaderTerms|votes, true)
	add(leaderAppendOnly, logChanged.Code, "a leader only appends", needsAcks|contents, false)
	add(logMatching, "entries-differ", "an index and term identify one entry", needsAcks|entryTerms, false)
	add(logMatching, acceptedMismatch.Code, "a follower checks the previous entry", acks, false)
	add(leaderCompleteness, staleCandidate.Code, "no vote for a log that is behind",
		votes|candidateLogs|acks|entryTerms, false)
	add(leaderCompleteness, electedShort.Code, "a leader has all committed entries",
		voteTerms|leaderTerms|candidateLogs|commits, false)
	add(leaderCompleteness, electedWithout.Code, "a leader has received all committed entries",
		needsAcks|contents|commits, true)
	add(committedEntries, commitUnacknowledged.Code, "a commit has a majority's acknowledgements",
		needsAcks|previousIndexes|appendOutcomes|commits, true)
	add(committedEntries, "earlier-term", "only the current term commits by counting",
		needsAcks|previousIndexes|appendOutcomes|commits|entryTerms, true)
	add(committedEntries, committedReplaced.Code, "no committed entry is replaced", needsAcks|commits, false)
	add(durablePromises, "two-votes", "one vote per term", votes, false)
	if !d.Volatile {
		add(durablePromises, termForgotten.Code, "the term and vote survive a restart", votes, false)
		add(durablePromises, entryForgotten.Code, "acknowledged entries survive a restart", acks, false)
	}
	add(monotonic, staleTerm.Code, "requests of an earlier term are rejected", leaderTerms|pairs, false)
	add(monotonic, laterEntry.Code, "a leader sends no entry of a later term", needsAcks|entryTerms, false)
	return rules
}

// ShowsIndexes reports whether a dialect shows how far leaders and followers have come, and whether it shows the
// commit index. A reply without an outcome acknowledges nothing, so it does not show a follower's position.
func ShowsIndexes(d *wire.Dialect) (logs, commit bool) {
	return has(d, positions|matches|appendOutcomes), has(d, commits)
}
