package full

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/explain/where"
	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/util/tier"
)

// sourceRecord holds the fields of --json that the tests of source lines read.
type sourceRecord struct {
	Fingerprint string
	Fields      struct{ Node, Term uint64 }
	Where       where.Report
	Trace       []struct {
		Event uint64
		Text  string
	}
}

func sourceJSON(t *testing.T, args ...string) (r sourceRecord) {
	t.Helper()
	got := raftsim(t, append(args, "--json")...)
	require.NoError(t, json.Unmarshal([]byte(got.out), &r), got.err)
	return r
}

// requireObservingChangesNothing checks one run with coverage, and with the lines of a message from the leader. These
// are reported only if the traced run has the same fingerprint.
func requireObservingChangesNothing(t *testing.T, function string, run ...string) {
	plain := sourceJSON(t, slices.Concat([]string{"replay"}, run, []string{"--trace"})...)
	covered := sourceJSON(t, slices.Concat([]string{"run"}, run, []string{"--cover", "lines.info"})...)
	require.Equal(t, plain.Fingerprint, covered.Fingerprint)
	lcov, err := os.ReadFile("lines.info")
	require.NoError(t, err)
	require.Contains(t, string(lcov), "FNDA:1,"+function+"\n")

	var event uint64
	for _, e := range plain.Trace[:len(plain.Trace)*2/3] {
		if strings.Contains(e.Text, "receives AppendEntries from") {
			event = e.Event
		}
	}
	traced := sourceJSON(t, slices.Concat([]string{"replay"}, run, []string{"--source", "--event", fmt.Sprint(event)})...)
	require.Equal(t, plain.Fingerprint, traced.Fingerprint)
	require.Empty(t, traced.Where.Missing)
	require.Contains(t, traced.Where.Steps[0].Text, " handled ")
	require.True(t, slices.ContainsFunc(traced.Where.Steps[0].Lines, func(l where.Line) bool {
		return l.Function == function
	}))

	// --core ends the run, so its fingerprint is that of a run that stops at the same event.
	first := traced.Where.Steps[0].Lines[0]
	until := func(event string) []string { return slices.Concat([]string{"replay"}, run, []string{"--event", event}) }
	for _, stop := range [][]string{nil, {"--break", fmt.Sprintf("%s:%d", first.File, first.Number)}} {
		core := "--core=" + traced.Where.Steps[0].Node.String() + "=core"
		got := raftsim(t, slices.Concat(until(fmt.Sprint(event)), []string{core}, stop)...)
		parts := regexp.MustCompile(`event (\d+) \(fingerprint (\w+)\)`).FindStringSubmatch(got.out)
		require.NotNil(t, parts, got.out+got.err)
		require.Equal(t, sourceJSON(t, until(parts[1])...).Fingerprint, parts[2])
	}
}

const writes = "name: writes\nduration: 4s\ncluster: {nodes: 3}\nclients: {count: 1, rate: 5/s}\n"

func TestSourceLinesOfEtcd(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	inFolder(t, map[string]string{"s.yaml": writes})
	requireObservingChangesNothing(t, "raft.Step", "s.yaml", "--seed=1", "--server=etcd")
}

func TestSourceLinesOfRaftd(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t)
	bin := t.TempDir()
	nativetest.Build(t, filepath.Join(bin, "raftd"), "raftsim/cmd/raftd")
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	inFolder(t, map[string]string{"s.yaml": writes})
	requireObservingChangesNothing(t, "Core.Step", "s.yaml", "--seed=1", "--server=raftd")
}

func TestSourceLinesOfPythonWithGRPC(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "/usr/bin/python3", "-c", "import grpc, google.protobuf")
	const check = " or self.log[previous][0] != request.prev_log_term:"
	const faulty = `node.py:\d+ +if request.term < self.term`
	replay := func(t *testing.T, bug string) string {
		dir := t.TempDir()
		require.NoError(t, os.CopyFS(dir, os.DirFS("../../campaign/serverbench/servers/python-grpc")))
		t.Chdir(dir)
		save(t, "node.py", edited(t, "node.py", check, bug))
		output := exitsWith(t, console.ExitViolation, "replay --server server.yaml rules/previous-entry --seed 1")
		return submatch(t, `(?s)\nwhere: (.*?)\n\n`, output)
	}
	t.Run("the faulty line", func(t *testing.T) { require.Regexp(t, faulty, replay(t, ":")) })
	// Whether tracing changes a run of gRPC depends on addresses. These bugs make sure that it does.
	t.Run("the traced run differs", func(t *testing.T) {
		lines := replay(t, " or (sys.gettrace() and time.sleep(0.001)):")
		require.Regexp(t, `^tracing Python changes this run, .* from a traced run .* accepts entries`, lines)
		require.Regexp(t, faulty, lines)
		require.NotContains(t, lines, " in event", "no command shows that run")
	})
	t.Run("the traced run does not fail", func(t *testing.T) {
		lines := replay(t, " or sys.gettrace() and"+strings.TrimPrefix(check, " or"))
		require.Regexp(t, `^no source lines, .* did not reach this failure; run this scenario with --seeds .*$`, lines)
	})
}

// inExample makes a copy of the compose example, with its image, the working directory.
func inExample(t *testing.T) {
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	dir := t.TempDir()
	require.NoError(t, os.CopyFS(dir, os.DirFS(root+"/examples/compose")))
	t.Setenv("CGO_ENABLED", "0")
	nativetest.Go(t, "-C", root+"/examples/compose", "build", "-trimpath", "-o", dir+"/kv", ".")
	t.Chdir(dir)
	output, err := exec.Command(root+"/.ci/pack-example", "kv-example", runtime.GOARCH).CombinedOutput()
	require.NoError(t, err, "%s", output)
}

func TestFromTheExamplesFailureToItsLine(t *testing.T) {
	tier.Require(t, tier.CI)
	nativetest.Require(t, "gdb", "--version")
	inExample(t)
	const check = "if prev > n.lastIndex() {"
	subject := []string{"--compose=compose.yaml", "--images=images.tar"}
	run := append([]string{"rules/previous-entry", "--seed=1"}, subject...)
	replay := func(args ...string) []string { return slices.Concat([]string{"replay"}, run, args) }

	got := raftsim(t, replay("--report", "report.html")...)
	require.Equal(t, console.ExitViolation, got.code, got.err)
	_, lines, _ := strings.Cut(got.out, "\nwhere: ")
	place := regexp.MustCompile(`(replication.go:\d+) +` + regexp.QuoteMeta(check)).FindStringSubmatch(lines)
	require.NotNil(t, place, got.out)
	require.LessOrEqual(t, strings.Count(lines, ".go:"), 8)
	page, err := os.ReadFile("report.html")
	require.NoError(t, err)
	require.Contains(t, string(page), "if prev &gt; n.lastIndex() {")

	failure := sourceJSON(t, replay()...)
	step := failure.Where.Steps[0]
	event, core := fmt.Sprint(step.FirstEvent), step.Node.String()+"=core"
	t.Run("debugger", func(t *testing.T) {
		got := raftsim(t, replay("--core", core, "--event", event, "--break", place[1])...)
		require.Zero(t, got.code, got.err)
		require.Contains(t, got.out, "dlv core core.exe core")
		output, err := exec.Command("gdb", "-nx", "-batch", "-ex", "frame", "-ex", "print n.state.Term", "-ex",
			"print request.Term", "core.exe", "core").CombinedOutput()
		require.NoError(t, err, "%s", output)
		require.Contains(t, string(output), place[1])
		require.Contains(t, string(output), fmt.Sprintf("$1 = %d\n$2 = %[1]d\n", failure.Fields.Term))

		got = raftsim(t, replay("--core", "beta=core", "--at", "1s")...)
		require.Contains(t, got.out, "wrote the core file of n2 at 1s", got.err)
	})
	t.Run("coverage", func(t *testing.T) {
		covered := sourceJSON(t, slices.Concat([]string{"run"}, run, []string{"--cover", "a.info"})...)
		require.Equal(t, failure.Fingerprint, covered.Fingerprint)

		require.NoError(t, os.WriteFile("idle.yaml", []byte("name: idle\nduration: 2s\nclients: {rate: 0/s}\n"), 0o600))
		idle := raftsim(t, append([]string{"run", "idle.yaml", "--seed=1", "--cover=b.info"}, subject...)...)
		require.Zero(t, idle.code, idle.err)
		merged := raftsim(t, "merge", "a.info", "b.info", "--cover", "all.info")
		require.Zero(t, merged.code, merged.err)
		ran := func(text string) (n int) {
			_, err := fmt.Sscanf(text[strings.Index(text, "lines: "):], "lines: %d", &n)
			require.NoError(t, err)
			return n
		}
		require.Greater(t, ran(merged.out), ran(idle.out))
		require.Contains(t, raftsim(t, "merge", "a.info").err, "need --cover")
	})
	t.Run("errors", func(t *testing.T) {
		for args, want := range map[string]string{
			"--core n1":                               "want a node and a file",
			"--core omega=core":                       "no node omega",
			"--core n1=compose.yaml":                  "would overwrite an input",
			"--core n1=core --at 1h":                  "before 1h",
			"--core n1=core --break replication.go:1": "the next line with code is",
			"--core n1=core --json":                   "only other outputs",
			"--break replication.go:82":               "needs --core",
			"--source --at 1s":                        "cannot be combined",
		} {
			got := raftsim(t, replay(strings.Fields(args)...)...)
			require.Equal(t, console.ExitUsage, got.code, args)
			require.Contains(t, got.err, want)
		}
	})
}

func TestCoreAndCoverNeedNativePrograms(t *testing.T) {
	inFolder(t, nil)
	for _, args := range []string{"replay --core n1=core", "run --cover lines.info"} {
		got := raftsim(t, append(strings.Fields(args), "leader-failure", "--seed=1")...)
		require.Equal(t, console.ExitUsage, got.code, args)
		require.Contains(t, got.err, "--server, --compose", args)
	}
}
