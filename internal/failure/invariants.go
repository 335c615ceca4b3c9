package failure

// define registers a kind of the checker.
func define(check, code string, about Topic, rule, detail, summary string) *Kind {
	return Define(Kind{Check: check, Code: code, Detail: detail, Summary: summary, Rule: rule, About: about})
}

// Violations of the checker's invariants, except refinement.
var (
	TwoLeaders = define("election-safety", "two-leaders", Votes, RuleOneVote,
		"{node} and {peer} both lead term {term}",
		"{node} and {peer} both lead the cluster in term {term} (paper §5.2, Election Safety)")
	TwoVotes = define("durable-promises", "two-votes", Votes, RuleOneVote,
		"{node} voted for {peer} and for {other} in term {term}",
		"{node} votes for both {peer} and {other} in term {term} (paper §5.2)")
)
