package script

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/google/jsonschema-go/jsonschema"

	"raftsim/checker"
	"raftsim/internal/model/rule"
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
	filesPattern     = `[*?\[/.]`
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
	s := object("A raftsim scenario: a cluster, a timeline of faults, and expectations. Times are virtual.",
		property{"name", "The scenario's name: lowercase letters, digits and single hyphens.",
			&jsonschema.Schema{Type: "string", Pattern: namePattern, MaxLength: &longName}},
		property{"about", "A one-line description.", &jsonschema.Schema{Type: "string"}},
		property{"duration", "How long the run lasts, in virtual time, up to 24h. Clients stop at its end.", aTime()},
		property{"seeds", "The seeds to run by default: 1..200, or 3,9, or 7.",
			with(&jsonschema.Schema{AnyOf: []*jsonschema.Schema{
				{Type: "integer", Minimum: new(float64)},
				matching(`^ *` + seedPattern + `( *, *` + seedPattern + `)* *$`),
			}}, "1..200")},
		property{"mutant",
			"Runs the built-in core with this deliberate bug: a mutant's name or file. Requires Go and raftsim's source.",
			matching(mutantPattern)},
		property{"subject", "Restricts the scenario to one Raft implementation, such as etcd v3.7.0.",
			matching(subjectPattern)},
		property{"needs", "Optional features that the scenario requires. It is skipped for a Raft that lacks one.",
			oneOrMore(features)},
		property{"cluster", "The initial nodes (n1, n2, ...) and their Raft configuration.", clusterSchema()},
		property{"network", "The latency and reliability of the links.", topologySchema()},
		property{"clients", "The client workload. Without this key there are no clients.", clientsSchema()},
		property{"timeline", "The faults and other actions, each with a trigger.", listOf(ref("entry"), 0)},
		property{"expect", "The checks that a run must pass.", &jsonschema.Schema{
			AnyOf: []*jsonschema.Schema{
				listOf(&jsonschema.Schema{AnyOf: []*jsonschema.Schema{ref("expectation"), oneWord("audit")}}, 1),
				ref("expectation"), oneWord("audit"),
			},
		}},
		property{"origin",
			"The generator that wrote the file. With it, expectations that the subject cannot show are skipped.",
			matching(originPattern)},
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
		property{"late", "How many of them, counted from the last, are configured but stay down until a restart " +
			"names them.", with(whole(0, mostNodes-1), 0)},
		property{"election_timeout", "The range of the randomized election timeout. It must exceed heartbeat.",
			with(times(), "150ms..300ms")},
		property{"heartbeat", "How often a leader sends heartbeats.", with(aTime(), "50ms")},
		property{"batch_delay", "How long a leader holds new entries while two AppendEntries are in flight to a " +
			"follower, at most half the heartbeat. 0 turns batching off. Built-in core only.",
			with(anyOf(aTime(), &jsonschema.Schema{Enum: []any{0}}), "5ms")},
		property{"disk", "What a power failure may do to a program's files: what ext4, XFS or btrfs can do, or all " +
			"that POSIX allows. The built-in Raft and stepped cores always get posix.",
			with(oneWord(diskWords...), "linux")},
		property{"pre_vote", "Enables PreVote: a node checks that it could win before it starts an election.",
			with(yes(), false)},
		property{"check_quorum",
			"Enables CheckQuorum: a leader steps down when it loses contact with a majority, and followers of a live " +
				"leader ignore candidates.", with(yes(), false)},
		property{"reads", "How reads are served: through the log, at a confirmed commit index (ReadIndex), or by a leader that holds a lease.",
			with(oneWord(readsWords...), "log")},
		property{"lease", "The lease duration, for reads: lease. Defaults to the minimum election timeout.", aTime()},
		property{"clock_drift", "The maximum clock drift that leases allow for.", with(percents(), normalDrift.String())},
		property{"snapshot_every", "The number of applied entries between snapshots. By default, nodes take none.",
			whole(1, mostEvery)},
		property{"snapshot_keep", "The number of log entries kept behind a snapshot.", with(whole(0, mostEvery), 0)},
		property{"snapshot_chunk", "The chunk size of a snapshot transfer, up to 1MiB.",
			with(matching(sizePattern), "256KiB")},
		property{"max_inflight", "The maximum number of messages in flight to one follower.",
			with(whole(1, mostInflight), 512)},
		property{"max_inflight_bytes", "The maximum bytes in flight to one follower, up to 1MiB. 8 MiB if not set.",
			matching(sizePattern)},
		property{"max_uncommitted_bytes",
			"The uncommitted bytes at which a leader rejects requests, up to 1MiB. 64 MiB if not set.", matching(sizePattern)},
		property{"session_ttl", "The idle time after which a client session expires. By default, it never does.", aTime()},
		property{"segment_bytes", "The approximate size of a log segment, up to 1MiB.", with(matching(sizePattern), "1MiB")},
		property{"max_append_bytes", "The maximum size of the entries in one message. A single entry may exceed it.",
			with(matching(sizePattern), "1MiB")},
		property{"max_entries", "The maximum number of entries per message, disk write or apply batch.",
			with(whole(1, mostInflight), 512)},
		property{"max_apply", "The approximate number of entries a node applies before it handles other events.",
			with(whole(1, mostInflight), 4096)},
		property{"max_reads", "The maximum number of pending reads. Beyond it, the leader tells clients to retry.",
			with(whole(1, mostInflight), 4096)},
		property{"max_sessions",
			"The maximum number of client sessions; the least recently used expire first. Unlimited if not set.",
			whole(1, mostInflight)},
		property{"snapshot_write", "How many bytes of a snapshot are written between two syncs. 4 MiB if not set.", matching(sizePattern)},
		property{"max_appended", "The maximum size of a value after an append. Almost 8 MiB if not set.",
			matching(sizePattern)},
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
	// determinism: every default is removed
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
		property{"latency", "The one-way latency of a message.", with(times(), "1ms..10ms")},
		property{"tail", "A long tail of latency. Later messages on the link wait behind a delayed one.", tail},
		property{"loss", "The share of messages that are dropped.", with(percents(), "0%")},
		property{"duplicate", "The share of messages that are delivered twice.", with(percents(), "0%")},
		property{"reorder", "The share of messages that are delivered out of order.", with(percents(), "0%")},
		property{"bandwidth", "The throughput of each link; excess messages queue. Unlimited if not set.",
			matching(bandwidthPattern)},
		property{"above", "Limits loss, duplicate and reorder to messages above this size.", matching(sizePattern)},
		property{"messages", "Limits loss, duplicate and reorder to these RPCs.", oneOrMore(MessageNames())},
	)
}

func clientsSchema() *jsonschema.Schema {
	return object("",
		property{"count", "The number of clients.", with(whole(0, mostClients), 1)},
		property{"rate", "The maximum request rate of each client. With 0/s, clients only send bursts.",
			with(matching(ratePattern), "10/s")},
		property{"keys", "How many keys the clients share.", with(whole(1, mostKeys), 8)},
		property{"mix", "The share of each operation. The shares must add up to 100%.", with(object("",
			property{"get", "Share of reads.", percents()},
			property{"put", "Share of writes.", percents()},
			property{"append", "Share of appends to a value.", percents()},
			property{"cas", "Share of compare-and-swap.", percents()},
			property{"delete", "Share of deletions.", percents()},
		), map[string]string{"get": "50%", "put": "50%"})},
		property{"value_size", "The size of written values, up to 1MiB. As short as possible if not set.", matching(sizePattern)},
		property{"timeout", "How long a client waits for an answer before it tries again.", with(aTime(), "500ms")},
		property{"reads_anywhere", "Sends each read to a random node instead of the last one that answered.",
			with(yes(), false)},
		property{"probe_stale",
			"Adds clients that read freshly written keys at paused, isolated, deposed and restarted nodes.",
			with(yes(), false)},
		property{"api", "Activities of a server's own workload, such as etcd's watches and leases, or none.", apiSchema()},
	)
}

func apiSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{
		matching(activityPattern), {Type: "array", Items: matching(activityPattern), UniqueItems: true},
	}}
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
		matching(`^leader\(` + groupPattern + `\)$`),
		matching(`^random\([1-9][0-9]?\)$`),
		matching(`^(region|node)\([a-z0-9-]+\)$`),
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
		property{"election", "The range of the randomized election timeout.", times()},
		property{"heartbeat", "How often a leader sends heartbeats.", aTime()})
	timeouts.MinProperties = &least
	cut := object("",
		property{"from", "The senders.", withClients()},
		property{"to", "The receivers.", withClients()},
		property{"messages", "Only these messages between nodes are dropped.", oneOrMore(MessageNames())})
	cut.Required = endKeys
	hold := object("",
		property{"from", "The senders.", ref("selector")},
		property{"to", "The receivers.", ref("selector")},
		property{"messages", "Only these messages are held.", oneOrMore(MessageNames())})
	hold.Required = endKeys
	timers := object("",
		property{"late", "How late timers fire.", times()},
		property{"early", "How early timers fire.", times()})
	timers.MinProperties = &least
	clock := object("",
		property{"drift", "How much faster than true time the clocks run; negative is slower.", matching(`^-?` + strings.TrimPrefix(percentPattern, "^"))},
		property{"jump", "Steps the clocks forward, or back if negative.", matching(`^-?` + timePattern + `$`)},
		property{"offset", "Sets the clocks ahead of true time, or behind if negative. Excludes jump.",
			matching(`^-?` + timePattern + `$`)})
	clock.MinProperties = &least
	clock.Not = &jsonschema.Schema{Required: []string{"jump", "offset"}}
	disk := object("",
		property{"sync", "How long a sync takes. With the value lies, syncs succeed without persisting anything.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{times(), oneWord("lies")}}},
		property{"fail", "Makes every sync return an error.", oneWord("sync")},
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
	disk.MinProperties = &least
	disk.DependentSchemas = map[string]*jsonschema.Schema{"rot": {MaxProperties: &least}}
	joining := object("",
		property{"nodes", "The nodes to add.", namesSchema()},
		property{"as", "Their role. A voter starts as a learner and is promoted once it has caught up.",
			with(oneWord(joinAsWord...), "voter")},
		property{"instead_of", "Nodes to remove in the same configuration change that promotes the new ones.",
			ref("selector")})
	joining.Required = []string{"nodes"}
	joining.DependentSchemas = map[string]*jsonschema.Schema{"instead_of": {Properties: map[string]*jsonschema.Schema{"as": oneWord("voter")}}}
	burst := object("",
		property{"requests", "The total number of requests.", whole(1, mostRequests)},
		property{"within", "The time over which the requests are spread.", aTime()})
	burst.Required = []string{"requests"}
	atLeastOne := whole(1, 1)
	atLeastOne.Maximum = nil
	milestone := object("", comparisonsSchema(atLeastOne, matching(milestoneFormat))...)
	milestone.MinProperties = &least

	s := object("A timeline entry: a trigger and an action.",
		property{"at", "Starts at this time. For a range, the seed picks the moment.", times()},
		property{"during", "Starts at the beginning of this window, and is undone at its end.", aWindow()},
		property{"when", "Starts as soon as these counts are reached.", milestone},
		property{"after", "Starts when the await of this name completes.", matching(namePattern)},
		property{"delay", "With after: how much later the entry starts.", aTime()},
		property{"for", "With at, when or after: the time after which the action is undone.", aTime()},
		property{"until", "With for or during: undoes the action early if the await of this name completes meanwhile.",
			matching(namePattern)},
		property{"crash", "Stops nodes; unsynced writes may be lost or torn. With during they restart at its end.", ref("selector")},
		property{"restart", "Restarts crashed nodes from their disks.", ref("selector")},
		property{"pause", "Freezes nodes: their messages and timers wait.", ref("selector")},
		property{"wipe", "Crashes nodes and erases their disks. They restart as non-members and must join again.",
			ref("selector")},
		property{"partition",
			"Splits the nodes into groups that cannot reach each other. Unlisted nodes form one more group.",
			listOf(ref("selector"), 2)},
		property{"cut", "Drops the messages from some nodes to others, one way.", cut},
		property{"hold",
			"Holds back the messages from some nodes to others, and delivers them in order when the entry ends.", hold},
		property{"heal", "Ends every partition and cut.", oneWord("all")},
		property{"network", "Changes the links of nodes.", network},
		property{"timeouts", "Changes the timeouts of nodes.", timeouts},
		property{"timeout", "Fires the election timers of these nodes simultaneously.", ref("selector")},
		property{"timers", "Makes the timers of nodes fire late or early.", timers},
		property{"clock", "Makes the clocks of nodes jump or drift.", clock},
		property{"disk", "Makes the disks of nodes full, slow or faulty.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{oneWord("full"), disk}}},
		property{"apply", "Slows down the state machines of nodes: the time to apply each entry.", times()},
		property{"join", "Starts nodes if they are new, and adds them to the cluster.",
			&jsonschema.Schema{AnyOf: append(namesSchema().AnyOf, joining)}},
		property{"remove", "Removes nodes from the cluster. Their processes keep running.", ref("selector")},
		property{"snapshot", "Makes nodes take a snapshot and compact their logs.", ref("selector")},
		property{"transfer", "Transfers leadership to this node.", ref("selector")},
		property{"burst", "Sends this many additional client requests.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{whole(1, mostRequests), burst}}},
		property{"await", "Waits for an event, and names its moment and its node for other entries.", awaitSchema()},
		property{"run", "Runs one of the server file's actions on nodes.", matching(actionNamePattern)},
		property{"stop", "Shuts servers down gracefully. With during they restart at its end.", stopSchema()},
		property{"upgrade", "Stops servers and starts them with the server file's upgrade command.", stopSchema()},
		property{"configure", "Changes options of cluster for some nodes, from their next boot. At 0s, it sets the " +
			"options with which they start.", configureSchema()},
		property{"on", "The nodes that network, timeouts, timers, clock, disk, apply, run and configure affect.",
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
		"for":    {Not: needing(final...), AnyOf: having("at", "when", "after")},
		"delay":  needing("after"),
		"until":  needing("during", "for"),
		"hold":   needing("during", "for"),
		"on":     needing(onVerbs...),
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
		property{"nodes", "The nodes to observe.", with(ref("selector"), "all")},
		property{"within", "The longest wait. The timeline then continues with a random one of the nodes.", aTime()})
	s.Required = []string{"name"}
	s.DependentRequired = map[string][]string{"within": {"event"}, "match": {"event"}, "count": {"event"}}
	return s
}

// namesSchema is one node, or several, by name.
func namesSchema() *jsonschema.Schema {
	return &jsonschema.Schema{AnyOf: []*jsonschema.Schema{matching(nodePattern), listOf(matching(nodePattern), 1)}}
}

func repeatSchema() *jsonschema.Schema {
	s := object("A group of entries that repeats at a fixed interval.",
		property{"repeat", "The number of rounds.", whole(1, mostEntries)},
		property{"every", "The interval between rounds. Defaults to the time that the entries span.", aTime()},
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
	"Terms started.",
	"Messages between nodes.",
	"Bytes sent between nodes.",
	"The greatest length of any node's log so far, excluding compacted entries.",
	"Elections started.",
	"Leadership transfers started.",
	"Configuration changes proposed.",
	"Snapshot chunks received.",
	"Log truncations while a write was in flight.",
	"Restarts after a crash.",
	"Read requests received, including retries.",
	"Terms that had several candidates and ended without a leader.",
}

func expectationSchema() *jsonschema.Schema {
	within := object("", property{"terms", "The maximum increase of the term.", whole(1, 1<<31-1)})
	within.Required = []string{"terms"}
	properties := checker.Properties()
	always := oneOrMore(properties)
	always.AnyOf[1] = oneWord(append([]string{"safety"}, properties...)...)
	soon := object("", property{"within", "The time limit for recovery.", aTime()})
	soon.Required = []string{"within"}
	members := listOf(matching(nodePattern), 1)
	members.UniqueItems = true
	by := &jsonschema.Schema{AnyOf: []*jsonschema.Schema{aTime(), oneWord("end")}}

	percentiles := object("")
	for _, key := range percentileKeys {
		add(percentiles, property{key, "The bound on this percentile.", matching(timeLimitFormat)})
	}
	s := object("One expectation.",
		property{"by",
			"The moment at which leader, members, replicas or lag is checked. end is after the cluster has settled.",
			with(by, "end")},
		property{"during", "The window for counts, measurements, lag, leader: none or a named leader.", aWindow()},
		property{"always", "Invariants to check after every event. safety selects all of them.", always},
		property{"history", "Checks that the client history is linearizable.", oneWord("linearizable")},
		property{"leader", "elected: a majority follows a leader. A node: a majority follows that node. " +
			"none: there is no leader at any time in the window.",
			anyOf(oneWord("elected", "none"), matching(nodePattern))},
		property{"liveness",
			"At the end, heals only a random quorum. It must elect a leader, commit its log and serve a client within a " +
				"time limit. With core, the limit follows from the timeouts, and grows while a backlog is replicating.",
			&jsonschema.Schema{AnyOf: []*jsonschema.Schema{oneWord("core"), soon}}},
		property{"members", "The exact membership of the cluster.", members},
		property{"replicas", "All running nodes with the same applied index have the same state.", oneWord("identical")},
		property{"lag", "A bound on the committed entries that each running member has yet to apply.", matching(lagFormat)},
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
		property{"violates", "Records a known failure: the run passes only if it violates this property. " +
			"With a slash and a code, the run must have that failure and may have others.",
			anyOf(oneWord(Properties()...), matching(`^(`+strings.Join(Properties(), "|")+`)/.`))},
		property{"audit", "After the other checks, isolates the nodes, cuts their power, lets them recover and reads " +
			"every key. The word audit alone means the same.", oneWord("all")},
		property{"rule", "After the other checks, provokes the situations in which this rule of Raft matters.",
			oneWord(rule.Names()...)},
		property{"without", "With audit or rule, the faults that it must not inject.", oneOrMore(ProvokingFaults())},
		property{"snapshot_writes", "With audit, the most writes with which it first makes a leader send a snapshot. " +
			"With snapshot-recovery or crash-recovery, the writes that a follower misses.",
			whole(1, mostSnapshotWrites)},
		property{"snapshot_value_size", "With snapshot-recovery, the size of those values.", matching(sizePattern)},
		property{"snapshot_idle", "With snapshot-recovery, the time that passes after those writes.", aTime()},
		property{"within", "With leader: elected, a limit on the terms that the election may take.", within},
		property{"of", "The action whose last occurrence starts the count for within.", oneWord(verbKeys...)},
		property{"subject", "Restricts the expectation to one Raft implementation, such as raftsim.",
			matching(subjectPattern)},
	)
	s.OneOf = append(having("always", "history", "leader", "liveness", "members", "replicas", "lag", "sometimes", "violates"), needing(metricNames...))
	s.OneOf = append(s.OneOf, having(measureKeys...)...)
	s.OneOf = append(s.OneOf, having("audit", "rule")...)
	s.DependentRequired = map[string][]string{"within": {"of", "leader"}, "of": {"within", "leader"}}
	s.DependentRequired["snapshot_value_size"], s.DependentRequired["snapshot_idle"] = []string{"rule"}, []string{"rule"}
	s.DependentSchemas = map[string]*jsonschema.Schema{
		"by":              {AnyOf: having(deadlineKeys...), Not: &jsonschema.Schema{Required: []string{"within"}}},
		"without":         {AnyOf: having("audit", "rule")},
		"snapshot_writes": {AnyOf: having("audit", "rule")},
		"during": {
			AnyOf: having(windowKeys...), Not: needing("by"),
			Properties: map[string]*jsonschema.Schema{"leader": {Not: oneWord("elected")}},
		},
	}
	return s
}
