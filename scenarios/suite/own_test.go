package suite

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOwnFilesAreNotSkipped(t *testing.T) {
	const stop = "timeline: [{during: 500ms..800ms, stop: all}]\nexpect: [{elections: \"> 9\"}]\n"
	files := map[string]string{
		Folder + "/a/b/deep.yml": own + stop,
		Folder + "/other.yaml":   own + "subject: other v1\n",
		Folder + "/mutant.yaml":  own + "mutant: quorum-third\n",
	}
	out, err := inTest(t, "sound", files, "-test.run=TestExample/testdata", "-test.short")
	require.Error(t, err)
	for _, name := range []string{"a/b/deep", "other", "mutant"} {
		require.Contains(t, out, "--- FAIL: TestExample/testdata/scenarios/"+name+" ")
	}
	require.Contains(t, out, "cannot check counts")
	require.Contains(t, out, "4 of 4 runs failed")
	require.Contains(t, out, "recorded with other v1, but this program tests example v1")
	require.Contains(t, out, "needs the mutant quorum-third")
}

func TestLinksAreFollowedOnce(t *testing.T) {
	dir, elsewhere := t.TempDir(), t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(elsewhere, "a.yaml"), []byte(own), 0o666))
	if err := os.Symlink(elsewhere, filepath.Join(dir, "link")); err != nil {
		t.Skip(err)
	}
	require.NoError(t, os.Symlink(dir, filepath.Join(elsewhere, "back")))
	found, err := owned([]string{dir, dir})
	require.NoError(t, err)
	require.Equal(t, []string{filepath.Join(dir, "link", "a.yaml")}, found.Paths)
}

func TestFailureBeforeAStuckRunIsPrinted(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for a timeout")
	}
	files := map[string]string{
		Folder + "/a.yaml": own + "expect: [{elections: \"> 9\"}]\n",
		Folder + "/b.yaml": own + "cluster: {nodes: 5}\n",
	}
	const failure = "TestExample/testdata/scenarios/a: testdata/scenarios/a.yaml:4: expected"
	var out string
	// The time kept for reporting grows with -timeout, and a stall of the machine can use up a short one.
	for _, limit := range []string{"4s", "4s", "2m"} {
		var err error
		out, err = inTest(t, "stuck", files, "-test.run=TestExample/testdata", "-test.timeout="+limit)
		require.Error(t, err)
		if strings.Contains(out, failure) {
			break
		}
	}
	require.Contains(t, out, failure)
	require.Contains(t, out, "-raftsim.seed 1\n")
}
