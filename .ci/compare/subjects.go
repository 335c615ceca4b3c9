package main

import (
	"cmp"
	"context"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/mutation/clause"
)

// A subject is a Raft and its tests. Paths are relative to the workspace, in which tree is the repository.
type subject struct {
	// program is the command, if it is not raftsim.
	program string
	// flag selects the Raft, unless the command has it built in.
	flag string
	// habits selects the variant of the program habits.
	habits string
	// tests are further arguments, separated by spaces.
	tests string
}

func (s subject) String() string {
	return cmp.Or(s.flag, s.habits, s.program, "built-in") + " " + s.tests
}

func (w *workspace) runner(under subject) runner {
	return func(ctx context.Context, s side, from, to uint64) ([]record, error) {
		cmd := exec.CommandContext(ctx, w.program(s, cmp.Or(under.program, "raftsim")), "run")
		cmd.Dir, cmd.Args = w.dir, append(cmd.Args, strings.Fields(under.tests)...)
		if under.flag != "" {
			cmd.Args = append(cmd.Args, under.flag)
		}
		cmd.Env = append(cmd.Environ(), "HABITS="+under.habits)
		return runSeeds(cmd, from+1, to)
	}
}

const (
	testRaft = "--server=server.yaml"
	members  = "--server=members.yaml"
	// codedLab does not always save its vote. The workspace has a repaired copy.
	codedLab = "tree/internal/hosts/lab/testdata/coded"

	defaultRun = "--effort normal --keep-going"
	basic      = "cases rules fuzz fuzz-walks fuzz-timeouts"
	membership = "rules/members-in-logs rules/members-in-snapshots rules/one-change rules/only-voters rules/transfers " +
		"rules/leases"
)

// habitsDir is a correct stepped core. Both builds get this tree's copy.
const habitsDir = "./internal/selftest/habits"

func core(habits string) subject { return subject{program: "habits", habits: habits, tests: basic} }

// habitCommands returns the commands that build that core for both sides.
func (w *workspace) habitCommands() [][]string {
	commands := [][]string{
		{"rm", "-rf", filepath.Join(w.sources[released], habitsDir)},
		{"cp", "-r", "--parents", habitsDir, w.sources[released]},
	}
	for s := range sides {
		commands = append(commands, []string{"go", "-C", w.sources[s], "build", "-o", w.program(s, "habits"), habitsDir})
	}
	return commands
}

var correctSubjects = []subject{
	{tests: defaultRun},
	{program: "raftsim-small", tests: basic},
	core("pipeline,bare-heartbeats,commit-notice,parallel-write,paged-apply,pre-vote,check-quorum"),
	core("conflict-term,small-appends,chunked-snapshots,vote-retry,votes-for-leader,single-inputs"),
	core("step-back,whole-tail,ready-batches,volatile-commit,blocking-writes"),
	core("without-no-op,installs-prefix"),
	core("lazy-no-op,pipeline"),
	core("drops-conflict,hides-leader,durable-commit,fixed-options,concedes,next-after-commit"),
	core("pipeline,step-back,chunked-snapshots,pre-vote"),
	core("conflict-term,bare-heartbeats,ready-batches,check-quorum,blocking-writes"),
	{flag: testRaft, tests: defaultRun},
	{flag: testRaft + " -quirk=dial-per-call,only-followers-vote,serial-clients,short-deadlines,ask-once", tests: basic},
	{flag: testRaft + " -quirk=prevote,noop,checkquorum,sticky-leader,fast-backtracking,one-in-flight", tests: basic},
	{flag: "--lab=repaired", tests: "rules"},
	{flag: members, tests: membership},
	{flag: "--server=raftd", tests: basic + " " + membership},
}

const (
	plainBug   = testRaft + " -bug="
	storageBug = testRaft + " -storage="
	memberBug  = members + " -bug="
)

// furtherBugs lists bugs of the test Raft that are not in the table of clauses, with a rule that catches them.
var furtherBugs = []struct{ flag, rule, names string }{
	{plainBug, "answer-after-commit", "timeout-succeeds"},
	{plainBug, "durable-entries", "saved-after-reply"},
	{plainBug, "durable-votes", "winner-clears-vote"},
	{plainBug, "failover", "deposed-without-timer"},
	{plainBug, "fresh-reads", "local-read old-reply-confirms-read"},
	{plainBug, "heartbeats", "rejection-keeps-timer leader-times-out"},
	{plainBug, "higher-term", "deposed-keeps-role append-built-later"},
	{plainBug, "late-appends", "heartbeat-truncates"},
	{plainBug, "late-replies", "heartbeat-moves-match replies-add-up rejections-add-up"},
	{plainBug, "late-votes", "follower-counts-votes"},
	{plainBug, "majority-elects", "vote-counted-twice"},
	{plainBug, "one-vote-per-term", "step-down-clears-vote vote-never-cleared step-back-clears-vote"},
	{plainBug, "one-vote-per-term", "deposed-leader-replicates"},
	{plainBug, "power-failure", "no-file-sync no-dir-sync"},
	{plainBug, "previous-entry", "compaction-drops-suffix"},
	{plainBug, "up-to-date-logs", "only-terms-compared last-term-compacted"},
	{storageBug, "crash-recovery", "term-in-place torn-record-fatal torn-record-kept journal-first"},
	{memberBug, "fresh-reads", "lease-before-own-commit"},
	{memberBug, "leases", "transfer-keeps-lease lease-after-failed-transfer lease-from-reply boot-forgets-lease"},
	{memberBug, "members-in-logs", "members-not-rolled-back boot-ignores-log-members members-in-batch-missed"},
	{memberBug, "members-in-logs", "joiner-never-campaigns stale-progress"},
	{memberBug, "members-in-snapshots", "snapshot-omits-members snapshot-members-too-new install-ignores-members"},
	{memberBug, "members-in-snapshots", "boot-ignores-snapshot-members snapshot-promotes-learners"},
	{memberBug, "one-change", "two-changes change-before-own-commit"},
	{memberBug, "only-voters", "learner-raises-majority transfer-to-learner removed-leader-stays"},
	{memberBug, "only-voters", "removed-leader-counts leaving-node-abstains quorum-size-fixed"},
	{memberBug, "only-voters", "learner-refuses-votes learner-commits learner-votes learner-campaigns"},
	{memberBug, "only-voters", "learner-confirms-lease"},
	{memberBug, "transfers", "transfer-never-ends transfer-outlives-term transfer-before-catch-up"},
	{memberBug, "transfers", "transfer-skips-log-check successor-refused stale-timeout-now"},
}

func brokenSubjects() []subject {
	all := []subject{
		{flag: "--lab=tree/examples/lab", tests: "rules/durable-votes"},
		{flag: "--lab=" + codedLab, tests: "rules/durable-votes"},
	}
	for _, b := range clause.Breaches() {
		if s := (subject{flag: plainBug + b.Bug, tests: "rules/" + b.Rule}); b.Bug != "" && !slices.Contains(all, s) {
			all = append(all, s)
		}
	}
	for _, row := range furtherBugs {
		for name := range strings.FieldsSeq(row.names) {
			all = append(all, subject{flag: row.flag + name, tests: "rules/" + row.rule})
		}
	}
	return all
}
