package mutation_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
)

const head = "about: a\nsource: b\nproperty: monotonic\n\n"

func TestAMutantIsReadAsWritten(t *testing.T) {
	m, err := mutation.Parse("faults/two-edits.mutant", []byte(`# a comment
about: What is broken,
  told in two lines.
source: Raft paper §5.2
property: election-safety

--- raft/core.go
 stays
-	goes

+	comes

 stays, too

@@
-elsewhere
--- raft/log.go
 here
+more
`))
	require.NoError(t, err)
	require.Equal(t, &mutation.Mutant{
		Name: "two-edits", Path: "faults/two-edits.mutant", Argument: "faults/two-edits.mutant",
		About: "What is broken, told in two lines.", Source: "Raft paper §5.2", Property: "election-safety",
		Edits: []mutation.Edit{
			{File: "raft/core.go", Line: 7, Old: "stays\n\tgoes\n\n\nstays, too\n", New: "stays\n\n\tcomes\n\nstays, too\n"},
			{File: "raft/core.go", Line: 15, Old: "elsewhere\n"},
			{File: "raft/log.go", Line: 17, Old: "here\n", New: "here\nmore\n"},
		},
	}, m)

	again, err := mutation.Parse("x.mutant", []byte("about: a\r\nsource: b\r\nproperty: monotonic\r\n--- a.go\r\n-x\r\n+y\r\n"))
	require.NoError(t, err)
	require.Equal(t, []mutation.Edit{{File: "a.go", Line: 4, Old: "x\n", New: "y\n"}}, again.Edits)
}

func TestWhatIsNoMutant(t *testing.T) {
	for _, c := range []struct{ name, text, says string }{
		{"x.mutant", "", "x.mutant: about is missing"},
		{"x.mutant", "about: a\nproperty: monotonic\n--- a.go\n-x\n", "x.mutant: source is missing"},
		{"x.mutant", head, "x.mutant: no edits; start one with a line like --- raft/core.go"},
		{"x.mutant", head + "--- a.go\n x\n", "x.mutant:5: the edit changes nothing"},
		{"x.mutant", head + "--- a.go\n-x\n+x\n", "x.mutant:5: the edit changes nothing"},
		{"x.mutant", head + "--- a.go\n--- b.go\n-x\n", "x.mutant:5: the edit changes nothing"},
		{"x.mutant", head + "--- a.go\n+x\n", "x.mutant:5: the edit has no position"},
		{"x.mutant", head + "--- a.go\nx\n", "x.mutant:6: each line of an edit must begin with a space, - or +"},
		{"x.mutant", head + "--- ../a.go\n-x\n", `x.mutant:5: "../a.go" is not a path within the checkout`},
		{"x.mutant", head + "--- /a.go\n-x\n", `x.mutant:5: "/a.go" is not a path within the checkout`},
		{"x.mutant", head + "--- raft//a.go\n-x\n", `x.mutant:5: "raft//a.go" is not a path within the checkout`},
		{"x.mutant", head + "--- a_test.go\n-x\n", "x.mutant:5: a_test.go is not a non-test Go file"},
		{"x.mutant", head + "--- go.mod\n-x\n", "x.mutant:5: go.mod is not a non-test Go file"},
		{"x.mutant", "about: a\nsource: b\nproperty: tidiness\n--- a.go\n-x\n",
			`x.mutant: unknown property "tidiness"; want one of election-safety,`},
		{"x.mutant", "about: a\nabout: b\n", "x.mutant:2: about is given twice"},
		{"x.mutant", "auhtor: a\n", "x.mutant:1: want about:, source:, property:, or --- and a file"},
		{"x.mutant", "  a\n", "x.mutant:1: continuation line without"},
		{"x.yaml", head + "--- a.go\n-x\n", "x.yaml: want a name like quorum-third.mutant"},
		{"No Name.mutant", head + "--- a.go\n-x\n", "No Name.mutant: want a name like"},
	} {
		_, err := mutation.Parse(c.name, []byte(c.text))
		require.ErrorContains(t, err, c.says, "%q", c.text)
	}
}

func TestAMutantAppliesWhereItsLinesStandOnce(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(root, "a.go"), []byte("one\ntwo\n\tone\nthree\nfour\nthree\n"), 0o666))
	apply := func(edits string) (string, error) {
		m, err := mutation.Parse("x.mutant", []byte(head+edits))
		require.NoError(t, err)
		files, err := m.Apply(root)
		if err != nil {
			require.Empty(t, files)
			return "", err
		}
		require.Len(t, files, 1)
		return string(files["a.go"]), nil
	}

	for edits, want := range map[string]string{
		"--- a.go\n-one\n+1\n":                 "1\ntwo\n\tone\nthree\nfour\nthree\n",
		"--- a.go\n-four\n":                    "one\ntwo\n\tone\nthree\nthree\n",
		"--- a.go\n four\n+five\n":             "one\ntwo\n\tone\nthree\nfour\nfive\nthree\n",
		"--- a.go\n-four\n-three\n":            "one\ntwo\n\tone\nthree\n",
		"--- a.go\n-four\n+4\n@@\n-one\n+1\n":  "1\ntwo\n\tone\nthree\n4\nthree\n",
		"--- a.go\n-two\n+one\n@@\n-one\n+1\n": "1\none\n\tone\nthree\nfour\nthree\n",
	} {
		got, err := apply(edits)
		require.NoError(t, err, edits)
		require.Equal(t, want, got, edits)
	}
	for edits, says := range map[string]string{
		"--- a.go\n-five\n":                      "mutant x no longer applies: a.go, edit at x.mutant:5: the original lines",
		"--- a.go\n-ne\n":                        "the original lines were not found", // not a whole line
		"--- a.go\n-one\n-two\n-three\n":         "the original lines were not found",
		"--- a.go\n-three\n":                     "the original lines occur 2 times in a.go; add context lines",
		"--- b.go\n-five\n":                      "b.go, edit at x.mutant:5: no such file",
		"--- a.go\n-one\n two\n@@\n-two\n+zwo\n": "two edits overlap; merge them",
	} {
		_, err := apply(edits)
		require.ErrorContains(t, err, says, edits)
	}
	kept, err := os.ReadFile(filepath.Join(root, "a.go"))
	require.NoError(t, err)
	require.Equal(t, "one\ntwo\n\tone\nthree\nfour\nthree\n", string(kept), "the sources are left alone")
}

func TestMutantFindsMovedLinesInItsPackage(t *testing.T) {
	root := t.TempDir()
	require.NoError(t, os.CopyFS(root, fstest.MapFS{
		"p/a.go":      {Data: []byte("stays\n")},
		"p/b.go":      {Data: []byte("stays\nmoved\ntwice\n")},
		"p/c.go":      {Data: []byte("twice\n")},
		"p/c_test.go": {Data: []byte("moved\noutside\n")},
		"p/sub/d.go":  {Data: []byte("moved\noutside\n")},
	}))
	apply := func(edits string) (map[string][]byte, error) {
		m, err := mutation.Parse("x.mutant", []byte(head+edits))
		require.NoError(t, err)
		return m.Apply(root)
	}
	for edits, want := range map[string]map[string][]byte{
		"--- p/a.go\n-stays\n+x\n@@\n-moved\n":     {"p/a.go": []byte("x\n"), "p/b.go": []byte("stays\ntwice\n")},
		"--- p/gone.go\n-moved\n":                  {"p/b.go": []byte("stays\ntwice\n")},
		"--- p/a.go\n-moved\n--- p/b.go\n-twice\n": {"p/b.go": []byte("stays\n")},
	} {
		got, err := apply(edits)
		require.NoError(t, err, edits)
		require.Equal(t, want, got, edits)
	}
	for edits, want := range map[string]string{
		"--- p/a.go\n-twice\n":                     "the original lines occur 2 times in p/b.go, p/c.go",
		"--- p/a.go\n-outside\n":                   "the original lines were not found in its package",
		"--- gone/a.go\n-moved\n":                  "no such file",
		"--- p/a.go\n-moved\n--- p/b.go\n-moved\n": "two edits overlap",
	} {
		_, err := apply(edits)
		require.ErrorContains(t, err, want, edits)
	}
}
