package scenariotest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/model/script"
)

// alternatives matches <<A|B>>. An example's run with B must differ from its run with A.
var alternatives = regexp.MustCompile(`<<(.*?)\|(.*?)>>`)

// descriptive is the example of a key that describes or selects runs, and is not meant to change one.
const descriptive = "descriptive"

const timeouts = "election_timeout: 500ms..1s, heartbeat: 100ms"

// usualSections complete an example.
var usualSections = []string{
	"name: key", "duration: 5s", "cluster: {" + timeouts + "}", "clients: {count: 2, rate: 10/s}",
}

// Parts of examples.
const (
	busy    = "\nclients: {count: 20, rate: 100/s, value_size: 200B, mix: {get: 40%, put: 30%, append: 30%}}"
	outage  = "{during: 2s..3s, crash: follower}"
	restart = "{during: 200ms..300ms, crash: all}"
	cutOff  = "{during: 2s..4500ms, partition: [[leader], rest]}"
	// idle adds the same event to a run as another entry would, and does nothing.
	idle = "heal: all"
)

// keyExamples maps the path of each key to a part of a scenario.
func keyExamples() map[string]string {
	examples := map[string]string{
		"name": descriptive, "about": descriptive, "seeds": descriptive, "origin": descriptive, "needs": descriptive,
		"duration":     "duration: <<5s|4s>>",
		"start":        "<<|start: ready>>",
		"mutant":       "<<|mutant: quorum-third>>",
		"shape":        "<<|shape: {traits: replies-late}>>",
		"shape.node":   "shape: {traits: replies-late, node: <<n1|n2>>}",
		"shape.traits": "shape: {traits: <<replies-late|times-out-early>>}",
		"shape.as":     "shape: {traits: replies-late, as: <<leader|target>>}\nexpect: [{interrupt: election}]",
		"knobs":        "<<|knobs: {batch_limit: 1}>>",
		"subject":      "<<|subject: another>>",
	}
	for _, c := range script.Checks() { // most are replaced below, by a value that a run misses
		examples["expect."+c.Key] = fmt.Sprintf("expect: [{<<always: safety|%s: %s>>}]", c.Key, c.Example)
	}
	addOptions(examples)
	addLinks(examples)
	addClients(examples)
	addTriggers(examples)
	addActions(examples)
	addExpectations(examples)
	return examples
}

func addOptions(examples map[string]string) {
	for _, o := range []struct{ key, value, others, faults, clients string }{
		{"nodes", "<<3|5>>", "", "", ""},
		{"late", "<<0|1>>", "", "", ""},
		{"pre_vote", "<<false|true>>", "", cutOff, ""},
		{"check_quorum", "<<true|false>>", "", cutOff, ""},
		{"reads", "<<log|index>>", "", "", ""},
		{"lease", "<<400ms|1ms>>", "reads: lease, check_quorum: true, ", "", ""},
		{"clock_drift", "<<0%|50%>>", "reads: lease, check_quorum: true, lease: 120ms, ", "", ""},
		{"disk", "<<posix|linux>>", "", "{during: 2s..4s, disk: {crash: 3}}, " + restart, ""},
		{"disk_sync", "<<1ms|20ms>>", "", "", ""},
		{"own_timeouts", "<<false|true>>", "", "", ""},
		{"batch_delay", "<<5ms|0>>", "", "", busy},
		{"snapshot_every", "<<100000|5>>", "", outage, ""},
		{"snapshot_keep", "<<1000|0>>", "snapshot_every: 5, ", outage, ""},
		{"snapshot_chunk", "<<1MiB|16B>>", "snapshot_every: 5, ", outage, ""},
		{"snapshot_write", "<<1MiB|16B>>", "snapshot_every: 5, ", "", ""},
		{"max_retained_snapshot", "<<1MiB|1B>>", "snapshot_every: 5, ", outage, ""},
		{"max_inflight", "<<512|1>>", "", "", busy},
		{"max_inflight_bytes", "<<1MiB|1B>>", "", "", busy},
		{"max_uncommitted_bytes", "<<1MiB|1B>>", "", "", busy},
		{"max_append_bytes", "<<1MiB|1B>>", "", outage, ""},
		{"max_entries", "<<512|1>>", "", outage, ""},
		{"max_apply", "<<4096|1>>", "max_entries: 2, ", outage, busy},
		{"max_reads", "<<4096|1>>", "reads: index, ", "", busy},
		{"max_sessions", "<<100|1>>", "", "", ""},
		{"max_appended", "<<1MiB|300B>>", "", "", busy},
		{"session_ttl", "<<1h|50ms>>", "", "", ""},
		{"segment_bytes", "<<1MiB|100B>>", "", "", ""},
	} {
		setting := o.key + ": " + o.value
		examples["cluster."+o.key] = fmt.Sprintf("cluster: {%s%s, %s}\ntimeline: [%s]%s",
			o.others, setting, timeouts, o.faults, o.clients)
		if slices.Contains(script.NodeOptions(), o.key) {
			examples["timeline.configure."+o.key] = fmt.Sprintf(
				"cluster: {%s%s}\ntimeline: [{at: 100ms, configure: {%s}}, %s, %s]%s",
				o.others, timeouts, setting, restart, o.faults, o.clients)
		}
	}
	examples["cluster.election_timeout"] = "cluster: {election_timeout: 500ms..<<1s|3s>>, heartbeat: 100ms}"
	examples["cluster.heartbeat"] = "cluster: {election_timeout: 500ms..1s, heartbeat: <<100ms|200ms>>}"
}

func addLinks(examples map[string]string) {
	for _, l := range [][2]string{
		{"latency", "latency: <<5ms|9ms>>"},
		{"tail.share", "tail: {share: <<1%|90%>>, delay: 9ms}"},
		{"tail.delay", "tail: {share: 90%, delay: <<1ms|9ms>>}"},
		{"loss", "loss: <<0%|20%>>"},
		{"duplicate", "duplicate: <<0%|50%>>"},
		{"reorder", "reorder: <<0%|90%>>"},
		{"bandwidth", "bandwidth: <<1GiB/s|20KiB/s>>"},
		{"above", "loss: 20%<<|, above: 1MiB>>"},
		{"messages", "loss: 20%<<|, messages: RequestVote>>"},
	} {
		examples["network."+l[0]] = "network: {" + l[1] + "}"
		examples["network.links."+l[0]] = fmt.Sprintf(
			"network: {links: [{between: [n1, n2], %s}, {between: [n1, n3], %[1]s}]}", l[1])
		examples["timeline.network."+l[0]] = "timeline: [{at: 2s, network: {" + l[1] + "}}]"
	}
	examples["network.regions"] = "network: {regions: {a: [n1], b: [<<n2|n2, n3>>]}, " +
		"links: [{between: [a, b], latency: 20ms}]}"
	examples["network.links.between"] = "network: {links: [{between: [n1, <<n2|n3>>], latency: 20ms}]}"
	examples["network.links.from"] = "network: {links: [{from: <<n2|n3>>, to: n1, latency: 20ms}]}"
	examples["network.links.to"] = "network: {links: [{from: n1, to: <<n2|n3>>, latency: 20ms}]}"
}

func addClients(examples map[string]string) {
	for _, c := range [][2]string{
		{"count", "<<1|2>>"}, {"rate", "<<5/s|10/s>>"}, {"keys", "<<1|1000>>"}, {"value_size", "<<10B|2KiB>>"},
		{"timeout", "<<1s|2ms>>"}, {"reads_anywhere", "<<false|true>>"}, {"api", "<<none|watch>>"},
	} {
		examples["clients."+c[0]] = fmt.Sprintf("clients: {%s: %s}", c[0], c[1])
	}
	examples["clients.probe_stale"] = "clients: {probe_stale: <<false|true>>}\ntimeline: [" + cutOff + "]"
	examples["clients.mix.put"] = "clients: {mix: {<<get: 100%|get: 50%, put: 50%>>}}"
	for _, op := range []string{"get", "append", "cas", "delete"} {
		examples["clients.mix."+op] = "clients: {keys: 1, mix: {<<put: 100%|put: 50%, " + op + ": 50%>>}}"
	}
}

// metrics are the keys that expect and when share.
var metrics = strings.Fields("commits elections terms rpcs bytes log_entries candidacies transfers configurations " +
	"snapshot_parts overwrites restarts gets split_votes")

func addTriggers(examples map[string]string) {
	const await = "{at: 2s, await: {name: a, event: write}}, "
	for _, e := range [][2]string{
		{"at", "{at: <<2s|3s>>, pause: n1}"},
		{"during", "{during: 2s..<<3s|4s>>, pause: n1}"},
		{"for", "{at: 2s, for: <<1s|2s>>, pause: n1}"},
		{"on", "{at: 2s, network: {latency: 20ms}, on: <<n1|n2>>}"},
		{"once_at", "{at: 2s, remove: n3, once_at: <<leader|follower>>}"},
		{"after", await + "{<<at: 2s|after: a>>, pause: n1}"},
		{"delay", await + "{after: a, delay: <<1ms|1s>>, pause: n1}"},
		{"until", await + "{during: 1s..4s, pause: n1<<|, until: a>>}"},
		{"repeat", "{repeat: <<1|2>>, timeline: [{during: 2s..3s, pause: n1}]}"},
		{"every", "{repeat: 2, every: <<1s|2s>>, timeline: [{during: 2s..2500ms, pause: n1}]}"},
		{"await.name", "{at: 2s, await: {name: <<a|b>>, nodes: n1}}, {at: 2s, await: {name: <<b|a>>, nodes: n2}}, " +
			"{after: a, pause: node(a)}"},
	} {
		examples["timeline."+e[0]] = "timeline: [" + e[1] + "]"
	}
	examples["timeline.activity"] = descriptive
	for _, a := range [][2]string{
		{"event", "event: <<write|write-ack>>"},
		{"match", "event: log, match: <<never-logged|leader>>"},
		{"count", "event: write, count: <<1|3>>"},
		{"before", "event: deadline, before: <<1ms|2ms>>"},
		{"nodes", "nodes: <<n1|n2>>"},
		{"within", "event: compact, within: <<1s|2s>>"},
	} {
		examples["timeline.await."+a[0]] = "timeline: [{at: 0s, await: {name: a, " + a[1] + "}}, {after: a, pause: node(a)}]"
	}
	for _, m := range metrics {
		examples["timeline.when."+m] = "timeline: [{when: {" + m + ": <<999999999|1>>}, pause: n1}]"
		examples["expect."+m] = "expect: [{always: safety}<<|, {" + m + `: "> 999999999"}>>]`
	}
}

func addActions(examples map[string]string) {
	for _, v := range script.Verbs() {
		if !strings.HasPrefix(v.Example, "{") { // each key of a mapping needs an example of its own
			examples["timeline."+v.Key] = fmt.Sprintf("timeline: [{at: 2s, <<%s|%s: %s>>}]", idle, v.Key, v.Example)
		}
	}
	examples["timeline.restart"] = "timeline: [{at: 1s, crash: n1}, {at: 2s, <<" + idle + "|restart: n1>>}]"
	examples["timeline.heal"] = "timeline: [{at: 1s, partition: [[n1], rest]}, {at: 2s, <<restart: n1|heal: all>>}]"
	for _, a := range [][2]string{
		{"cut.from", "from: <<n1|n2>>, to: n3"}, {"cut.to", "from: n3, to: <<n1|n2>>"},
		{"cut.messages", "from: leader, to: followers<<|, messages: RequestVote>>"},
		{"hold.from", "from: <<n1|n2>>, to: n3"}, {"hold.to", "from: n3, to: <<n1|n2>>"},
		{"hold.messages", "from: leader, to: followers<<|, messages: RequestVote>>"},
		{"network.from", "latency: 20ms, from: <<n1|n2>>, to: n3"},
		{"network.to", "latency: 20ms, from: n3, to: <<n1|n2>>"},
		{"timeouts.election", "election: <<500ms..1s|40ms..80ms>>"}, {"timeouts.heartbeat", "heartbeat: <<100ms|20ms>>"},
		{"timers.late", "late: <<1ms|30ms>>"}, {"timers.early", "early: <<1ms|30ms>>"},
		{"clock.drift", "drift: <<1%|30%>>"}, {"clock.jump", "jump: <<1ms|2s>>"}, {"clock.offset", "offset: <<1ms|2s>>"},
		{"disk.sync", "sync: <<1ms|20ms>>"}, {"disk.fail", "sync: 1ms<<|, fail: sync>>"},
		{"disk.unsynced", "unsynced: <<kept|lost>>"}, {"disk.crash", "sync: 1ms<<|, crash: 9>>"},
		{"disk.end", "sync: 1ms<<|, end: as-begun>>"}, {"disk.stall", `sync: 1ms<<|, stall: "*wal*">>`},
		{"stop.nodes", "nodes: <<n1|n2>>"}, {"stop.grace", "nodes: n1<<|, grace: 1us>>"},
		{"upgrade.nodes", "nodes: <<n1|n2>>"}, {"upgrade.grace", "nodes: n1<<|, grace: 1us>>"},
	} {
		verb, _, _ := strings.Cut(a[0], ".")
		examples["timeline."+a[0]] = fmt.Sprintf("timeline: [{during: 2s..3s, %s: {%s}}]", verb, a[1])
	}
	for _, a := range [][2]string{
		{"join.nodes", "nodes: <<n4|[n4, n5]>>"}, {"join.as", "nodes: n4, as: <<voter|learner>>"},
		{"join.catch_up", "nodes: n4<<|, catch_up: false>>"}, {"join.start", "nodes: n4<<|, start: false>>"},
		{"join.instead_of", "nodes: n4<<|, instead_of: follower>>"},
		{"burst.requests", "requests: <<2|5>>"}, {"burst.within", "requests: 5<<|, within: 1s>>"},
		{"disk.rot", "<<sync: 1ms|rot: log>>"},
	} {
		verb, _, _ := strings.Cut(a[0], ".")
		examples["timeline."+a[0]] = fmt.Sprintf("timeline: [{at: 2s, %s: {%s}}]", verb, a[1])
	}
	examples["timeline.disk.order"] = "cluster: {snapshot_every: 2, " + timeouts + "}\n" +
		"timeline: [{at: 1s, disk: {sync: 1ms..40ms<<|, order: any>>}}]"
}

func addExpectations(examples map[string]string) {
	const never = `"< 1us"`
	for _, e := range [][2]string{
		{"always", "always: <<safety|election-safety>>, violates: counts, elections: 99"},
		{"by", "by: <<end|1ms>>, leader: elected"},
		{"during", "during: <<0s..1ms|0s..5s>>, leader: none"},
		{"leader", "<<always: safety|by: 1ms, leader: elected>>"},
		{"liveness.within", "liveness: {within: <<20s|1ms>>}"},
		{"members", "members: [n1, n2<<, n3|>>]"},
		{"learners", "learners: [<<|n3>>]"},
		{"lag", `<<always: safety|during: 0s..5s, lag: "< 1">>`},
		{"leaderless", "<<always: safety|leaderless: " + never + ">>"},
		{"failover", "<<always: safety|failover: " + never + ">>"},
		{"downtime", "<<always: safety|downtime: " + never + ">>"},
		{"latency", "<<always: safety|latency: " + never + ">>"},
		{"latency_p50", "<<always: safety|latency_p50: " + never + ">>"},
		{"latency_p99", "<<always: safety|latency_p99: " + never + ">>"},
		{"latency_max", "<<always: safety|latency_max: " + never + ">>"},
		{"first_leader", "<<always: safety|first_leader: " + never + ">>"},
		{"never", "<<always: safety|never: leader-elected>>"},
		{"after", "by: 1ms, leader: elected<<|, after: a>>"},
		{"on", `during: 0s..5s, lag: "< 1", on: <<n1|n2>>`},
		{"interrupt", "interrupt: <<write|election>>"},
		{"backlog", "interrupt: write, backlog: <<1|5>>"},
		{"step", "interrupt: write, step: <<start|end>>, fault: isolate-leader"},
		{"fault", "interrupt: write, step: end, fault: <<isolate-leader|isolate-target>>"},
		{"then", "interrupt: write, step: end, fault: isolate-leader, then: <<removal|transfer>>"},
		{"without", "audit: all<<|, without: crash>>"},
		{"snapshot_writes", "audit: all<<|, snapshot_writes: 31>>"},
		{"snapshot_value_size", "rule: snapshot-recovery, snapshot_writes: 20<<|, snapshot_value_size: 2KiB>>"},
		{"snapshot_idle", "rule: snapshot-recovery, snapshot_writes: 20<<|, snapshot_idle: 7s>>"},
		{"snapshot_requested", "rule: snapshot-recovery, snapshot_writes: 20<<|, snapshot_requested: true>>"},
		{"subject", `elections: "> 99"<<|, subject: another>>`},
		{"seeds", `elections: "> 99"<<|, seeds: 50%>>`},
		{"of", "leader: elected, within: {terms: 1}, of: <<restart|heal>>"},
		{"within.terms", "<<always: safety|leader: elected, within: {terms: 1}, of: restart>>"},
	} {
		examples["expect."+e[0]] = "expect: [{" + e[1] + "}]"
	}
	// The restart never happens, so that nothing can be counted from it.
	const uncounted = "\ntimeline: [{at: 2s, restart: random(1)}, {at: 2s, heal: all}]"
	examples["expect.abandoned"] += "\ntimeline: [{at: 2s, crash: all}]\nclients: {count: 1, timeout: 100ms}"
	examples["expect.after"] += "\ntimeline: [{at: 4s, await: {name: a}}]"
	for _, op := range []string{"get", "put", "append", "cas", "delete"} {
		examples["expect.latency."+op] = fmt.Sprintf("expect: [{<<always: safety|latency: {%s: %s}>>}]\n", op, never) +
			"clients: {count: 2, mix: {get: 20%, put: 20%, append: 20%, cas: 20%, delete: 20%}}"
	}
	examples["expect.of"] += uncounted
	examples["expect.within.terms"] += uncounted
	for _, p := range []string{"p50", "p90", "p95", "p99", "p99.9", "max"} {
		examples["expect.latency."+p] = "expect: [{latency: {" + p + `: <<"< 1h"|` + never + ">>}}]"
	}
}
