package commands

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

const (
	goodEDN  = writeEDN + readEDN
	staleEDN = writeEDN + "[0 :invoke :write 2]\n[0 :ok :write 2]\n" + readEDN
	writeEDN = "[0 :invoke :write 1]\n[0 :ok :write 1]\n"
	readEDN  = "[1 :invoke :read nil]\n[1 :ok :read 1]\n"
)

func gzipped(t *testing.T, text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, err := io.WriteString(w, text)
	require.NoError(t, errors.Join(err, w.Close()))
	return out.String()
}

func tarred(t *testing.T, text string) string {
	var out bytes.Buffer
	w := tar.NewWriter(&out)
	require.NoError(t, w.WriteHeader(&tar.Header{Name: "history.txt", Size: int64(len(text))}))
	_, err := io.WriteString(w, text)
	require.NoError(t, errors.Join(err, w.Close()))
	return out.String()
}

func zipped(t *testing.T, text string) string {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	file, err := w.Create("history.edn")
	require.NoError(t, err)
	_, err = io.WriteString(file, text)
	require.NoError(t, errors.Join(err, w.Close()))
	return out.String()
}

func TestEveryCommandFollowsLinksOnce(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": tooEarly})
	mysim(t, broken(), "fuzz", "--count", "6", "--out", "r.jsonl")
	results := contentOf(t, "r.jsonl")
	for _, c := range []struct{ command, name, text, once string }{
		{"check", "h.edn", staleEDN, "runs/latest/h.edn  violation"},
		{"run", "x.yaml", tooEarly, "3 runs"},
		{"merge", "r.jsonl", results, "1 file: 6 runs"},
		{"retest --failed 1/1", "x.yaml", tooEarly, "still fails: runs/latest/x.yaml"},
	} {
		inFolder(t, map[string]string{"elsewhere/" + c.name: c.text, "runs/README.md": "notes"})
		for link, target := range map[string]string{
			"runs/latest": "../elsewhere", "runs/tuesday": "../elsewhere", "runs/loop": ".", "elsewhere/back": "../runs",
			"runs/gone": "../nowhere", "runs/self": "self",
		} {
			require.NoError(t, os.Symlink(target, link))
		}
		out := exits(t, console.ExitViolation, c.command+" runs")
		require.Contains(t, out, c.once)
		require.NotContains(t, out, "tuesday")
		require.Contains(t, out, "skipped runs/gone, which is a broken link")
		require.Contains(t, out, "skipped runs/self, which is a broken link")
		require.Regexp(t, `skipped 1 other file in runs: README.md\n`, out)
	}
}

func TestMergeAndRetestFindResultsByContent(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm, "r/sub/empty": ""})
	mysim(t, mine("v2"), "fuzz", "x.yaml", "--count", "1", "--out", "r/a.jsonl")
	mysim(t, broken(), "fuzz", "--count", "6", "--out", "r/sub/b.json")
	saveAs(t, "r/old.jsonl.gz", gzipped(t, contentOf(t, "r/a.jsonl")))
	for _, command := range []string{"merge", "retest"} {
		got := mysim(t, broken(), command, "r")
		require.Equal(t, console.ExitViolation, got.code, got.err)
		require.Contains(t, got.err, "skipped r/old.jsonl.gz, which is a compressed file or an archive")
	}
	require.Contains(t, exits(t, console.ExitUsage, "merge r/old.jsonl.gz"), "unpack it first")
}

func TestRunNamesScenariosWithAnotherExtension(t *testing.T) {
	inFolder(t, map[string]string{"d/a.yaml": calm, "d/b.yaml.txt": tooEarly, "d/.c.yaml": tooEarly + "typo: 1\n"})
	out := exits(t, console.ExitPass, "run d")
	require.Contains(t, out, "skipped d/b.yaml.txt, which is a scenario with another extension")
	require.Contains(t, out, "skipped d/.c.yaml, which is hidden and not a valid scenario")
}

func TestCheckReadsCompressedHistories(t *testing.T) {
	// bzip2 of staleEDN; the standard library has no compressor.
	const bzipped = "\x42\x5a\x68\x39\x31\x41\x59\x26\x53\x59\xbf\xb8\x92\xed\x00\x00\x17\xdb\x80\x00\x10\x40\x00\x70" +
		"\x10\x00\x0a\x26\x2d\x95\x80\x20\x00\x48\x48\xa8\x33\x4d\x4d\x06\x98\x24\xa0\x00\x00\xa8\xad\x21" +
		"\x4a\x0d\x97\xdd\xb1\xf1\x22\x84\x04\x0a\xaa\xc7\x70\x5c\xc0\x4a\xc1\xf7\xa9\xa1\xc1\x73\x0c\x4f" +
		"\x5d\x4c\x3c\x0e\x09\x27\x07\xc5\xdc\x91\x4e\x14\x24\x2f\xee\x24\xbb\x40"
	half := len(staleEDN) / 2
	for name, text := range map[string]string{
		"history.edn.gz": gzipped(t, staleEDN), "history.edn": gzipped(t, staleEDN), "monday.gz": gzipped(t, staleEDN),
		"joined.edn.gz": gzipped(t, staleEDN[:half]) + gzipped(t, staleEDN[half:]), "history.edn.bz2": bzipped,
	} {
		inFolder(t, map[string]string{"runs/good.edn": goodEDN, "runs/" + name: text})
		require.Contains(t, exits(t, console.ExitViolation, "check runs"), "client 1 read 1 (line 6), expected 2", name)
		require.Equal(t, console.ExitViolation, raftsimReading(t, text, "check", "-").code, name)
	}
}

func TestCheckReadsCompressedRuns(t *testing.T) {
	report := "testdata/watch-goes-back/client-1/"
	inFolder(t, map[string]string{
		"etcd/client-1/operations.json.gz": gzipped(t, contentOf(t, report+"operations.json")),
		"etcd/client-1/watch.json.gz":      gzipped(t, contentOf(t, report+"watch.json")),
		"jepsen/history.edn.gz":            gzipped(t, staleEDN),
		"jepsen/results.edn.gz":            gzipped(t, "{:valid? false}"),
	})
	require.Contains(t, exits(t, console.ExitViolation, "check etcd"), "received revision 3 after revision 4")
	require.NotContains(t, exits(t, console.ExitViolation, "check jepsen"), "2 histories")
}

func TestTruncatedHistoryIsAnError(t *testing.T) {
	own := contentOf(t, "testdata/linearizable.jsonl")
	for _, text := range []string{goodEDN, "0 :invoke :write 1\n0 :ok :write 1\n", own} {
		whole := gzipped(t, text)
		for size := 2; size < len(whole); size++ {
			got := raftsimReading(t, whole[:size], "check", "-")
			require.Equal(t, console.ExitUsage, got.code, "%d bytes", size)
			require.Contains(t, got.err, "the gzip data is truncated or corrupt")
		}
	}
	// The damage lies beyond the part from which the format is detected.
	line := `{"client":1,"key":"x","operation":"get","result":"","call":1,"return":1}` + "\n"
	for _, text := range []string{goodEDN, line} {
		whole := gzipped(t, strings.Repeat(text, 10_000))
		got := raftsimReading(t, whole[:len(whole)-1], "check", "-")
		require.Equal(t, console.ExitUsage, got.code)
		require.Contains(t, got.err, "the gzip data is truncated or corrupt")
	}
}

func TestCheckNamesWhatItDoesNotRead(t *testing.T) {
	inFolder(t, map[string]string{
		"runs/good.edn": goodEDN, "runs/a.zip": zipped(t, staleEDN), "runs/b.tar.gz": gzipped(t, tarred(t, staleEDN)),
		"runs/jepsen.log.1": staleEDN, "runs/.old/history.edn": staleEDN, "c.edn.xz": "\xfd7zXZ\x00 data",
		"runs/j/history.edn": goodEDN, "runs/j/results.edn": "{}", "runs/j/history.txt": goodEDN,
		"runs/j/second.edn": staleEDN,
	})
	out := exits(t, console.ExitPass, "check runs")
	for _, want := range []string{
		"skipped runs/a.zip, which is a compressed file or an archive", "skipped runs/b.tar.gz, which is a compressed",
		"skipped runs/jepsen.log.1, which looks like a history", "skipped runs/.old/history.edn, which looks like a",
		"skipped runs/j/second.edn, which looks like a history", "2 other files in runs: j/history.txt, j/results.edn",
	} {
		require.Contains(t, out, want)
	}
	require.Contains(t, exits(t, console.ExitUsage, "check runs/a.zip"), "this is a zip archive; unpack it first")
	require.Contains(t, exits(t, console.ExitUsage, "check runs/b.tar.gz"), "this is a tar archive; unpack it first")
	require.Contains(t, exits(t, console.ExitUsage, "check c.edn.xz"), "does not read xz compression")
}

func TestCheckAsksWhatLockValuesMean(t *testing.T) {
	locks := func(first, second string) string {
		return "[0 :invoke :acquire " + first + "]\n[0 :ok :acquire]\n" +
			"[1 :invoke :acquire " + second + "]\n[1 :ok :acquire]\n"
	}
	inFolder(t, map[string]string{
		"two.edn": locks(":a", ":b"), "one.edn": locks(":a", ":a"), "owners.edn": locks("0", "1"),
	})
	require.Contains(t, exits(t, console.ExitUsage, "check two.edn"), "pass --lock-value name: linearizable")
	require.Contains(t, exits(t, console.ExitPass, "check two.edn --lock-value name"), "two.edn  pass\n")
	require.Contains(t, exits(t, console.ExitViolation, "check two.edn --lock-value ignore"), "two.edn  violation\n")
	require.Contains(t, exits(t, console.ExitViolation, "check one.edn --lock-value name"), `acquired lock "a" (line 4)`)
	require.Contains(t, exits(t, console.ExitViolation, "check one.edn"), "one.edn  violation\n")
	require.Contains(t, exits(t, console.ExitViolation, "check owners.edn"), "owners.edn  violation\n")
	require.Contains(t, exits(t, console.ExitUsage, "check two.edn --lock-value owner"), "want name or ignore")
}

func TestCorpusNamesOtherFilesAndKeepsItsOwn(t *testing.T) {
	inFolder(t, map[string]string{"c/kept-0001.yaml": calm, "c/mine.yaml": calm})
	out := exits(t, console.ExitPass, "fuzz --strategy guided --corpus c --count 20")
	require.Contains(t, out, "skipped c/mine.yaml, which is not named like kept-0001.yaml")
	require.FileExists(t, "c/kept-0002.yaml")
	require.Equal(t, calm, contentOf(t, "c/kept-0001.yaml"))
}
