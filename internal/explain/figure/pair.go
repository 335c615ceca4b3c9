package figure

// Pair is two facts that must not both hold. Link relates the first to the second.
type Pair struct {
	First  Fact
	Link   string
	Second Fact
}

// Fact is a statement that ends in the value which matters.
type Fact struct{ Lead, Value string }

// pairTemplate is a figure with placeholders for [failure.Fields].
type pairTemplate struct {
	caption string
	Pair
}

const (
	then      = "then"
	restarted = "restart"
	but       = "but"
)

func twoVotes(first, link, second string) pairTemplate {
	const lead = "In term {term}, {node} votes for"
	return pairTemplate{"Two votes in one term", Pair{Fact{lead, first}, link, Fact{lead, second}}}
}

func twoTerms(first, link, second string) pairTemplate {
	pair := Pair{Fact{first, "term {other_term}"}, link, Fact{second, "term {term}"}}
	return pairTemplate{"A term that {node} should have left behind", pair}
}

func notOnDisk(claim Fact, link string, disk Fact) pairTemplate {
	return pairTemplate{"{node}'s message and its disk", Pair{claim, link, disk}}
}

func earlyElection(reset Fact, delay string) pairTemplate {
	pair := Pair{reset, delay + " later", Fact{"{node} starts", "an election"}}
	return pairTemplate{"An election before the timeout", pair}
}

func lostWrite(fate Fact) pairTemplate {
	return pairTemplate{"A write and its entry", Pair{Fact{"{node} acknowledges the write of", "{text}"}, but, fate}}
}

func twoIndexes(first Fact, link string, second Fact) pairTemplate {
	return pairTemplate{"Two positions in the log", Pair{first, link, second}}
}

var (
	voted     = Fact{"In term {term}, {node} votes for", "{peer}"}
	acked     = Fact{"{node} acknowledges", "index {index}"}
	commits   = Fact{"{node} commits", "index {index}"}
	matches   = Fact{"it is known to match the leader up to", "index {last}"}
	diskHolds = Fact{"its disk holds", "{text}"}
	persisted = Fact{"it reports as persisted", "{text}"}
	diskState = Fact{"it reports as persisted {text}, and its log up to", "index {last}"}
	diskEnds  = Fact{"it reports its log as persisted up to", "index {last}"}
	twoValues = pairTemplate{"Two replicas of {key}",
		Pair{Fact{"At {node}, it is", "{text}"}, but, Fact{"at {peer}, it is", "{other_text}"}}}
)

// pairs holds the figures that restate a failure's fields, by its check and code.
var pairs = map[string]pairTemplate{
	"durable-promises/two-votes":                twoVotes("{peer}", then, "{other}"),
	"durable-promises/two-votes-across-restart": twoVotes("{peer}", restarted, "{other}"),
	"durable-state/vote-changed":                twoVotes("{peer}", then, "{other}"),
	"refinement/second-vote":                    twoVotes("{other}", then, "{peer}"),

	"durable-promises/term-forgotten":       twoTerms("{node} takes part in", restarted, "{node} sends {name} in"),
	"monotonic/term-decreased":              twoTerms("{node} is in", then, "{node} is in"),
	"monotonic/term-decreased-in-restart":   twoTerms("{node} has saved", restarted, "{node} is in"),
	"monotonic/answered-in-earlier-term":    twoTerms("{node} is in", then, "{node} answers {peer} in"),
	"monotonic/accepted-from-earlier-term":  twoTerms("{node} is in", then, "{node} accepts an append of"),
	"monotonic/vote-for-earlier-term":       twoTerms("{node} is in", then, "{node} votes for {peer} in"),
	"monotonic/leads-after-higher-term":     twoTerms("{peer} replies to {node} in", then, "{node} still leads"),
	"monotonic/campaigns-below-higher-term": twoTerms("{peer} replies to {node} in", then, "{node} campaigns in"),
	"monotonic/campaigns-in-followed-term":  twoTerms("{node} follows {peer} in", then, "{node} campaigns in"),

	"durable-promises/vote-not-synced":      notOnDisk(voted, but, persisted),
	"durable-promises/vote-lost":            notOnDisk(voted, restarted, diskHolds),
	"durable-promises/ack-not-synced":       notOnDisk(acked, but, diskState),
	"durable-promises/ack-no-longer-synced": notOnDisk(acked, then, diskEnds),

	"progress/campaigns-despite-heartbeats": earlyElection(Fact{"{node} accepts", "a heartbeat"}, "{text}"),
	"progress/leader-campaigns":             earlyElection(Fact{"{peer} accepts {node} as", "its leader"}, "{text}"),
	"progress/campaigns-after-vote":         earlyElection(voted, "{duration}"),
	"progress/campaigns-after-rejection":    earlyElection(Fact{"{node} hears from the leader", "{peer}"}, "{duration}"),

	"committed-entries/answered-before-commit":       lostWrite(Fact{"its entry {index} is", "not committed"}),
	"committed-entries/acknowledged-write-replaced":  lostWrite(Fact{"index {index} commits with", "another entry"}),
	"committed-entries/acknowledged-write-in-no-log": lostWrite(Fact{"it is in", "no append"}),

	"log-matching/acknowledged-unsent": twoIndexes(acked, but, Fact{"{peer}'s appends end at", "index {last}"}),
	"committed-entries/beyond-log":     twoIndexes(commits, but, Fact{"its log ends at", "index {last}"}),
	"monotonic/commit-decreased":       twoIndexes(commits, then, Fact{"it goes back to", "index {commit}"}),
	"refinement/unverified-ack":        twoIndexes(acked, but, matches),
	"refinement/unverified-commit":     twoIndexes(commits, but, matches),
	"progress/commit-not-learned": twoIndexes(Fact{"{node} is told of the commit of", "index {index}"}, then,
		Fact{"as the leader, it announces", "index {other_index}"}),

	"replicas-identical/different-value":                twoValues,
	"replicas-identical/different-value-after-recovery": twoValues,
}

func (s scene) pair(t pairTemplate) *Figure {
	fill := func(f Fact) Fact { return Fact{s.Prose(f.Lead), s.Prose(f.Value)} }
	return &Figure{Caption: s.Prose(t.caption), Pair: &Pair{fill(t.First), s.Prose(t.Link), fill(t.Second)}}
}
