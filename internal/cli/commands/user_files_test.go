package commands

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

const tooEarly = "name: too-early\nduration: 1s\nseeds: 1..3\nexpect: [{by: 100ms, leader: elected}]\n"

// exits runs a command line, requires its exit code, and returns all that it printed.
func exits(t *testing.T, code int, line string) string {
	t.Helper()
	got := raftsim(t, strings.Fields(line)...)
	require.Equal(t, code, got.code, "%s\n%s%s", line, got.out, got.err)
	return got.out + got.err
}

func contentOf(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return string(text)
}

func saveAs(t *testing.T, name, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
}

func TestDirectoriesAreSearchedAtAnyDepth(t *testing.T) {
	inFolder(t, map[string]string{
		"d/calm.yaml": calm, "d/a/b/early.yml": tooEarly, "d/a/server.yaml": "command: [x]\n", "d/known.yaml": "[]\n",
	})
	for _, command := range []string{"run d", "retest d --failed 1/1"} {
		out := exits(t, console.ExitViolation, command+" --known d/known.yaml")
		require.Contains(t, out, "replay d/a/b/early.yml")
		require.Contains(t, out, "skipped d/a/server.yaml")
	}

	inFolder(t, map[string]string{"calm.yaml": calm, "r/a/empty": ""})
	require.Equal(t, console.ExitPass,
		mysim(t, mine("v2"), "fuzz", "calm.yaml", "--skip-faults", "delay", "--count", "1", "--out", "r/1.jsonl").code)
	mysim(t, broken(), "fuzz", "--count", "6", "--out", "r/a/2.jsonl")
	for range 2 { // the second time, the directory holds the summary too
		require.Contains(t, exits(t, console.ExitViolation, "merge r --out r/summary.jsonl"), "2 files: 7 runs")
	}
	require.Equal(t, console.ExitViolation, mysim(t, broken(), "retest", "r").code)
}

func TestNoOutputFlagReplacesAFileOfAnotherKind(t *testing.T) {
	files := map[string]string{
		"x.yaml": calm, "scenario.xml": tooEarly, "typo.yaml": "nmae x", "history.edn": "{:process 1, :type :invoke}",
		"history.jsonl": contentOf(t, "testdata/stale-read.jsonl"), "jepsen.jsonl": `{"process":1,"f":"read"}`,
	}
	inFolder(t, files)
	exits(t, console.ExitPass, "fuzz x.yaml --skip-faults delay --count 1 --out results.jsonl")
	files["results.jsonl"] = contentOf(t, "results.jsonl")
	files["trace.txt"] = raftsim(t, "replay", "x.yaml", "--seed", "1", "--trace").out
	files["records.jsonl"] = raftsim(t, "run", "x.yaml", "--json").out
	inFolder(t, files)
	for _, cmd := range newRoot(console.Streams{}).Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if _, writes := f.Annotations["raftsim_writes_file"]; !writes {
				return
			}
			format := formatOf(cmd, f.Name)
			require.NotZero(t, format, "add %s --%s to outputFormats", cmd.Name(), f.Name)
			for name, text := range files {
				if f.Name == "history" && name == "history.jsonl" || f.Name == "resume" && name == "results.jsonl" {
					continue
				}
				value := name
				if f.Name == "core" {
					value = "n1=" + name
				}
				require.Contains(t, exits(t, console.ExitUsage, cmd.Name()+" x.yaml --"+f.Name+" "+value), name)
				require.Equal(t, text, contentOf(t, name))
			}
		})
	}
}

func TestOutputsAreRecognizedWhateverTheirNames(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm, "stale": contentOf(t, "testdata/stale-read.jsonl")})
	for range 2 {
		exits(t, console.ExitPass, "run x.yaml --junit a --reports b")
		exits(t, console.ExitPass, "replay x.yaml --seed 1 --report c --history d")
		exits(t, console.ExitPass, "sweep x.yaml --report e --plots f")
		exits(t, console.ExitViolation, "check stale --picture g")
	}
}

func TestResultsFilesTolerateEditedLineEnds(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	exits(t, console.ExitPass, "fuzz x.yaml --count 2 --out f.jsonl")
	text := contentOf(t, "f.jsonl")
	for _, edited := range []string{text + "\n", text[:len(text)-1], "\n" + strings.ReplaceAll(text, "\n", "\r\n \n")} {
		saveAs(t, "f.jsonl", edited)
		require.Contains(t, exits(t, console.ExitPass, "merge f.jsonl"), "1 file: 2 runs")
		require.Contains(t, exits(t, console.ExitPass, "fuzz x.yaml --count 3 --resume f.jsonl"), "after 2 runs")
		require.Contains(t, exits(t, console.ExitPass, "merge f.jsonl"), "1 file: 3 runs")
	}
	saveAs(t, "f.jsonl", text[:len(text)-2])
	exits(t, console.ExitUnfinished, "merge f.jsonl")
}

func TestFilesOfAnotherCommandGetOneLine(t *testing.T) {
	inFolder(t, nil)
	mysim(t, broken(), "fuzz", "--count", "6", "--out", "results.jsonl")
	exits(t, console.ExitViolation, "merge results.jsonl --out summary.jsonl")
	for _, command := range []string{"retest", "run", "replay", "shrink", "fuzz", "merge"} {
		require.Regexp(t, `^.* pass the results files .*\n$`, exits(t, console.ExitUsage, command+" summary.jsonl"))
	}
	require.Regexp(t, `^.* pass it to raftsim merge .*\n$`, exits(t, console.ExitUsage, "run results.jsonl"))
}

func TestRetestReadsRecordsWithSortedKeys(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": tooEarly})
	var record map[string]any
	require.NoError(t, json.Unmarshal([]byte(raftsim(t, "run", "x.yaml", "--seed", "1", "--json").out), &record))
	sorted, err := json.Marshal(record)
	require.NoError(t, err)
	saveAs(t, "sorted.jsonl", string(sorted))
	require.Contains(t, exits(t, console.ExitViolation, "retest sorted.jsonl"), "still fails: leader-elected")
}

func TestSavedFailureNeedsItsSubject(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	mysim(t, broken(), "fuzz", "x.yaml", "--count", "1", "--out", "r.jsonl")
	require.Equal(t, console.ExitViolation, mysim(t, broken(), "replay", "r.jsonl:0").code)
	for _, command := range []string{"replay", "run", "shrink", "retest", "sweep", "fuzz"} {
		require.Regexp(t, `recorded with mine v1.*mysim replay r.jsonl:0`, exits(t, console.ExitUsage, command+" r.jsonl:0"))
	}
}

func TestSavedScenarioOfAFailureNeedsItsSubject(t *testing.T) {
	inFolder(t, nil)
	mysim(t, broken(), "fuzz", "--nodes", "3", "--count", "6")
	saved, err := filepath.Glob("failed-*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, saved)
	require.Equal(t, console.ExitViolation, mysim(t, broken(), "replay", saved[0]).code)
	require.Contains(t, exits(t, console.ExitUsage, "replay "+saved[0]), "recorded with mine v1")
}

func TestCheckFindsLinkedHistories(t *testing.T) {
	inFolder(t, map[string]string{"stale": contentOf(t, "testdata/stale-read.jsonl"), "d/README": ""})
	require.NoError(t, os.Symlink("../stale", "d/h.jsonl"))
	exits(t, console.ExitViolation, "check d")
}
