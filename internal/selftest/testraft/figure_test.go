package main_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/figure"
	"raftsim/internal/generate/cases"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// unsaving lists the bugs with which a node's file lacks entries that it has acknowledged. Messages cannot show that,
// which is why such entries are drawn as inferred.
var unsaving = []string{
	"entries-not-saved", "truncation-not-saved", "saved-after-reply", "no-file-sync", "no-dir-sync",
	"prev-index-unchecked", "conflict-kept",
}

// The logs in a report's figure must be those in the nodes' files. -matrix tests every bug.
func TestDrawnLogsMatchTheFiles(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file, bugs := buildServer(t), []string{"prev-term-unchecked", "no-log-comparison", "entries-not-saved"}
	if *matrix {
		bugs = slices.Sorted(maps.Keys(revealing))
	}
	for _, bug := range bugs {
		t.Run(bug, func(t *testing.T) {
			under, err := server.Open(file, "-bug="+bug)
			require.NoError(t, err)
			f, err := scenarios.LoadFor(under, cases.RuleGroup+"/"+revealing[bug][0])
			require.NoError(t, err)
			o := scenarios.Options{Subject: under}
			r := f.Run(1, o)
			for r.Verdict == scenarios.Pass && r.Seed < 4 {
				r = f.Run(r.Seed+1, o)
			}
			again := f.Again(&r, o)
			drawn := again.Figure(new(again.Explain()))
			t.Logf("%s has a figure: %v", r.ID, drawn != nil)
			if drawn == nil || drawn.Logs == nil {
				require.True(t, *matrix, "no logs were drawn for %s", r.Line())
				return
			}
			known, rows := 0, drawn.Logs.Rows
			for _, row := range rows {
				base, terms := savedLog(t, f, r.Seed, o, row)
				for _, c := range row.Cells {
					if bug == "prev-term-unchecked" && c.Index == drawn.Logs.Index {
						require.NotZero(t, c.Term, "both nodes have sent or acknowledged an entry there")
					}
					switch {
					case c.Index <= base, c.Evidence == figure.Unknown:
					case c.Evidence == figure.Inferred && slices.Contains(unsaving, bug):
					case c.Evidence == figure.Lacking:
						require.NotEqual(t, rows[0].Cells[c.Index-row.Cells[0].Index].Term, terms[c.Index])
					default:
						known++
						require.Equal(t, terms[c.Index], c.Term, "%v %s: %+v", row.Node, row.Label, c)
					}
				}
			}
			t.Logf("%d cells match", known)
			require.True(t, known > 0 || *matrix)
		})
	}
}

// savedLog returns the index of the snapshot and the later entries' terms in a node's file, at the moment of a row.
func savedLog(t *testing.T, f scenarios.File, seed uint64, o scenarios.Options,
	row figure.LogRow) (raftdef.Index, map[raftdef.Index]raftdef.Term) {
	dir := t.TempDir()
	o.StopAtEvent = row.Event
	o.AtEnd = func(r *scenarios.Run) {
		require.NoError(t, r.World().Resource().(interface{ SaveData(string) error }).SaveData(dir))
	}
	f.Run(seed, o)
	require.DirExists(t, filepath.Join(dir, row.Node.String()))
	var log struct {
		Snapshot struct{ Index raftdef.Index }
		Entries  []struct{ Term raftdef.Term }
	}
	if text, err := os.ReadFile(filepath.Join(dir, row.Node.String(), "log.json")); err == nil && json.Valid(text) {
		require.NoError(t, json.Unmarshal(text, &log))
	}
	terms := map[raftdef.Index]raftdef.Term{}
	for k, e := range log.Entries {
		terms[log.Snapshot.Index+1+raftdef.Index(k)] = e.Term
	}
	return log.Snapshot.Index, terms
}
