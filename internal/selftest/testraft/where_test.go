package main_test

import (
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	explainer "raftsim/internal/explain"
	"raftsim/internal/explain/where"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/linux/source"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

var allBugs = flag.Bool("all-bugs", false, "measure the source lines of every bug, in copies without switches")

// whereSample has one bug for each way in which the steps of a failure are found.
var whereSample = []string{
	"vote-cleared", "own-vote-unrecorded", "half-wins", "no-log-comparison", "heartbeat-no-reset",
	"append-reply-term-ignored", "late-append-truncates", "no-backtracking", "no-dir-sync", "local-read",
	"commit-not-learned", "step-down-clears-vote", "prev-term-unchecked", "commit-old-term",
}

// whereFacts holds patterns for the lines with roles.
var whereFacts = map[string]string{
	"no-dir-sync":  `^where: a power failure undid the rename .*\n +lost .*os.Rename.*\n +caller .*replaceBytes`,
	"vote-cleared": `^where: .*\n +reply .*VoteGranted: true(?s:.*) set .*n.votedFor = "".*\n +branch .*n.votedFor != ""`,
	"half-wins":    `^where: .*\n +set .*n.role.*\n +caller .*becomeLeader.*\n +branch .*needed`,
}

// faultyLines returns the lines of each bug: those that test its switch, and the branches that the switch turns on.
func faultyLines(t *testing.T) map[string][]source.Line {
	names, err := filepath.Glob("*.go")
	require.NoError(t, err)
	positions, bugOf := token.NewFileSet(), map[string]string{}
	var files []*ast.File
	for _, name := range slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, "_test.go") }) {
		file, err := parser.ParseFile(positions, name, nil, 0)
		require.NoError(t, err)
		files = append(files, file)
		for node := range ast.Preorder(file) {
			if spec, ok := node.(*ast.ValueSpec); ok && name == "switches.go" && len(spec.Values) == 1 {
				bug, err := strconv.Unquote(spec.Values[0].(*ast.CallExpr).Args[0].(*ast.BasicLit).Value)
				require.NoError(t, err)
				bugOf[spec.Names[0].Name] = bug
			}
		}
	}
	lines := map[string][]source.Line{}
	for _, file := range files {
		ast.PreorderStack(file, nil, func(node ast.Node, stack []ast.Node) bool {
			if name, ok := node.(*ast.Ident); ok && bugOf[name.Name] != "" {
				first, last := positions.Position(name.Pos()), positions.Position(guardedUntil(name, stack))
				for line := first.Line; line <= last.Line; line++ {
					lines[bugOf[name.Name]] = append(lines[bugOf[name.Name]], source.Line{File: first.Filename, Number: line})
				}
			}
			return true
		})
	}
	return lines
}

// guardedUntil returns the end of the branch that runs only if a switch is on, or else the end of the switch's name.
func guardedUntil(name *ast.Ident, stack []ast.Node) token.Pos {
	for _, parent := range slices.Backward(stack) {
		switch p := parent.(type) {
		case *ast.SelectorExpr:
			continue
		case *ast.BinaryExpr:
			if p.Op == token.LAND {
				continue
			}
		case *ast.IfStmt:
			return p.Body.End()
		case *ast.CaseClause:
			return p.End()
		}
		break
	}
	return name.End()
}

// whereOf returns the source lines of the first failure that a bug causes in its scenario.
func whereOf(t *testing.T, file string, want explained) *where.Report {
	const seeds = 4
	under, err := server.Open(file, "-bug="+want.bug)
	require.NoError(t, err)
	f := want.load(t)
	o := scenarios.Options{Subject: under}
	for seed := uint64(1); seed <= seeds; seed++ {
		if r := f.Run(seed, o); r.Verdict == scenarios.Violation {
			replay := f.Again(&r, o)
			replay.SourceDirs = []string{filepath.Dir(file)}
			x := explainer.Account(replay.Replay)
			t.Log(x.Summary)
			return replay.Where(&x)
		}
	}
	require.FailNow(t, "the scenario does not show the bug")
	return nil
}

func TestWhereShowsTheFaultyLine(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file, faulty := buildServer(t), faultyLines(t)
	var tried int
	var missed []string
	inPath := 0
	for _, want := range explanations {
		if !*allBugs && !slices.Contains(whereSample, want.bug) {
			continue
		}
		t.Run(want.bug, func(t *testing.T) {
			file := file
			if *allBugs {
				file, faulty[want.bug] = foldedServer(t, want.bug)
			}
			require.NotEmpty(t, faulty[want.bug])
			report := whereOf(t, file, want)
			t.Log("\n" + report.Text(false))
			require.Regexp(t, whereFacts[want.bug], report.Text(false))
			shows := func(whole bool) (found bool, count int) {
				for _, step := range report.Steps {
					for _, l := range step.Shown(whole) {
						count++
						require.True(t, !l.Best || slices.Contains([]where.Role{where.Panics, where.Holds, "blocked", "spin"}, l.Role),
							"a mark without direct evidence: %s", l.Text)
						require.False(t, *allBugs && switchUse.MatchString(l.Text), l.Text)
						found = found || slices.Contains(faulty[want.bug], source.Line{File: path.Base(l.File), Number: l.Number})
					}
				}
				return found, count
			}
			found, count := shows(false)
			require.LessOrEqual(t, count, 8)
			if tried++; !found {
				missed = append(missed, want.bug)
			}
			if found, _ = shows(true); found {
				inPath++
			}
		})
	}
	t.Logf("%d of %d bugs have a faulty line in the default output, and %d with --source; missed: %v",
		tried-len(missed), tried, inPath, missed)
	if !*allBugs { // the sample tests each way of finding steps; the rate over all bugs is only reported
		require.Empty(t, missed)
	}
}

func TestWhereBeginsWithTheFailedWrite(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	under, err := server.Open(buildServer(t), "-option=save-error-ignored")
	require.NoError(t, err)
	f, err := scenarios.Parse("failed-write.yaml", []byte(`
name: failed-write
duration: 8s
cluster: {nodes: 3}
clients: {count: 1, rate: 10/s, mix: {put: 100%}}
timeline:
  - {during: 3s..4500ms, disk: {fail: write}, on: all}
  - {during: 4s..4500ms, crash: followers}
  - {at: 4s, crash: leader}
`))
	require.NoError(t, err)
	o := scenarios.Options{Subject: under}
	for seed := range nativetest.Seeds(t) {
		replay := f.Again(new(f.Run(seed, o)), o)
		require.Regexp(t, `^where: .*\n +failed .*f.Write.*\n +caller .*replaceBytes.*\n +caller .*replaceFile`,
			replay.Where(new(replay.Explain())).Text(false))
	}
}

// Other threads run between the stop at a sync and its execution.
func TestWhereBeginsWithTheFailedSync(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := withFlags(t, buildServer(t), "-storage=sync-retried")
	f, err := scenarios.LoadFor(o.Subject, "interrupt/write/target-syncs-journal/file-error")
	require.NoError(t, err)
	for seed := range nativetest.Seeds(t) {
		replay := f.Again(new(f.Run(seed, o)), o)
		require.Regexp(t, `^where: n.'s sync of /node/journal failed .*\n +failed .*err = f.Sync.*\n +caller `,
			replay.Where(new(replay.Explain())).Text(false))
	}
}

// BenchmarkWhere measures the CPU time of a replay with its source lines, as a multiple of one without. An iteration
// replays one failure.
func BenchmarkWhere(b *testing.B) {
	under, err := server.Open(buildServer(b), "-bug=late-append-truncates")
	require.NoError(b, err)
	f, err := scenarios.Load("rules/late-appends")
	require.NoError(b, err)
	o := scenarios.Options{Subject: under}
	var plain, lines time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		start := cpuTime()
		replay := f.Again(new(f.Run(seed, o)), o)
		x := replay.Explain()
		explained := cpuTime()
		require.NotEmpty(b, replay.Where(&x).Steps)
		plain, lines = plain+explained-start, lines+cpuTime()-start
	}
	b.ReportMetric(lines.Seconds()/plain.Seconds(), "times")
}

// BenchmarkCover measures the CPU time that line coverage adds. An iteration is one run with it and one without.
func BenchmarkCover(b *testing.B) {
	under, err := server.Open(buildServer(b))
	require.NoError(b, err)
	f, err := scenarios.Load("cases/leader-failure")
	require.NoError(b, err)
	observed := where.Observed(under, new(source.Coverage).Observe)
	var plain, covered time.Duration
	for seed := uint64(1); b.Loop(); seed++ {
		start := cpuTime()
		want := f.Run(seed, scenarios.Options{Subject: under})
		middle := cpuTime()
		require.Equal(b, want.Fingerprint, f.Run(seed, scenarios.Options{Subject: observed}).Fingerprint)
		plain, covered = plain+middle-start, covered+cpuTime()-middle
	}
	b.ReportMetric(100*(covered-plain).Seconds()/plain.Seconds(), "%-added")
}
