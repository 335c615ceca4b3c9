package main_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// bugRun is a test that reveals the first switch in flags. test is a name or the text of a scenario. In the name of an
// interruption, "*" stands for the first step at which the fault causes a failure.
type bugRun struct {
	flags, test string
	server      serverFile
}

// serverFile is a file of this directory with further lines. If adjustable is set, the scenario chooses the snapshot
// threshold and the speed of the clocks, as some shapes require.
type serverFile struct {
	base, more string
	adjustable bool
}

var (
	plainFile      = serverFile{base: "server.yaml"}
	adjustableFile = serverFile{base: "server.yaml", adjustable: true}
	memberFile     = serverFile{base: "members.yaml"}
	compactingFile = serverFile{
		base: "server.yaml", more: `actions: {snapshot: [{method: POST, url: "http://{ip}:7000/admin/compact"}]}`,
	}
)

const (
	lightWrites = "duration: 9s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 3/s, mix: {put: 100%}}\ntimeline: "
	onlyHistory = "duration: 9s\nclients: {count: 1, rate: 10/s, keys: 4, mix: {get: 80%, put: 20%}}\n" +
		"expect: [{always: [election-safety]}, {history: linearizable}]\ntimeline: "
	// needsSnapshot restarts a follower behind the leader's snapshot.
	needsSnapshot = "duration: 6s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 12/s, mix: {put: 100%}}\n" +
		"timeline: [{during: 2s..5s, crash: follower}]"
	// noClient replaces the client of a server file.
	noClient = "client: none"

	duringWrite, crashRecovery = "interrupt/write/", "rules/crash-recovery"
)

// listedRuns has the bugs that no table of rules has, and those that need another server file.
var listedRuns = []bugRun{
	{"-bug=joint-commits-by-new -quirk=joint", "rules/one-change", memberFile},
	{"-bug=joint-elects-by-new -quirk=joint", "rules/one-change", memberFile},
	{"-bug=boot-drops-vote -snapshot-every=0", "rules/durable-votes", memberFile},
	{"-bug=batch-commits-all -snapshot-every=0", "interrupt/repair/backlog-20", memberFile},
	{"-bug=batch-acks-all -snapshot-every=0", "interrupt/catch-up/backlog-20", memberFile},
	{"-bug=idle-not-resent", "interrupt/catch-up", memberFile},
	{"-bug=read-needs-write", duringWrite + "end/crash-all", memberFile},
	{"-bug=promotion-needs-write", "interrupt/promotion", memberFile},
	{"-bug=forwarded-read-hangs", "interrupt/read", memberFile},
	{"-bug=forwarded-read-shared", "interrupt/read/leader-answers-target/overtake", memberFile},
	{"-bug=loser-ignores-clients", duringWrite + "leader-sends-entries-to-target/outage-target", memberFile},
	{"-bug=reset-ends-appends", duringWrite + "leader-sends-entries-to-target/lose", memberFile},
	{"-bug=timeout-ends-appends", "interrupt/join/leader-sends-configuration-to-target/outage-target", memberFile},
	{"-bug=compaction-stays-busy", "interrupt/compaction/target-syncs-log-json-tmp/transient-error", memberFile},
	{"-bug=proposals-stay-blocked", duringWrite + "leader-syncs-log-json-tmp/transient-error", memberFile},
	{"-bug=appends-stay-refused", duringWrite + "target-writes-log-json-tmp/transient-error", memberFile},
	{"-bug=apply-skips-backlog", "interrupt/catch-up/backlog-130", memberFile},
	{"-bug=write-needs-all", "rules/failover", memberFile},
	{"-bug=apply-panics", "cases/election", memberFile},
	{"-bug=removal-refused", lightWrites + "[{at: 3s, remove: n3}]\nexpect: {members: [n1, n2]}", memberFile},
	{"-bug=transfer-skips-first", lightWrites + "[{at: 3s, transfer: n2}, {at: 5s, transfer: n1}]\n" +
		"expect: {by: 8s, leader: n1}", memberFile},
	{"-bug=hand-over-only-at-once", lightWrites + "[{at: 2s, transfer: n1}, {at: 4200ms, transfer: n2, once_at: n1}, " +
		"{during: 3s..4300ms, crash: n2}]\nexpect: {by: 6s, leader: n2}", memberFile},
	{"-bug=joiner-stays-down", lightWrites + "[{during: 2s..4s, partition: [[n4], rest]}, {at: 3s, join: n4}, " +
		"{during: 3500ms..4s, crash: n4}]\nexpect: {members: [n1, n2, n3, n4]}", memberFile},
	{"-bug=keeps-old-address", "rules/members-in-logs", serverFile{base: namedServer}},
	{"-bug=chunk-keeps-timer -option=chunks", "rules/snapshot-recovery", plainFile},
	{"-bug=first-chunk-installed", needsSnapshot, plainFile},
	{"-bug=stale-append-resets-timer", "rules/heartbeats", plainFile},
	{"-bug=stale-snapshot-resets-timer", "rules/snapshots", plainFile},

	{"-option=commit-stops-at-old", lightWrites + "[{during: 6s..7s, crash: all}]", adjustableFile},
	{"-option=save-error-ignored", lightWrites + "[{during: 3s..4500ms, disk: {fail: sync}, on: all}, " +
		"{during: 4s..4500ms, crash: followers}, {at: 4s, crash: leader}]", adjustableFile},
	{"-option=rejection-loop", lightWrites + "[{during: 2s..6s, crash: follower}, " +
		"{during: 5900ms..6100ms, crash: leader}]", adjustableFile},
	{"-option=term-as-index", "rules/previous-entry", adjustableFile},
	{"-option=snapshot-never-sent", needsSnapshot, plainFile},
	{"-option=heartbeats-start-once", "rules/heartbeats", adjustableFile},
	{"-option=refusal-without-term", "rules/earlier-term", adjustableFile},
	{"-option=own-copy-uncounted", "rules/failover", adjustableFile},
	{"-option=compaction-removes-log", "interrupt/compaction/*/file-error", plainFile},
	{"-option=stray-chunk-confirmed,chunks", "rules/snapshot-recovery", plainFile},
	{"-option=half-keeps-leader -quirk=prevote,checkquorum", "rules/majority-commits", plainFile},
	{"-option=pin-silences", lightWrites + "[{at: 1ms, disk: {unsynced: kept}}, {during: 3s..4s, crash: all}]", plainFile},
	{"-option=apply-stops -bug=local-read", "cases/leader-failure",
		serverFile{base: "server.yaml", more: "  reads: stale"}},
	{"-option=refusal-recorded -quirk=ask-once", "rules/one-vote-per-term", plainFile},
	{"-option=commit-lags,own-entries", "rules/majority-commits", serverFile{base: "server.yaml", more: noClient}},
	{"-option=reads-end", "rules/failover", plainFile},
	{"-option=limit-keeps-newest -append-limit=1", "cases/leader-failure", plainFile},
	{"-option=wall-clock-deadline", strings.Replace(clockSetBack, "name:", "about:", 1), plainFile},
	{"-option=install-clears-vote", "rules/snapshots", compactingFile},
	{"-option=empty-log-abstains", lightWrites + "[{during: 4s..6s, partition: [[n1], [n2], [n3]]}, " +
		"{at: 5s, snapshot: all}, {during: 5500ms..6s, crash: followers}, {at: 5500ms, crash: leader}]", compactingFile},
	{"-option=compacted-append-refused -quirk=short-deadlines",
		duringWrite + "backlog-20:shape=target,compacts-early,loses-replies", adjustableFile},
	{"-option=snapshot-rewinds -quirk=short-deadlines", "rules/snapshots:shape=target,compacts-late", adjustableFile},
	{"-option=pair-needs-no-vote -quirk=short-deadlines", "cases/log-inconsistency:shape=two-nodes", adjustableFile},
	{"-option=wakeup-lost", "interrupt/write", plainFile},
	{"-option=append-race", duringWrite + "*/stall", plainFile},
	{"-option=proposal-race", duringWrite + "*/stall", plainFile},
	{"-option=election-race", "interrupt/election/*/stall", plainFile},
	{"-option=compaction-race", "interrupt/compaction/*/stall", plainFile},

	{"-storage=term-in-place", "interrupt/election/*/file-error", plainFile},
	{"-storage=remove-before-rename", crashRecovery, plainFile},
	{"-storage=stale-temporary", crashRecovery, plainFile},
	{"-storage=torn-record-fatal", crashRecovery, adjustableFile},
	{"-storage=torn-record-kept", crashRecovery, adjustableFile},
	{"-storage=truncation-in-place", crashRecovery, plainFile},
	{"-storage=journal-first", crashRecovery, plainFile},
	{"-storage=install-empties-log", "interrupt/snapshot/*/file-error", plainFile},
	{"-storage=snapshot-unsynced", crashRecovery, plainFile},
	{"-storage=pointer-one-sync,term-pointer", crashRecovery, plainFile},
	{"-storage=renames-one-sync", crashRecovery, serverFile{base: "server.yaml", more: "disk: posix"}},
	{"-storage=write-error-ignored", duringWrite + "target-writes-journal/file-error", adjustableFile},
	{"-storage=short-write-ignored", duringWrite + "target-writes-journal/short-write", adjustableFile},
	{"-storage=sync-error-ignored", duringWrite + "target-syncs-journal/file-error", adjustableFile},
	{"-storage=sync-retried", duringWrite + "target-syncs-journal/file-error", adjustableFile},
	{"-storage=no-space-retried", duringWrite + "leader-syncs-journal/no-space", adjustableFile},
	{"-storage=read-only-tolerated", duringWrite + "leader-writes-journal/read-only", adjustableFile},
	{"-storage=rename-error-ignored", "interrupt/election/target-renames-term-json.2/file-error", adjustableFile},
	{"-storage=read-error-ignored", "interrupt/restart/target-reads-journal/file-error", adjustableFile},
	{"-storage=open-error-ignored", "interrupt/restart/target-opens-term-json/file-error", adjustableFile},
}

// secondRuns give some bugs a failure with other sentences.
var secondRuns = []bugRun{
	{"-bug=reject-by-error -quirk=checkquorum", laggingQuorum, adjustableFile},
	{"-bug=append-reply-term-ignored -option=leader-ignores-votes -quirk=sticky-leader",
		lightWrites + "[{during: 3s..7s, partition: [[follower], rest]}]", adjustableFile},
	{"-bug=entries-not-saved", onlyHistory + "[{during: 4s..5s, crash: all}]", adjustableFile},
	{"-bug=no-file-sync", onlyHistory + "[{at: 1ms, disk: {unsynced: lost}}, {during: 4s..5s, crash: all}]",
		adjustableFile},
}

// unexplained gives the reason why a bug has no run.
var unexplained = map[string]string{
	"apply-drops-writes":   "the start-up check refuses the server with an error",
	"change-stays-pending": "its interruption ends as not tested, without a failure",
}

// needCompaction lists the bugs that show only with the program's own threshold for snapshots.
var needCompaction = []string{"compaction-drops-suffix", "boot-skips-entries", "chunk-offset-ignored"}

func (b bugRun) bug() string {
	return strings.FieldsFunc(b.flags, func(r rune) bool { return strings.ContainsRune("=, ", r) })[1]
}

// bugRuns returns the runs by the names of their bugs.
func bugRuns() map[string]bugRun {
	runs := map[string]bugRun{}
	add := func(bug, test string, flags ...string) {
		server := adjustableFile
		if memberRules[bug] != nil {
			server = memberFile
		} else if slices.Contains(needCompaction, bug) {
			server = plainFile
		}
		runs[bug] = bugRun{"-bug=" + bug + " " + strings.Join(flags, " "), test, server}
	}
	for bug, p := range plantedBugs() {
		add(bug, "rules/"+p.rule, p.flags...)
	}
	for _, e := range explanations {
		add(e.bug, e.path())
	}
	for _, run := range listedRuns {
		runs[run.bug()] = run
	}
	for _, run := range secondRuns {
		runs[run.bug()+"-2"] = run
	}
	return runs
}

// The test reads the source, because no flag lists all switches.
func TestEveryBugHasARun(t *testing.T) {
	declaration := regexp.MustCompile(`(\w+)\.add\(\s*"([^"]+)",\s*"(a bug|no bug)?`)
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	runs, found := bugRuns(), 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, m := range declaration.FindAllStringSubmatch(string(text), -1) {
			list, name, label := m[1], m[2], m[3]
			correct := label == "no bug" || label == "" && slices.Contains([]string{"quirks", "memberQuirks", "options"}, list)
			if _, ok := runs[name]; ok {
				found++
			} else if !correct && unexplained[name] == "" {
				t.Errorf("%s: the bug %s needs a row in listedRuns", file, name)
			}
		}
	}
	require.Len(t, runs, found+len(secondRuns), "a run has no switch")
}
