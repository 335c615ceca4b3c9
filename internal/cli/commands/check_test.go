package commands

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestCheck(t *testing.T) {
	got := raftsim(t, "check", "testdata/linearizable.jsonl")
	require.Equal(t, said{0, "testdata/linearizable.jsonl  pass\n  7 operations, 1 with unknown outcome; tier zones, 0 steps\n", ""}, got)

	got = raftsim(t, "check", "testdata/stale-read.jsonl")
	require.Equal(t, 1, got.code)
	require.Equal(t, `testdata/stale-read.jsonl  violation
linearizability: key "x": client 2 read "old" (line 3), expected "new"
  3 operations, 0 with unknown outcome; tier zones, 1 step
`, got.out)
	require.Equal(t, "  --picture FILE draws the history\n", got.err)
}

func TestCheckStandardInput(t *testing.T) {
	text, err := os.ReadFile("testdata/stale-read.jsonl")
	require.NoError(t, err)
	got := raftsimReading(t, string(text), "check", "-")
	require.Equal(t, 1, got.code)
	require.Contains(t, got.out, "-  violation\n")
}

// --json prints one object, with these fields always.
func TestCheckJSON(t *testing.T) {
	for _, c := range []struct {
		file string
		code int
		want checked
	}{
		{"linearizable", 0, checked{Verdict: "pass", Ops: 7, OpsUnknown: 1, Tier: "zones"}},
		{"stale-read", 1, checked{Verdict: "violation", Property: "linearizability",
			Detail: `key "x": client 2 read "old" (line 3), expected "new"`,
			Key:    "x", Operations: 1, From: 5000, To: 6000, Ops: 3, Tier: "zones",
			Culprit: &checkedCulprit{
				Client: "2", Operation: "get", Value: `"old"`, File: "testdata/stale-read.jsonl", Line: 3,
				Possible: []string{`"new"`},
			}}},
	} {
		path := "testdata/" + c.file + ".jsonl"
		got := raftsim(t, "check", path, "--json")
		require.Equal(t, c.code, got.code)
		require.Equal(t, 1, strings.Count(got.out, "\n"))
		var fields map[string]any
		require.NoError(t, json.Unmarshal([]byte(got.out), &fields))
		delete(fields, "culprit")
		require.Len(t, fields, 14)
		var is checked
		require.NoError(t, json.Unmarshal([]byte(got.out), &is))
		c.want.History, c.want.Format = path, "raftsim"
		is.Steps = 0
		require.Equal(t, c.want, is)
	}
}

func TestCheckPicture(t *testing.T) {
	picture := filepath.Join(t.TempDir(), "p.html")
	got := raftsim(t, "check", "testdata/linearizable.jsonl", "--picture", picture)
	require.Zero(t, got.code)
	require.Contains(t, got.err, "no picture was written")
	require.NoFileExists(t, picture)

	got = raftsim(t, "check", "testdata/stale-read.jsonl", "--picture", picture)
	require.Equal(t, 1, got.code)
	require.Empty(t, got.err)
	text, err := os.ReadFile(picture)
	require.NoError(t, err)
	require.Contains(t, string(text), "<html")

	got = raftsim(t, "check", "testdata/stale-read.jsonl", "--picture", t.TempDir()+"/no/p.html")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "no such file or directory")
}

// A search that spends its budget is inconclusive, and says how to give it more.
func TestCheckBudget(t *testing.T) {
	// Swaps at once, from a value to others and back: too much for two steps.
	var h strings.Builder
	for i, swap := range []string{"/a", "a/b", "b/a", "a/c", "c/a"} {
		from, to, _ := strings.Cut(swap, "/")
		fmt.Fprintf(&h, `{"client":%d,"key":"x","operation":"cas","argument":"{\"expect\":\"%s\",\"put\":\"%s\"}","result":"%s","call":1000,"return":9000}`+"\n", i, from, to, from)
	}
	got := raftsimReading(t, h.String(), "check", "-", "--budget", "2")
	require.Equal(t, 3, got.code, got.out)
	require.Contains(t, got.out, "-  inconclusive\nlinearizability: key \"x\": the search exhausted its step budget")
	require.Contains(t, got.err, "--budget N searches longer\n")
	require.Zero(t, raftsimReading(t, h.String(), "check", "-").code)
}

// A history that porcupine alone does not come to an end with is decided by zones, and its picture shows what matters.
func TestCheckACrowd(t *testing.T) {
	var h strings.Builder
	for i := range 3000 {
		// Thirty puts at a time, no two of which are in order, and after them a read of one.
		at := 1000 * (i/30 + 1)
		fmt.Fprintf(&h, `{"client":%d,"key":"x","operation":"put","argument":"v%d","result":"","call":%d,"return":%d}`+"\n", i%30, i, at, at+1000)
	}
	for i, v := range []int{2990, 2970} {
		fmt.Fprintf(&h, `{"client":%d,"key":"x","operation":"get","argument":"","result":"v%d","call":%d,"return":%d}`+"\n", i, v, 200_000+i*100, 200_050+i*100)
	}
	picture := filepath.Join(t.TempDir(), "p.html")
	got := raftsimReading(t, h.String(), "check", "-", "--budget", "1", "--picture", picture)
	require.Equal(t, 1, got.code, got.err)
	require.Contains(t, got.out, "-  violation\nlinearizability: key \"x\": "+
		`client 1 read "v2970" (line 3002), expected "v2990"`)
	require.Contains(t, got.out, "tier zones")
	text, err := os.ReadFile(picture)
	require.NoError(t, err)
	require.Contains(t, string(text), "get → &#34;v2970&#34;")
	require.NotContains(t, string(text), "v1000")
}

// What is no history is told line by line with exit code 2; one without an operation proves nothing.
func TestCheckBadHistories(t *testing.T) {
	got := raftsim(t, "check", "testdata/malformed.jsonl")
	require.Equal(t, said{2, "", `testdata/malformed.jsonl: line 2: operation "increment" is unknown, want get, put, append, cas or delete
testdata/malformed.jsonl: line 4: return 6000 is before call 7000
testdata/malformed.jsonl: line 5: not JSON: unterminated object
`}, got)

	got = raftsimReading(t, `{"client":1,"key":"x","operation":"put","argument":"a","result":"","call":1000,"return":3000}
{"client":1,"key":"y","operation":"get","argument":"","result":"","call":2000,"return":4000}
`, "check", "-")
	require.Equal(t, said{2, "",
		"-: line 2: client 1 calls at 2000, while its operation on line 1 is in flight from 1000 to 3000\n"}, got)

	inFolder(t, map[string]string{"empty.jsonl": "\n", "binary.jsonl": "\x00\xff\n", "folder/x": "", "calm.yaml": calm})
	for path, says := range map[string]string{
		"nope.jsonl":   "raftsim: open nope.jsonl: no such file or directory\n",
		"folder":       "skipped 1 other file in folder: x\nraftsim: no history in directory folder; looked for files",
		"binary.jsonl": "binary.jsonl: the file is neither UTF-8 nor UTF-16 with a byte-order mark",
		"calm.yaml":    "calm.yaml: line 2: not JSON",
	} {
		for _, flag := range []string{"--json", "--json=false"} {
			got := raftsim(t, "check", path, flag)
			require.Equal(t, 2, got.code)
			require.Empty(t, got.out)
			require.True(t, strings.HasPrefix(got.err, says), got.err)
		}
	}
	got = raftsim(t, "check", "empty.jsonl")
	require.Equal(t, 4, got.code)
	const why = "nothing was checked: no operation succeeded"
	require.Equal(t, "empty.jsonl  "+why+"\n  0 operations, 0 with unknown outcome; tier witness, 0 steps\n", got.out)
	require.Contains(t, raftsim(t, "check", "empty.jsonl", "--json").out, `"detail":"`+why+`"`)
}

// Several histories are judged one by one, those of a folder as well, and the exit code is that of the worst.
func TestCheckSeveral(t *testing.T) {
	good, err := os.ReadFile("testdata/linearizable.jsonl")
	require.NoError(t, err)
	bad, err := os.ReadFile("testdata/stale-read.jsonl")
	require.NoError(t, err)
	inFolder(t, map[string]string{
		"good/a.jsonl": string(good), "good/b.txt": "0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n",
		"good/notes.md": "no history", "good/.hidden.txt": "x",
		"all/bad.jsonl": string(bad), "all/refused.edn": "{:process 0, :type :invoke, :f :txn, :value [[:r 1 nil] [:w 2 3]]}\n",
		"store/run/history.edn": "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value nil}\n",
		"store/run/results.edn": "{:valid? true}\n", "store/run/jepsen.log": "INFO jepsen.core - Running test\n",
	})
	got := raftsim(t, "check", "good")
	require.Zero(t, got.code, got.err)
	require.Equal(t, `good/a.jsonl  pass
  7 operations, 1 with unknown outcome; tier zones, 0 steps
good/b.txt  pass
  1 operation, 0 with unknown outcome; tier witness, 0 steps
2 histories: 2 linearizable, 0 not linearizable, 0 inconclusive, 0 not checked
`, got.out)

	got = raftsim(t, "check", "all", "good/a.jsonl")
	require.Equal(t, 1, got.code)
	require.Contains(t, got.out, "3 histories: 1 linearizable, 1 not linearizable, 0 inconclusive, 1 not checked\n")
	require.True(t, strings.HasPrefix(got.err, "all/refused.edn: line 1: the transaction [[:r 1 nil] [:w 2 3]]"), got.err)
	require.Equal(t, 1, strings.Count(got.err, "\n"), "advice is for a single history: %s", got.err)
	require.Equal(t, 2, raftsim(t, "check", "all/refused.edn", "good").code)

	require.Contains(t, raftsim(t, "check", "store").out, "store/run/history.edn  pass\n", "what lies beside Jepsen's history is none")
	got = raftsim(t, "check", "good", "--picture", "p.html")
	require.Equal(t, 2, got.code)
	require.Contains(t, got.err, "--picture needs exactly one history, found 2")
}

// Returning 0 for an absent key is a bug, unless the user says that keys start at 0.
func TestCheckInitial(t *testing.T) {
	const read = "{:process 0, :type :invoke, :f :read, :value nil}\n{:process 0, :type :ok, :f :read, :value 0}\n"
	got := raftsimReading(t, read, "check", "-")
	require.Equal(t, 1, got.code)
	require.Contains(t, got.out, "the initial value is nil; passes with --initial 0")
	require.Zero(t, raftsimReading(t, read, "check", "-", "--initial", "0").code)
	require.Equal(t, 1, raftsimReading(t, read, "check", "-", "--initial", "").code)
	require.Equal(t, 1, raftsimReading(t, read, "check", "-", "--initial", "7").code)
}

// The report of etcd's robustness tests is one history, of which each client has a part.
func TestCheckReportOfEtcd(t *testing.T) {
	const put = `{"ClientId":1,"Input":{"Type":"txn","Txn":{"OperationsOnSuccess":[{"Type":"put-operation","Put":{"Key":"a","Value":{"Value":"1"}}}]}},` +
		`"Call":10,"Output":{"Txn":{"Results":[{}]},"Revision":2},"Return":20}`
	const get = `{"ClientId":2,"Input":{"Type":"range","Range":{"Start":"a"}},` +
		`"Call":30,"Output":{"Range":{"KVs":[{"Key":"a","Value":{"Value":"1"},"ModRevision":2}],"Count":1},"Revision":2},"Return":40}`
	inFolder(t, map[string]string{"report/client-1/operations.json": put + "\n", "report/client-2/operations.json": get + "\n", "report/client-2/watch.json": "{}"})
	for _, path := range []string{"report", "report/client-2/operations.json"} {
		got := raftsim(t, "check", path)
		require.Zero(t, got.code, got.out+got.err)
		require.Contains(t, got.out, "report  pass\n")
	}
	require.Equal(t, 1, raftsimReading(t, get, "check", "-").code, "alone it has read what nobody wrote")
}

func TestCheckDoesNotPassWhatItDidNotCheck(t *testing.T) {
	inFolder(t, map[string]string{
		"runs/history.edn":  "[0 :invoke :read] [0 :ok :read nil]",
		"runs/timeouts.edn": "[0 :invoke :write 1] [0 :info :write 1]",
	})
	got := raftsim(t, "check", "runs", "--json")
	require.Equal(t, 4, got.code)
	require.Contains(t, got.out, `"verdict":"pass"`)
	require.Contains(t, got.out, `"verdict":"empty"`)

	const written, refused = "[0 :invoke :write 1] [0 :ok :write 1]", "[0 :invoke :write 1] [0 :fail :write 1]"
	for history, want := range map[string]said{
		written: {code: 4, out: "no read succeeded"},
		refused + "[1 :invoke :read] [1 :ok :read nil]": {code: 4, out: "no write succeeded"},
		refused + "[1 :invoke :read] [1 :ok :read 1]":   {code: 1, out: "violation"},
	} {
		got := raftsimReading(t, history, "check", "-")
		require.Equal(t, want.code, got.code, history)
		require.Contains(t, got.out, want.out)
	}
}

func TestCheckReportsAWatchThatGoesBack(t *testing.T) {
	got := raftsim(t, "check", "testdata/watch-goes-back")
	require.Equal(t, console.ExitViolation, got.code)
	require.Contains(t, got.out, `watch: the watch of "k" (client-1/watch.json:1) received revision 3 after revision 4`)
}
