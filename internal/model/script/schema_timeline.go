package script

import (
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/util/phrase"
)

func selectorSchema() *jsonschema.Schema {
	return &jsonschema.Schema{
		Description: "Nodes, chosen when the entry starts.",
		AnyOf:       []*jsonschema.Schema{ref("one"), listOf(ref("one"), 1)},
	}
}

func oneSelectorSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		oneWord(selectorWords...),
		matching(`^leader\(` + groupPattern + `\)$`),
		matching(`^random\([1-9][0-9]?\)$`),
		matching(`^(region|node)\([a-z0-9-]+\)$`),
		matching(nodePattern),
	}}
}

// groupSchema is one group of a partition.
func groupSchema() *jsonschema.Schema {
	return anyOf(ref("one"), listOf(anyOf(ref("one"), matching(clientPattern), oneWord(clientsWord)), 1))
}

// withClients is a selector, or the word for all clients.
func withClients() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{ref("selector"), oneWord(clientsWord)}}
}

func partitionSchema() *jsonschema.Schema { return listOf(ref("group"), 2) }

func networkActionSchema() *jsonschema.Schema {
	network := linkChangeSchema(
		property{"from", "The senders. With from or to, only that direction changes.", with(ref("selector"), "all")},
		property{"to", "The receivers.", with(ref("selector"), "all")})
	network.DependentRequired = nil
	return network
}

func timeoutsSchema() *jsonschema.Schema {
	return someOf(
		property{"election", "The range of the randomized election timeout.", times()},
		property{"heartbeat", "How often a leader sends heartbeats.", aTime()})
}

func cutSchema() *jsonschema.Schema {
	return someOf(
		property{"from", "The senders.", with(withClients(), "all")},
		property{"to", "The receivers.", with(withClients(), "all")},
		property{"messages", "Only these messages between nodes are dropped.", oneOrMore(MessageNames())})
}

func holdSchema() *jsonschema.Schema {
	return someOf(
		property{"from", "The senders.", with(ref("selector"), "all")},
		property{"to", "The receivers.", with(ref("selector"), "all")},
		property{"messages", "Only these messages are held.", oneOrMore(MessageNames())})
}

func timersSchema() *jsonschema.Schema {
	return someOf(
		property{"late", "How late timers fire.", times()},
		property{"early", "How early timers fire.", times()})
}

func clockSchema() *jsonschema.Schema {
	clock := someOf(
		property{"drift", "How much faster than true time the clocks run; negative is slower.",
			matching(`^-?` + strings.TrimPrefix(percentPattern, "^"))},
		property{"jump", "Steps the clocks forward, or back if negative. " +
			"A program's monotonic clock follows only forward steps.", matching(`^-?` + timePattern + `$`)},
		property{"offset", "Sets the wall clocks ahead of true time, or behind if negative. " +
			"Monotonic timers do not follow. Excludes jump.",
			matching(`^-?` + timePattern + `$`)})
	clock.Not = &jsonschema.Schema{Required: []string{"jump", "offset"}}
	return clock
}

func diskSchema() *jsonschema.Schema {
	disk := someOf(
		property{"sync", "How long a sync takes. With the value lies, syncs succeed without persisting anything.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{times(), oneWord("lies")}}},
		property{"fail", "Makes every operation of this kind return an error.", oneWord(fileop.ErrorNames()...)},
		property{"unsynced", "The effect of a crash on unsynced writes. Random if not set.", oneWord(fateWords...)},
		property{"order", "Lets syncs of different files complete out of order.", oneWord("any")},
		property{"crash",
			"Crashes a node at one of the first N starts or ends of a sync after each boot. It restarts after 10ms.",
			whole(1, mostMoments)},
		property{"end",
			"When the window ends, rolls the disks back to its start and restarts the nodes. This is outside Raft's " +
				"fault model.", oneWord("as-begun")},
		property{"stall", "Makes the syncs of a server's files that match a pattern wait until the entry ends.",
			&jsonschema.Schema{Type: "string"}},
		property{"rot",
			"Flips a bit in a log or snapshot file, or in a server's file that matches a pattern. The node reads it at " +
				"its next boot. Cannot be undone or combined with other keys.",
			anyOf(oneWord(rotWords...), matching(filesPattern))})
	disk.DependentSchemas = map[string]*jsonschema.Schema{"rot": {MaxProperties: new(1)}}
	return anyOf(oneWord("full"), disk)
}

func joinSchema() *jsonschema.Schema {
	joining := object("",
		property{"nodes", "The nodes to add.", joinersSchema()},
		property{"as", "Their role. To promote a learner, join it again as a voter.",
			with(oneWord(joinAsWord...), "voter")},
		property{"catch_up", "A voter starts as a learner, and is promoted once it has caught up. " +
			"With false, it counts towards the quorum at once.", with(yes(), true)},
		property{"start", "With false, new nodes stay down until a restart names them.", with(yes(), true)},
		property{"instead_of", "Nodes to remove in the same configuration change that promotes the new ones.",
			ref("selector")})
	joining.Required = []string{"nodes"}
	joining.DependentSchemas = map[string]*jsonschema.Schema{
		"instead_of": {Properties: map[string]*jsonschema.Schema{"as": oneWord("voter")}},
		"catch_up":   {Properties: map[string]*jsonschema.Schema{"as": oneWord("voter")}},
	}
	return anyOf(append(joinersSchema().AnyOf, joining)...)
}

func burstSchema() *jsonschema.Schema {
	burst := object("",
		property{"requests", "The total number of requests.", whole(1, mostRequests)},
		property{"within", "The time over which the requests are spread.", aTime()})
	burst.Required = []string{"requests"}
	return anyOf(whole(1, mostRequests), burst)
}

func actionSchema() *jsonschema.Schema {
	atLeastOne := whole(1, 1)
	atLeastOne.Maximum = nil
	milestone := someOf(comparisonsSchema(atLeastOne, matching(milestoneFormat))...)

	s := object("A timeline entry: a trigger and an action.",
		property{"at", "Starts at this time. For a range, the seed picks the moment.", times()},
		property{"during", "Starts at the beginning of this window, and is undone at its end.", aWindow()},
		property{"when", "Starts as soon as these counts are reached.", milestone},
		property{"after", "Starts when the await of this name completes.", matching(namePattern)},
		property{"delay", "With after: how much later the entry starts. For a range, the seed picks the time.", times()},
		property{"for", "With at, when or after: the time after which the action is undone, or a range of times.", times()},
		property{"until", "With for or during: undoes the action early if the await of this name completes meanwhile.",
			matching(namePattern)},
	)
	var final []string
	for _, v := range verbs {
		add(s, property{v.Key, v.about, v.schema()})
		if !v.Has(Undoable) {
			final = append(final, v.Key)
		}
	}
	showAfter(s, "apply", "disk")
	showAfter(s, "transfer", "snapshot")
	add(s,
		property{"on", "The nodes that " + phrase.And(VerbsWith(TakesOn)) + " affect.", with(aSelector(), "all")},
		property{"activity", "A label for entries that belong together, which shrink and replay report.",
			matching(namePattern)},
		property{"once_at", "Asks this node once for a join, remove or transfer, instead of retrying at the leader.",
			ref("selector")},
	)
	s.AllOf = []*jsonschema.Schema{{OneOf: having(triggerKeys...)}, {OneOf: having(verbKeys...)}}
	s.DependentSchemas = map[string]*jsonschema.Schema{
		"during":  {Not: needing(final...)},
		"for":     {Not: needing(final...), AnyOf: having("at", "when", "after")},
		"delay":   needing("after"),
		"until":   needing("during", "for"),
		"hold":    needing("during", "for"),
		"on":      needing(VerbsWith(TakesOn)...),
		"once_at": needing(VerbsWith(TakesOnceAt)...),
	}
	return s
}

func configureSchema() *jsonschema.Schema {
	s := object("")
	for _, key := range NodeOptions() {
		option := clusterSchema().Properties[key]
		if key == "reads" {
			option = oneWord(ReadsLog.String(), ReadsIndex.String())
		}
		option.Default = nil
		add(s, property{key, "As under cluster.", option})
	}
	s.MinProperties = new(1)
	return s
}

func stopSchema() *jsonschema.Schema {
	s := object("",
		property{"nodes", "The servers to stop.", ref("selector")},
		property{"grace", "Kills them after this time, if the server file's grace period is longer.", aTime()})
	s.Required = []string{"nodes"}
	return anyOf(ref("selector"), s)
}

func awaitSchema() *jsonschema.Schema {
	s := object("",
		property{"name", "The name for after, until and node(NAME).", matching(namePattern)},
		property{"event", "The event to wait for. Without one, a node is named immediately.", oneWord(eventNames...)},
		property{"match", "A regular expression for a log line or an assertion's message, or a pattern of files.",
			&jsonschema.Schema{Types: []string{"string", "number", "boolean"}}},
		property{"count", "How often the event has to happen at one node.", with(whole(1, mostOccurrences), 1)},
		property{"before", "With the event deadline: how long before the timer expires.", aTime()},
		property{"nodes", "The nodes to observe.", with(ref("selector"), "all")},
		property{"within", "The longest wait. The timeline then continues with a random one of the nodes.", aTime()})
	s.Required = []string{"name"}
	s.DependentRequired = map[string][]string{
		"within": {"event"}, "match": {"event"}, "count": {"event"}, "before": {"event"},
	}
	return s
}

func repeatSchema() *jsonschema.Schema {
	s := object("A group of entries that repeats.",
		property{"repeat", "The number of rounds.", whole(1, mostEntries)},
		property{"every", "The interval between rounds. Defaults to the time that the entries span. If they have an " +
			"await, a round then starts when the last await of the previous round completes.", aTime()},
		property{"timeline", "The entries, with their times in the first round.", listOf(ref("entry"), 1)},
	)
	s.Required = []string{"repeat", "timeline"}
	return s
}

// joinersSchema is one or more nodes, each by its name or by an await.
func joinersSchema() *jsonschema.Schema {
	one := anyOf(matching(nodePattern), matching(awaitedPattern))
	return anyOf(matching(nodePattern), matching(awaitedPattern), listOf(one, 1))
}
