package script_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// places lists the lines and rounds of a scenario's entries and written expectations.
func places(s *script.Scenario) (all []int) {
	for _, e := range s.Timeline {
		all = append(all, e.Position.Line, e.Round)
	}
	for _, e := range s.Expect {
		if _, mayBeImplied := e.Want.(script.Always); !mayBeImplied {
			all = append(all, e.Position.Line)
		}
	}
	return all
}

func checkRewrite(t *testing.T, src []byte, roster script.Roster, settings ...script.Setting) {
	t.Helper()
	original, err := roster.Read("x.yaml", src, nil)
	require.NoError(t, err)
	want, err := roster.Read("x.yaml", src, settings)
	require.NoError(t, err)
	text, err := script.Rewrite("x.yaml", src, roster, settings)
	require.NoError(t, err)
	got, err := script.Read("x.yaml", text)
	require.NoError(t, err, string(text))
	require.Equal(t, string(script.Format(want)), string(script.Format(got)))
	require.Equal(t, places(original), places(got), string(text))
}

func TestRewriteKeepsTheLinesOfEveryFile(t *testing.T) {
	files, err := filepath.Glob("testdata/good/*.yaml")
	require.NoError(t, err)
	for _, name := range append(files, script.BuiltInFiles(t, "*.yaml", "*/*.yaml")...) {
		src, err := os.ReadFile(name)
		require.NoError(t, err)
		checkRewrite(t, src, script.Roster{}, script.Setting{Key: "cluster.max_reads", Value: "7"})
	}
}

func TestRewriteKeepsTheLinesOfReplacedItemsAndServices(t *testing.T) {
	roster := script.Roster{Size: 5, Services: map[string]raftdef.NodeID{"db": 4, "c1": 2}}
	for _, src := range []string{
		"# comment\n---\nname: x\nabout: |\n  a, b\n  c\nduration: 5s\nseeds: 3,9\nknobs: {batch: {db: 1}}\n" +
			"timeline:\n-\n  at: 1s\n  crash: n1\n- {\n  at: 2s, partition: [[db, c1], rest]}\nexpect:\n  leader: db\n",
		"{name: x, duration: 5s,\r\n timeline: [\r\n{at: 1s, crash: n1},\r\n\r\n{at: 2s, pause: service(db)}]}",
	} {
		checkRewrite(t, []byte(src), roster, script.Setting{Key: "timeline.0", Value: "at: 1s\npause: n5"})
	}
}
