package auto

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestResultsGoOnAfterAKill(t *testing.T) {
	path := filepath.Join(t.TempDir(), "results.jsonl")
	w := &Woven{Files: map[string][]byte{"raft/core.go": []byte("package raft\n")}}
	one, two := Result{Change: "one", File: "a.go", Verdict: Killed, Property: "refinement", Runs: 3}, Result{Change: "two", File: "a.go", Verdict: Survived}
	r, err := Resume(path, w)
	require.NoError(t, err)
	require.Empty(t, r.Known)
	require.NoError(t, r.Add(&one))
	require.NoError(t, r.Close())

	text, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, append(text, `{"change":"tw`...), 0o666))
	r, err = Resume(path, w)
	require.NoError(t, err)
	require.Equal(t, map[string]Result{"one": one}, r.Known)
	require.NoError(t, r.Add(&two))
	require.NoError(t, r.Close())

	// The files of two shards are one when they are put together.
	text, err = os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, append(text, text...), 0o666))
	r, err = Resume(path, w)
	require.NoError(t, err)
	require.Equal(t, map[string]Result{"one": one, "two": two}, r.Known)
	require.NoError(t, r.Close())

	_, err = Resume(path, &Woven{})
	require.ErrorContains(t, err, path+":1: these results are for different source code")
	for _, junk := range []string{"nonsense\n", "{}\n", `{"change":"one"}` + "\n"} {
		require.NoError(t, os.WriteFile(path, []byte(junk), 0o666))
		_, err = Resume(path, w)
		require.ErrorContains(t, err, path+":1: not a result", junk)
		left, err := os.ReadFile(path)
		require.NoError(t, err)
		require.Equal(t, junk, string(left), "a file of something else stays as it is")
	}
}

func TestEquivalentsHaveReasons(t *testing.T) {
	all, err := readEquivalents("# a comment\n\nThe same\nin two ways.\n\ta.go f: x → y\n\ta.go f: y → x\nAnother.\n\tb.go g: x → y\n")
	require.NoError(t, err)
	require.Equal(t, map[string]string{"a.go f: x → y": "The same in two ways.", "a.go f: y → x": "The same in two ways.", "b.go g: x → y": "Another."}, all)
	_, err = readEquivalents("\ta.go f: x → y\n")
	require.ErrorContains(t, err, "equivalent.txt:1: a reason must precede")
	_, err = readEquivalents("Why.\n\ta\nWhy not.\n\ta\n")
	require.ErrorContains(t, err, "equivalent.txt:4: duplicate mutation")
	_, err = readEquivalents(equivalent)
	require.NoError(t, err)
}

func TestScoresLeaveOutEquivalents(t *testing.T) {
	files, all := Sum([]Result{{File: "b.go", Verdict: Killed}, {File: "a.go", Verdict: Equivalent}, {File: "b.go", Verdict: Survived},
		{File: "b.go", Verdict: Unreached}, {File: "a.go", Verdict: Killed}})
	require.Equal(t, []Score{{File: "a.go", Killed: 1, Equivalent: 1}, {File: "b.go", Killed: 1, Survived: 1, Unreached: 1}}, files)
	require.Equal(t, Score{Killed: 2, Survived: 1, Unreached: 1, Equivalent: 1}, all)
	require.Equal(t, 333, files[1].Permille())
	require.Equal(t, 1000, files[0].Permille())
	require.Equal(t, 1000, (&Score{}).Permille())
}

func TestSamplesGrowAndStay(t *testing.T) {
	w := &Woven{}
	for i := range 300 {
		file := "raft/wal/log.go"
		if i >= 200 {
			file = "raft/kv/store.go"
		}
		w.Changes = append(w.Changes, Change{Number: i + 1, File: file, Func: "f", Was: "x", Is: string(rune('a' + i))})
	}
	small, large := w.Sample(20), w.Sample(150)
	require.Len(t, small, 40)
	require.Len(t, large, 250)
	inWAL := 0
	for n := range small {
		require.True(t, large[n])
		if n <= 200 {
			inWAL++
		}
	}
	require.Equal(t, 20, inWAL)
	w.Changes = w.Changes[1:]
	require.LessOrEqual(t, len(without(w.Sample(20), small)), 1, "a change that is gone alters no more than it has to")
}

func without(a, b map[int]bool) (left []int) {
	for n := range a {
		if !b[n] {
			left = append(left, n)
		}
	}
	return left
}
