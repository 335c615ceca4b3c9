package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// subject is a program and the flags that select the Raft under test.
type subject []string

var (
	etcd       = subject{"./raftsim-etcd"}
	etcdEarly  = subject{"./raftsim-etcd-early"}
	etcd36     = subject{"./raftsim-etcd36"}
	hashicorp  = subject{"./raftsim", "--node", "hashicorp.wasm"}
	etcdServer = subject{"./raftsim", "--server", "etcd"}
)

func (s subject) command(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, s[0], slices.Concat(args, s[1:])...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) } // lets raftsim clean up after its servers
	return cmd
}

// output runs a command, which may end with a violation, and returns its stdout.
func (s subject) output(ctx context.Context, args ...string) (string, error) {
	cmd := s.command(ctx, args...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 {
		return "", fmt.Errorf("%v: %w: %s", cmd, err, &stderr)
	}
	return string(out), nil
}

// bug is a row of the table. The fuzzer has no code for any one of them.
type bug struct {
	name    string
	goal    time.Duration
	subject subject
	// needs is a program that must be on PATH, or "".
	needs string
	// symptom matches the "property: detail" of failures that this bug can cause.
	symptom string
	// shared bugs of one subject are measured together, in the same campaigns, because its runs are costly.
	shared bool
	// code, if set, matches the code of those failures.
	code string
	// confirm reports whether such a failure shows the bug's mechanism or disappears with its fix. It is nil if the
	// symptom has no other possible cause.
	confirm func(ctx context.Context, f *failure) (bool, error)
}

var bugs = []bug{
	{
		name: "etcd raft v3.7.0, async writes: a term is led twice", goal: 5 * time.Second, subject: etcdEarly,
		symptom: `^election-safety: n\d+ was elected twice`, confirm: explanationShows(restartedBetweenElections),
	},
	{
		name: "etcd raft v3.7.0: stale lease read", goal: 2 * time.Second, subject: etcd,
		symptom: `^linearizability`, confirm: passesWithoutLeases,
	},
	{
		name: "etcd raft v3.6.0: stale read after a ReadIndex retry", goal: time.Minute, subject: etcd36,
		symptom: `^linearizability`, confirm: passesWithNextRelease,
	},
	{
		name: "hashicorp/raft 697: a snapshot leaves conflicting entries", goal: time.Minute, subject: hashicorp,
		symptom: `^log-matching: n\d+ holds`, confirm: explanationShows(failsAtSnapshot),
	},
	{
		name: "hashicorp/raft 697: the endless InstallSnapshot that follows", goal: time.Minute, subject: hashicorp,
		symptom: `^(progress|replicas-identical)`, confirm: logShows(snapshotLoop),
	},
	{
		name: "hashicorp/raft 696: leader stuck in a transfer", goal: 10 * time.Minute, subject: hashicorp,
		symptom: `^progress`, confirm: logShows(stuckTransfer),
	},
	{
		// Only the heartbeat goroutine and the main loop set the term, and neither lowers it on its own.
		name: "hashicorp/raft 695: heartbeat race", goal: 30 * time.Minute, subject: hashicorp,
		symptom: `^monotonic: n\d+ went back from term`,
	},
	{
		name: "etcd server 20418: stale read after a pause", goal: 2 * time.Hour, subject: etcdServer, needs: "etcd",
		symptom: `^linearizability`, confirm: logShows(retriedReadIndex),
	},
	etcdAPI("15220: a progress notification overtakes events", "progress-too-early", "", nil),
	etcdAPI("15247: a stuck leader revokes live leases", "lease-expires-early", "", logShows(leaderReplaced)),
	etcdAPI("15271: a watch goes back after a snapshot", "watch-repeats-event|watch-canceled-needlessly", "",
		logShows(snapshotInstalled)),
	etcdAPI("17529: a starved watch skips events", "watch-skips-compacted-events", "", logShows(streamStarved)),
	etcdAPI("17780: a crash in a compaction lowers the revision", "revisions-diverge|revision-reused", "",
		logShows(compactionResumed)),
	etcdAPI("18089: a compaction drops a delete event", "watch-misses-event-at-compaction", "the deletion of", nil),
	etcdAPI("18667: a transaction fails on one member only", "rejected-write-applied", "has been compacted", nil),
	etcdAPI("20221: a watch of a future revision gets old events", "watch-before-start", "",
		logShows(snapshotInstalled)),
}

// etcdAPI returns the row of a bug that etcd's own workload finds in 3.4.23.
func etcdAPI(name, code, detail string, confirm func(context.Context, *failure) (bool, error)) bug {
	return bug{
		name: "etcd API " + name, goal: 30 * time.Minute, subject: etcdServer, needs: "etcd", shared: true,
		symptom: "^api: .*" + detail, code: code, confirm: confirm,
	}
}

func (b *bug) matches(f *failure) bool {
	return regexp.MustCompile(b.symptom).MatchString(f.Property+": "+f.Detail) &&
		(b.code == "" || regexp.MustCompile("^("+b.code+")$").MatchString(f.Code))
}

// failure is a record of fuzz --json.
type failure struct {
	Seed                           uint64
	Property, Code, Detail, Replay string
	VirtualS                       float64 `json:"virtual_s"`
	Fields                         struct {
		Node int
		To   time.Duration `json:"to_ns"`
	}
	// Failures lists all failures of a run that has several.
	Failures []*failure

	subject subject
	// cpu is the campaign's CPU time when the failure was reported.
	cpu time.Duration
}

// split returns each failure of a record's run.
func (f *failure) split() []*failure {
	for _, one := range f.Failures {
		one.Seed, one.VirtualS, one.subject, one.cpu = f.Seed, f.VirtualS, f.subject, f.cpu
	}
	if len(f.Failures) == 0 {
		return []*failure{f}
	}
	return f.Failures
}

func (f *failure) seed() string { return strconv.FormatUint(f.Seed, 10) }

// name returns the generator or file in the replay command.
func (f *failure) name() string {
	before, _, _ := strings.Cut(f.Replay, " --seed ")
	return before[strings.LastIndexByte(before, ' ')+1:]
}

func (f *failure) scenario(ctx context.Context) (string, error) {
	if strings.HasSuffix(f.name(), ".yaml") {
		text, err := os.ReadFile(f.name())
		return string(text), err
	}
	args := []string{"fuzz", "--print", "--seed", f.seed()}
	if strategy, ok := strings.CutPrefix(f.name(), "fuzz-"); ok {
		args = append(args, "--strategy", strategy)
	}
	return f.subject.output(ctx, args...)
}

func (s subject) passes(ctx context.Context, scenario, seed string) (bool, error) {
	const file = "confirm.yaml"
	if err := os.WriteFile(file, []byte(scenario), 0o666); err != nil {
		return false, err
	}
	out, err := s.output(ctx, "run", file, "--seed", seed, "--json")
	if err != nil {
		return false, err
	}
	var record struct{ Verdict string }
	err = json.Unmarshal([]byte(out), &record)
	return record.Verdict == "pass", err
}

// explanation is a part of replay --json.
type explanation struct {
	Summary string
	Steps   []struct{ Text string }
}

func explanationShows(mechanism func(explanation) bool) func(context.Context, *failure) (bool, error) {
	return func(ctx context.Context, f *failure) (bool, error) {
		out, err := f.subject.output(ctx, "replay", f.name(), "--seed", f.seed(), "--json")
		if err != nil {
			return false, err
		}
		var record struct{ Explanation explanation }
		err = json.Unmarshal([]byte(out), &record)
		return mechanism(record.Explanation), err
	}
}

func restartedBetweenElections(x explanation) bool {
	return strings.Contains(x.Summary, "it crashed and restarted between the two elections")
}

// failsAtSnapshot reports whether the violating event is one in which a node completes a snapshot.
func failsAtSnapshot(x explanation) bool {
	return len(x.Steps) > 0 && strings.Contains(x.Steps[len(x.Steps)-1].Text, "has a snapshot up to index")
}

var leaseKeys = regexp.MustCompile(`reads: lease\n( +(lease|clock_drift): .*\n)*`)

func passesWithoutLeases(ctx context.Context, f *failure) (bool, error) {
	text, err := f.scenario(ctx)
	if err != nil || !leaseKeys.MatchString(text) {
		return false, err
	}
	return f.subject.passes(ctx, leaseKeys.ReplaceAllString(text, "reads: index\n"), f.seed())
}

// passesWithNextRelease excludes the lease and sole-voter bugs, which v3.7.0 still has.
func passesWithNextRelease(ctx context.Context, f *failure) (bool, error) {
	text, err := f.scenario(ctx)
	if err != nil || !strings.Contains(text, "reads: index\n") || strings.Contains(text, "nodes: 1\n") {
		return false, err
	}
	return etcd.passes(ctx, text, f.seed())
}

func logShows(mechanism func(f *failure, log string) bool) func(context.Context, *failure) (bool, error) {
	return func(ctx context.Context, f *failure) (bool, error) {
		log, err := f.subject.output(ctx, "replay", f.name(), "--seed", f.seed(), "--log")
		return mechanism(f, log), err
	}
}

// logged returns the times, in seconds, at which each node logged a text.
func logged(log, text string) map[string][]float64 {
	times := map[string][]float64{}
	for line := range strings.Lines(log) {
		var at float64
		var node string
		if _, err := fmt.Sscanf(line, "%fs %s", &at, &node); err == nil && strings.Contains(line, text) {
			times[node] = append(times[node], at)
		}
	}
	return times
}

// persists reports whether something was logged many times and until the last second of the run.
func (f *failure) persists(times []float64) bool {
	return len(times) >= 10 && times[len(times)-1] > f.VirtualS-1
}

// snapshotLoop reports whether a follower keeps installing snapshots and comparing appends with a stale entry.
func snapshotLoop(f *failure, log string) bool {
	mismatches := logged(log, "previous log term mis-match")
	for node, installs := range logged(log, "Installed remote snapshot") {
		if f.persists(installs) && f.persists(mismatches[node]) {
			return true
		}
	}
	return false
}

// stuckTransfer reports whether a leader still rejects requests long after the timeline's last transfer.
func stuckTransfer(f *failure, log string) bool {
	for _, rejections := range logged(log, "leadership transfer in progress") {
		if f.persists(rejections) {
			return true
		}
	}
	return false
}

var lateAnswer = regexp.MustCompile(`ignored a MsgReadIndexResp message with lower term from \w+ \[term: \d+\]`)

// retriedReadIndex reports whether a node repeated a ReadIndex request, and a deposed leader then answered both copies.
func retriedReadIndex(_ *failure, log string) bool {
	retries := logged(log, "waiting for ReadIndex response took too long, retrying")
	for _, answer := range lateAnswer.FindAllString(log, -1) {
		for node, times := range logged(log, answer) {
			if len(times) >= 2 && len(retries[node]) > 0 && retries[node][0] < times[0] {
				return true
			}
		}
	}
	return false
}

// loggedBefore returns the nodes that logged a text before a client saw the failure.
func (f *failure) loggedBefore(log, text string) (nodes []string) {
	for node, times := range logged(log, text) {
		if times[0] <= f.Fields.To.Seconds() {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

func (f *failure) node() string { return "n" + strconv.Itoa(f.Fields.Node) }

func leaderReplaced(f *failure, log string) bool {
	return len(f.loggedBefore(log, "became leader at term")) > 1
}

func snapshotInstalled(f *failure, log string) bool {
	return slices.Contains(f.loggedBefore(log, "restored snapshot"), f.node())
}

func streamStarved(f *failure, log string) bool {
	return slices.Contains(f.loggedBefore(log, "raftsim: opened a slow stream"), f.node())
}

func compactionResumed(f *failure, log string) bool {
	return len(f.loggedBefore(log, "resume scheduled compaction")) > 0
}
