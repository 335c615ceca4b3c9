package script

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"raftsim/checker"
)

//go:generate go test -run "TestSchemaFile|TestReferenceIsCurrent" -update .

// Schema returns the JSON Schema (draft 2020-12) for scenario files. It accepts every file that [Read] accepts. It
// cannot compare values, so it also accepts reversed windows, unknown nodes and shares that do not add up.
func Schema() []byte {
	compact, err := json.Marshal(fileSchema())
	if err != nil {
		panic(fmt.Sprintf("script: the schema is not JSON: %v", err))
	}
	var b bytes.Buffer
	if err := json.Indent(&b, compact, "", "  "); err != nil {
		panic(fmt.Sprintf("script: the schema is not JSON: %v", err))
	}
	b.WriteByte('\n')
	// json.Marshal escapes these for HTML, which hides the operators from a reader.
	out := b.Bytes()
	for _, c := range []string{"<", ">", "&"} {
		out = bytes.ReplaceAll(out, fmt.Appendf(nil, `\u%04x`, c[0]), []byte(c))
	}
	return out
}

// Patterns of values that are one word.
const (
	wholePattern     = `(0|[1-9][0-9]*)`
	timePattern      = `([0-9]+(\.[0-9]+)?(ns|us|µs|μs|ms|s|m|h))+`
	percentPattern   = `^[0-9]+(\.[0-9]{1,4}0*)?%$`
	ratePattern      = `^[0-9]+(\.[0-9]{1,3}0*)?/s$`
	sizePattern      = `^[0-9]+(\.[0-9]+)?(B|KiB|MiB)$`
	bandwidthPattern = `^[0-9]+(\.[0-9]+)?(B|KiB|MiB|GiB)/s$`
	namePattern      = `^[a-z][a-z0-9]*(-[a-z0-9]+)*$`
	mutantPattern    = `^([a-z][a-z0-9]*(-[a-z0-9]+)*|.*[a-z0-9]\.mutant)$`
	subjectPattern   = `^[A-Za-z0-9][A-Za-z0-9.-]*( [^\s\x00-\x1f]([^\x00-\x1f]*[^\s\x00-\x1f])?)?$`
	nodePattern      = `^n[1-9][0-9]?$`
	seedPattern      = wholePattern + `(\.\.` + wholePattern + `)?`
	comparisonFormat = `^(<|<=|==|!=|>=|>) *` + wholePattern + ` *$`
	lagFormat        = `^(<|<=) *` + wholePattern + ` *$`
	timeLimitFormat  = `^(<|<=) *` + timePattern + ` *$`
	milestoneFormat  = `^(>=|>) *` + wholePattern + ` *$`
)

// property is a key of a mapping, in the order in which editors show them.
type property struct {
	key    string
	about  string
	schema *jsonschema.Schema
}

// object is a mapping of these keys and no others.
func object(about string, properties ...property) *jsonschema.Schema {
	s := &jsonschema.Schema{
		Type: "object", Description: about,
		Properties:           map[string]*jsonschema.Schema{},
		AdditionalProperties: &jsonschema.Schema{Not: &jsonschema.Schema{}},
	}
	add(s, properties...)
	return s
}

func add(s *jsonschema.Schema, properties ...property) {
	for _, p := range properties {
		p.schema.Description = p.about
		s.Properties[p.key] = p.schema
		s.PropertyOrder = append(s.PropertyOrder, p.key)
	}
}

func matching(pattern string) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "string", Pattern: pattern}
}

func whole(low, high int) *jsonschema.Schema {
	l, h := float64(low), float64(high)
	return &jsonschema.Schema{Type: "integer", Minimum: &l, Maximum: &h}
}

func oneWord(words ...string) *jsonschema.Schema {
	s := &jsonschema.Schema{Type: "string"}
	for _, w := range words {
		s.Enum = append(s.Enum, w)
	}
	return s
}

func listOf(item *jsonschema.Schema, least int) *jsonschema.Schema {
	return &jsonschema.Schema{Type: "array", Items: item, MinItems: &least}
}

// oneOrMore is one of the words, or a list of several.
func oneOrMore(words []string) *jsonschema.Schema {
	some := listOf(oneWord(words...), 1)
	some.UniqueItems = true
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{some, oneWord(words...)}}
}

func ref(name string) *jsonschema.Schema { return &jsonschema.Schema{Ref: "#/$defs/" + name} }

func aTime() *jsonschema.Schema    { return matching(`^` + timePattern + `$`) }
func aWindow() *jsonschema.Schema  { return matching(`^` + timePattern + `\.\.` + timePattern + `$`) }
func times() *jsonschema.Schema    { return matching(`^` + timePattern + `(\.\.` + timePattern + `)?$`) }
func percents() *jsonschema.Schema { return matching(percentPattern) }

func anyOf(forms ...*jsonschema.Schema) *jsonschema.Schema { return &jsonschema.Schema{AnyOf: forms} }

func yes() *jsonschema.Schema { return &jsonschema.Schema{Type: "boolean"} }

// with gives a default.
func with(s *jsonschema.Schema, value any) *jsonschema.Schema {
	raw, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("script: the default %v is not JSON: %v", value, err))
	}
	s.Default = raw
	return s
}

// having requires one of several keys.
func having(keys ...string) []*jsonschema.Schema {
	var all []*jsonschema.Schema
	for _, k := range keys {
		all = append(all, &jsonschema.Schema{Required: []string{k}})
	}
	return all
}

// needing says that a key goes only along with one of others.
func needing(keys ...string) *jsonschema.Schema { return &jsonschema.Schema{AnyOf: having(keys...)} }

func fileSchema() *jsonschema.Schema {
	longName := mostName
	s := object("A scenario of raftsim: a cluster, what happens to it, and what is expected of it. Times are virtual.",
		property{"name", "The scenario's name: small letters, digits and single hyphens.",
			&jsonschema.Schema{Type: "string", Pattern: namePattern, MaxLength: &longName}},
		property{"about", "What the scenario shows.", &jsonschema.Schema{Type: "string"}},
		property{"duration", "How long the run lasts, in virtual time, up to 24h. Clients stop at its end.", aTime()},
		property{"seeds", "The seeds that raftsim run plays: 1..200, or 3,9, or 7.", with(&jsonschema.Schema{AnyOf: []*jsonschema.Schema{
			{Type: "integer", Minimum: new(float64)},
			matching(`^ *` + seedPattern + `( *, *` + seedPattern + `)* *$`),
		}}, "1..200")},
		property{"mutant", "Plays with a Raft that has this deliberate fault: the name of a shipped mutant, or the path of a file. It takes Go and raftsim's sources.",
			matching(mutantPattern)},
		property{"subject", "The Raft that the file is for, and its version, such as etcd v3.7.0. Without this key it is for any.",
			matching(subjectPattern)},
		property{"needs", "Optional features that the scenario requires. It is skipped for a Raft that lacks one.",
			oneOrMore(features)},
		property{"cluster", "The nodes n1, n2, ... and how their Raft is configured.", clusterSchema()},
		property{"network", "What every link between two nodes is like.", topologySchema()},
		property{"clients", "What clients do. Without this key there are none.", clientsSchema()},
		property{"timeline", "What happens to the cluster, and when.", listOf(ref("entry"), 0)},
		property{"expect", "What has to hold.", &jsonschema.Schema{
			AnyOf: []*jsonschema.Schema{listOf(ref("expectation"), 1), ref("expectation")},
		}},
	)
	s.Schema = "https://json-schema.org/draft/2020-12/schema"
	s.Title = "raftsim scenario"
	s.Required = []string{"name", "duration"}
	s.Defs = map[string]*jsonschema.Schema{
		"entry":       {AnyOf: []*jsonschema.Schema{actionSchema(), repeatSchema()}},
		"expectation": expectationSchema(),
		"selector":    selectorSchema(),
		"one":         oneSelectorSchema(),
	}
	return s
}

func clusterSchema() *jsonschema.Schema {
	s := object("",
		property{"nodes", "How many nodes the cluster starts with.", with(whole(1, mostNodes), 3)},
		property{"election_timeout", "The range from which a node draws its election timeout; longer than heartbeat.",
			with(times(), "150ms..300ms")},
		property{"heartbeat", "How often a leader sends heartbeats.", with(aTime(), "50ms")},
		property{"batch_delay", "How long a leader holds new entries while two AppendEntries are in flight to a " +
			"follower, at most half the heartbeat. 0 turns batching off. Built-in core only.",
			with(anyOf(aTime(), &jsonschema.Schema{Enum: []any{0}}), "5ms")},
		property{"pre_vote", "Whether a node asks if it could win before it starts an election (PreVote).", with(yes(), false)},
		property{"check_quorum", "Whether a leader steps down when it does not hear from a majority, and followers that hear from a leader ignore candidates (CheckQuorum).", with(yes(), false)},
		property{"reads", "How reads are served: through the log, at a confirmed commit index (ReadIndex), or by a leader that holds a lease.",
			with(oneWord(readsWords...), "log")},
		property{"lease", "With reads: lease, for how long a node that heard from the leader votes for no other. The shortest election timeout if not set.", aTime()},
		property{"clock_drift", "With reads: lease, how far clocks may drift for leases to be safe.", with(percents(), normalDrift.String())},
		property{"snapshot_every", "After how many applied entries a node takes a snapshot. Never if not set.", whole(1, mostEvery)},
		property{"snapshot_keep", "How many entries before a snapshot stay in the log.", with(whole(0, mostEvery), 0)},
		property{"snapshot_chunk", "How much of a snapshot goes into one message; up to 1MiB.", with(matching(sizePattern), "256KiB")},
		property{"max_inflight", "How many messages may be on their way to one follower.", with(whole(1, mostInflight), 512)},
		property{"max_inflight_bytes", "How many bytes of entries or of a snapshot may be on their way to one follower; up to 1MiB. 8 MiB if not set.", matching(sizePattern)},
		property{"max_uncommitted_bytes", "How many uncommitted bytes a leader accepts before it turns clients away; up to 1MiB. 64 MiB if not set.", matching(sizePattern)},
		property{"session_ttl", "How long a client's session lasts without being used. Forever if not set.", aTime()},
		property{"segment_bytes", "The approximate size of a file of the log; up to 1MiB.", with(matching(sizePattern), "1MiB")},
		property{"max_append_bytes", "How many bytes of entries go into one message; a single entry may be larger.", with(matching(sizePattern), "1MiB")},
		property{"max_entries", "How many entries go into one message, or to the disk or the state machine, at once.", with(whole(1, mostInflight), 512)},
		property{"max_apply", "About how many entries a node applies before it looks at what else has happened.", with(whole(1, mostInflight), 4096)},
		property{"max_reads", "How many reads a leader lets wait before clients are told to ask again.", with(whole(1, mostInflight), 4096)},
		property{"max_sessions", "How many client sessions there may be before those unused for longest expire. Any number if not set.", whole(1, mostInflight)},
		property{"snapshot_write", "How many bytes of a snapshot are written between two syncs. 4 MiB if not set.", matching(sizePattern)},
		property{"max_appended", "How long append makes a value at most; it refuses what would be longer. Almost 8 MiB if not set.", matching(sizePattern)},
	)
	leased := &jsonschema.Schema{
		Required: []string{"reads"}, Properties: map[string]*jsonschema.Schema{"reads": oneWord(ReadsLease.String())},
	}
	s.DependentSchemas = map[string]*jsonschema.Schema{"lease": leased, "clock_drift": leased.CloneSchemas()}
	return s
}

// topologySchema is the network section of a file.
func topologySchema() *jsonschema.Schema {
	pair := listOf(matching(namePattern), 2)
	pair.MaxItems = pair.MinItems
	link := linkChangeSchema(
		property{"between", "Two regions or nodes. The settings apply in both directions.", pair},
		property{"from", "The sending region or node, for one direction.", matching(namePattern)},
		property{"to", "The receiving region or node.", matching(namePattern)})
	link.OneOf = having("between", "from")
	s := networkSchema()
	add(s,
		property{"regions", "Named groups of nodes, as in {us: [n1, n2], eu: [n3]}.",
			&jsonschema.Schema{Type: "object", AdditionalProperties: namesSchema()}},
		property{"links", "Settings for the links between particular regions or nodes. Later items take precedence.",
			listOf(link, 1)})
	return s
}

// linkChangeSchema is at least one link setting, with the keys that select the links.
func linkChangeSchema(ends ...property) *jsonschema.Schema {
	s := networkSchema()
	for _, p := range s.Properties {
		p.Default = nil
	}
	add(s, ends...)
	s.AnyOf = having(networkKeys...)
	s.DependentRequired = map[string][]string{"from": {"to"}, "to": {"from"}}
	return s
}

func networkSchema() *jsonschema.Schema {
	tail := object("",
		property{"share", "The share of messages that are delayed.", percents()},
		property{"delay", "The delay added to their latency.", times()})
	tail.Required = tailKeys
	return object("",
		property{"latency", "How long a message takes.", with(times(), "1ms..10ms")},
		property{"tail", "A long tail of latency. Later messages on the link wait behind a delayed one.", tail},
		property{"loss", "How many messages are lost.", with(percents(), "0%")},
		property{"duplicate", "How many messages arrive twice.", with(percents(), "0%")},
		property{"reorder", "How many messages are overtaken by later ones.", with(percents(), "0%")},
		property{"bandwidth", "How much each link carries in a second; more messages queue up. Unlimited if not set.", matching(bandwidthPattern)},
		property{"above", "Only larger messages are lost, duplicated and reordered.", matching(sizePattern)},
		property{"messages", "Only these messages are lost, duplicated and reordered.", oneOrMore(MessageNames())},
	)
}

func clientsSchema() *jsonschema.Schema {
	return object("",
		property{"count", "How many clients there are.", with(whole(0, mostClients), 1)},
		property{"rate", "How many requests each client sends. With 0/s clients only send bursts.", with(matching(ratePattern), "10/s")},
		property{"keys", "How many keys the clients share.", with(whole(1, mostKeys), 8)},
		property{"mix", "The share of each operation; together 100%.", with(object("",
			property{"get", "Share of reads.", percents()},
			property{"put", "Share of writes.", percents()},
			property{"append", "Share of appends to a value.", percents()},
			property{"cas", "Share of compare-and-swap.", percents()},
			property{"delete", "Share of deletions.", percents()},
		), map[string]string{"get": "50%", "put": "50%"})},
		property{"value_size", "The size of written values, up to 1MiB. As short as possible if not set.", matching(sizePattern)},
		property{"timeout", "How long a client waits for an answer before it tries again.", with(aTime(), "500ms")},
		property{"reads_anywhere", "Whether clients ask any node for a get, and not the one that answered them last.", with(yes(), false)},
	)
}

func selectorSchema() *jsonschema.Schema {
	return &jsonschema.Schema{
		Description: "Nodes, chosen when the entry starts.",
		AnyOf:       []*jsonschema.Schema{ref("one"), listOf(ref("one"), 1)},
	}
}

func oneSelectorSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		oneWord(selectorWords...),
		matching(`^random\([1-9][0-9]?\)$`),
		matching(`^region\([a-z0-9-]+\)$`),
		matching(nodePattern),
	}}
}

// withClients is a selector, or the word for all clients.
func withClients() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{ref("selector"), oneWord(clientsWord)}}
}

func actionSchema() *jsonschema.Schema {
	network := linkChangeSchema(
		property{"from", "The senders. With from and to, only that direction changes.", ref("selector")},
		property{"to", "The receivers.", ref("selector")})
	least := 1
	timeouts := object("",
		property{"election", "The range from which a node draws its election timeout.", times()},
		property{"heartbeat", "How often a leader sends heartbeats.", aTime()})
	timeouts.MinProperties = &least
	cut := object("",
		property{"from", "Whose messages are dropped.", withClients()},
		property{"to", "Who the messages are for.", withClients()},
		property{"messages", "Only these messages between nodes are dropped.", oneOrMore(MessageNames())})
	cut.Required = endKeys
	hold := object("",
		property{"from", "Whose messages are held.", ref("selector")},
		property{"to", "Who the messages are for.", ref("selector")},
		property{"messages", "Only these messages are held.", oneOrMore(MessageNames())})
	hold.Required = endKeys
	timers := object("",
		property{"late", "How late timers fire.", times()},
		property{"early", "How early timers fire.", times()})
	timers.MinProperties = &least
	clock := object("",
		property{"drift", "How much faster than true time the clocks run; negative is slower.", matching(`^-?` + strings.TrimPrefix(percentPattern, "^"))},
		property{"jump", "How far the clocks are set forward from what they show; negative is back.", matching(`^-?` + timePattern + `$`)},
		property{"offset", "How far ahead of true time the clocks are set; negative is behind. Not together with jump.", matching(`^-?` + timePattern + `$`)})
	clock.MinProperties = &least
	clock.Not = &jsonschema.Schema{Required: []string{"jump", "offset"}}
	disk := object("",
		property{"sync", "How long a sync takes. With lies it reports success and saves nothing.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{times(), oneWord("lies")}}},
		property{"fail", "What fails.", oneWord("sync")},
		property{"unsynced", "What a crash does to unsynced writes. Drawn at random if not set.", oneWord(fateWords...)},
		property{"order", "Syncs of different files end in any order. Otherwise in that in which they began.", oneWord("any")},
		property{"crash", "Crashes nodes when a sync begins or ends, at one of the first so many such moments since their start. They restart after 10ms, and it happens again.", whole(1, mostMoments)},
		property{"end", "At the end the disks are again as they were when this began, as if a backup had been put back. Their nodes start from that. Few clusters survive it.", oneWord("as-begun")},
		property{"rot", "Flips a bit in a file of this kind, which the node finds at its next start. Without other keys, and with at or when.", oneWord(rotWords...)})
	disk.MinProperties = &least
	disk.DependentSchemas = map[string]*jsonschema.Schema{"rot": {MaxProperties: &least}}
	joining := object("",
		property{"nodes", "Who joins.", namesSchema()},
		property{"as", "What they become: a voter is a learner first, until it has caught up.", with(oneWord(joinAsWord...), "voter")},
		property{"instead_of", "Nodes that leave in the same step in which the new ones become voters.", ref("selector")})
	joining.Required = []string{"nodes"}
	joining.DependentSchemas = map[string]*jsonschema.Schema{"instead_of": {Properties: map[string]*jsonschema.Schema{"as": oneWord("voter")}}}
	burst := object("",
		property{"requests", "How many requests.", whole(1, mostRequests)},
		property{"within", "The time over which the requests are spread.", aTime()})
	burst.Required = []string{"requests"}
	atLeastOne := whole(1, 1)
	atLeastOne.Maximum = nil
	milestone := object("", comparisonsSchema(atLeastOne, matching(milestoneFormat))...)
	milestone.MinProperties = &least

	s := object("One thing that happens: a trigger and an action.",
		property{"at", "Starts at this time. For a range, the seed picks the moment.", times()},
		property{"during", "Happens at the start of this window, and is undone at its end.", aWindow()},
		property{"when", "Happens once these counts over the whole run are reached. The key `for` says how long it lasts; without it, it is not undone.", milestone},
		property{"for", "With at or when: the time after which the action is undone.", aTime()},
		property{"crash", "Stops nodes; unsynced writes may be lost or torn. With during they restart at its end.", ref("selector")},
		property{"restart", "Starts crashed nodes again, from what is on their disks.", ref("selector")},
		property{"pause", "Freezes nodes: their messages and timers wait.", ref("selector")},
		property{"wipe", "Crashes nodes and erases their disks; they come back as strangers, which have to join again.", ref("selector")},
		property{"partition", "Splits the network into groups that cannot reach each other. Nodes in no group are one more group.", listOf(ref("selector"), 2)},
		property{"cut", "Drops the messages from some nodes to others, one way.", cut},
		property{"hold", "Delays the messages from some nodes to others until the end; then they arrive, in order.", hold},
		property{"heal", "Ends every partition and cut.", oneWord("all")},
		property{"network", "Changes the links of nodes.", network},
		property{"timeouts", "Changes the timeouts of nodes.", timeouts},
		property{"timeout", "Has the election timers of these nodes fire now, all at once.", ref("selector")},
		property{"timers", "Has the timers of nodes fire late or early.", timers},
		property{"clock", "Has the clocks of nodes jump, or run faster or slower.", clock},
		property{"disk", "Makes the disks of nodes full, slow or faulty.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{oneWord("full"), disk}}},
		property{"apply", "Slows down the state machines of nodes: the time to apply each entry.", times()},
		property{"join", "Starts nodes if they are new, and adds them to the cluster.",
			&jsonschema.Schema{AnyOf: append(namesSchema().AnyOf, joining)}},
		property{"remove", "Removes nodes from the cluster; they go on running.", ref("selector")},
		property{"snapshot", "Has nodes take a snapshot and drop the log before it.", ref("selector")},
		property{"transfer", "Has the leader hand over to this node.", ref("selector")},
		property{"burst", "Has the clients send so many extra requests in all.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{whole(1, mostRequests), burst}}},
		property{"on", "The nodes that network, timeouts, timers, clock, disk and apply affect.",
			with(ref("selector"), "all")},
	)
	final := []string{}
	for _, v := range verbKeys {
		if !slices.Contains(undoable, v) {
			final = append(final, v)
		}
	}
	s.AllOf = []*jsonschema.Schema{{OneOf: having(triggerKeys...)}, {OneOf: having(verbKeys...)}}
	s.DependentSchemas = map[string]*jsonschema.Schema{
		"during": {Not: needing(final...)},
		"for":    {Not: needing(final...), AnyOf: having("at", "when")},
		"hold":   needing("during", "for"),
		"on":     needing(onVerbs...),
	}
	return s
}

// namesSchema is one node, or several, by name.
func namesSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{matching(nodePattern), listOf(matching(nodePattern), 1)}}
}

func repeatSchema() *jsonschema.Schema {
	s := object("Entries that recur; in each round their times are later by every.",
		property{"repeat", "How many rounds there are.", whole(1, mostEntries)},
		property{"every", "The time from one round to the next. As long as the entries take if not set.", aTime()},
		property{"timeline", "The entries, with their times in the first round.", listOf(ref("entry"), 1)},
	)
	s.Required = []string{"repeat", "timeline"}
	return s
}

// comparisonsSchema is the metrics, each with what it may be compared with.
func comparisonsSchema(values ...*jsonschema.Schema) []property {
	var all []property
	for i, about := range metricMeanings {
		all = append(all, property{metricNames[i], about, &jsonschema.Schema{AnyOf: values}})
	}
	return all
}

// metricMeanings are in the order of metricNames.
var metricMeanings = []string{
	"Committed entries.",
	"Elections won: how often a node became leader.",
	"Terms begun.",
	"Messages between nodes.",
	"Bytes of these messages.",
	"The most entries that any node's log has held since the run began, not counting those that a snapshot replaced.",
	"How often a node stood for election.",
	"How often a leader told another node to take over.",
	"How often a leader changed the configuration, committed or not.",
	"Parts of snapshots that came to a node.",
	"How often a node replaced entries of its log while it was still writing.",
	"How often a node came back after a crash.",
	"Reads that nodes were asked for, repeated ones included.",
	"Terms that had several candidates and ended without a leader.",
}

func expectationSchema() *jsonschema.Schema {
	within := object("", property{"terms", "How many terms above the highest that there was.", whole(1, 1<<31-1)})
	within.Required = []string{"terms"}
	properties := checker.Properties()
	always := oneOrMore(properties)
	always.AnyOf[1] = oneWord(append([]string{"safety"}, properties...)...)
	soon := object("", property{"within", "How much virtual time it has.", aTime()})
	soon.Required = []string{"within"}
	members := listOf(matching(nodePattern), 1)
	members.UniqueItems = true
	by := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{aTime(), oneWord("end")}}

	percentiles := object("")
	for _, key := range percentileKeys {
		add(percentiles, property{key, "The bound on this percentile.", matching(timeLimitFormat)})
	}
	s := object("One thing that is expected.",
		property{"by", "When leader, members, replicas or lag are checked. The end is after the cluster has settled.", with(by, "end")},
		property{"during", "The window for counts, measurements, lag, and a leader that is none or a node.", aWindow()},
		property{"always", "Properties that hold after every event; safety is all of them.", always},
		property{"history", "The operations of the clients are linearizable.", oneWord("linearizable")},
		property{"leader", "elected: a majority follows a leader. A node: a majority follows that node. " +
			"none: there is no leader at any time in the window.",
			anyOf(oneWord("elected", "none"), matching(nodePattern))},
		property{"liveness", "At the end only a majority, drawn at random, is repaired. Within a time it elects a leader, commits everything it accepted and serves a client, whatever the other nodes do. core is a time that depends on the timeouts.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{oneWord("core"), soon}}},
		property{"members", "The members of the cluster are exactly these.", members},
		property{"replicas", "All running nodes with the same applied index have the same state.", oneWord("identical")},
		property{"lag", "How many committed entries any running member has not applied yet.", matching(lagFormat)},
		property{"leaderless", "The total time without a leader.", matching(timeLimitFormat)},
		property{"failover", "The longest single period without a leader.", matching(timeLimitFormat)},
		property{"downtime", "The longest period in which clients waited and no write was acknowledged.",
			matching(timeLimitFormat)},
		property{"latency", "The latency of every client request, or of a percentile: " + join(percentileKeys) + ".",
			anyOf(matching(timeLimitFormat), percentiles)},
	)
	add(s, comparisonsSchema(matching(comparisonFormat))...)
	add(s,
		property{"sometimes", "States that at least one of the file's seeds reaches.", oneOrMore(stateNames())},
		property{"violates", "The property that the run breaks. Such a file records a known failure.", oneWord(Properties()...)},
		property{"within", "With leader: how many terms it may take after the last action that of names.", within},
		property{"of", "The action that within counts from.", oneWord(verbKeys...)},
		property{"subject", "The Raft that it is expected of, such as raftsim; any when it is left out.", matching(subjectPattern)},
	)
	s.OneOf = append(having("always", "history", "leader", "liveness", "members", "replicas", "lag", "sometimes", "violates"), needing(metricNames...))
	s.OneOf = append(s.OneOf, having(measureKeys...)...)
	s.DependentRequired = map[string][]string{"within": {"of", "leader"}, "of": {"within", "leader"}}
	s.DependentSchemas = map[string]*jsonschema.Schema{
		"by": {AnyOf: having(deadlineKeys...), Not: &jsonschema.Schema{Required: []string{"within"}}},
		"during": {
			AnyOf: having(windowKeys...), Not: needing("by"),
			Properties: map[string]*jsonschema.Schema{"leader": {Not: oneWord("elected")}},
		},
	}
	return s
}
