package wire

// Habits is a set of departures from the paper's use of the messages. The same messages could come from a bug, so a
// habit that no experiment has told from that bug weakens the checks, and every result names it as an exemption.
type Habits uint16

const (
	// CommitIsLength means that the commit index is taken to be one higher than the index of the last committed entry.
	CommitIsLength Habits = 1 << iota
	// CommitStartsHigh means that the first commit index covers entries, which are not checked.
	CommitStartsHigh
	// CommitIgnored, PositionsIgnored, MatchIgnored and LastIndexIgnored mean that a field fits no known numbering.
	CommitIgnored
	PositionsIgnored
	MatchIgnored
	LastIndexIgnored
	// InexactLastIndex goes with [Dialect].LastIndexInexact, and SendsWholeLog with [Dialect].WholeLog.
	InexactLastIndex
	SendsWholeLog
	// LeadsWithoutVotes means that the first leader asked for no votes, and no entry shows a membership change.
	LeadsWithoutVotes
	// CodedOutcomes means that a reply has a code instead of a boolean, and only the code for yes is known.
	CodedOutcomes
)

// Names returns the names of the habits as exemptions.
func (h Habits) Names() []string {
	var names []string
	for bit, name := range [...]string{
		"commit-index-as-length", "initial-commit-index", "commit-index-ignored", "log-positions-ignored",
		"match-index-ignored", "last-index-ignored", "last-index-inexact", "whole-log-assumed", "unelected-first-leader",
		"refusal-code-unknown",
	} {
		if h&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Ignored says why a field, named as in wire.fields, is not used although the messages have it. It returns "" if the
// habits leave the field alone.
func (h Habits) Ignored(field string) string {
	switch {
	case field == "match_index" && h&MatchIgnored != 0:
		return "it is not the last index of an append"
	case field == "last_log_index" && h&LastIndexIgnored != 0:
		return "it does not fit the empty log of a first election"
	case field == "leader_commit" && h&CommitIgnored != 0:
		return "it is not numbered like prev_log_index"
	case h&PositionsIgnored != 0 && (field == "prev_log_index" || field == "prev_log_term" || field == "leader_commit"):
		return "one leader sent different entries after the same prev_log_index"
	}
	return ""
}
