package commands

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

// failingFollowUps makes a campaign's first warning appear in a follow-up that fails, so that both need its file.
func failingFollowUps(t *testing.T) scenarios.Options {
	t.Helper()
	warned := warnedRuns(t, panicking())
	return scenarios.Options{Elsewhere: func(path string, source []byte, seed uint64, o scenarios.Options) verdict.Result {
		r := warned.Elsewhere(path, source, seed, o)
		if source != nil {
			r.Deviations = []verdict.Failure{{ID: "promises/election-early", Property: "promises", Code: "election-early"}}
		}
		return r
	}}
}

var printedRun = regexp.MustCompile(`raftsim ((?:replay|shrink) \S+ --seed \d+)`)

// requireCommandsLoad runs the printed commands without the bug, so each must find its scenario and see it pass.
func requireCommandsLoad(t *testing.T, out string) {
	t.Helper()
	require.Contains(t, out, "follow-up-4.yaml --seed 4")
	for _, printed := range printedRun.FindAllStringSubmatch(out, -1) {
		_, scenario, _ := strings.Cut(printed[1], " ")
		exits(t, console.ExitPass, "run "+scenario)
	}
}

func TestFollowUpsAreSavedWhereverTheResultsGo(t *testing.T) {
	for _, c := range []struct{ flag, path string }{
		{"out", "results/night.jsonl"}, {"out", "../beside/night.jsonl"}, {"out", "ROOT/beside/night.jsonl"},
		{"resume", "results/night.jsonl"}, {"resume", "ROOT/beside/night.jsonl"},
	} {
		t.Run(c.flag+" "+c.path, func(t *testing.T) {
			inFolder(t, map[string]string{"work/results/other": "", "beside/other": ""})
			root, err := os.Getwd()
			require.NoError(t, err)
			campaign := func(flag, path string, count int) string {
				f := fuzzFlags{strategy: fuzz.Timeouts, now: time.Now, options: failingFollowUps(t)}
				f.count.Value = count
				results := &f.out
				if flag == "resume" {
					results = &f.resume
				}
				results.Value = path
				results.Given = true
				got := running(t.Context(), func(ctx context.Context, s console.Streams) error { return fuzzWorlds(ctx, s, f) })
				require.Equal(t, console.ExitViolation, got.code, got.err)
				require.Contains(t, got.out, fmt.Sprintf("%d runs", count))
				return got.out
			}
			t.Chdir("work")
			path := strings.Replace(c.path, "ROOT", root, 1)
			requireCommandsLoad(t, campaign(c.flag, path, 5))
			requireCommandsLoad(t, exits(t, console.ExitViolation, "merge "+path))

			// The results are fetched from another machine, and the campaign goes on elsewhere.
			require.NoError(t, os.Rename(filepath.Dir(path), filepath.Join(root, "moved")))
			t.Chdir(root)
			requireCommandsLoad(t, exits(t, console.ExitViolation, "merge moved/night.jsonl"))
			requireCommandsLoad(t, campaign("resume", "moved/night.jsonl", 6))
		})
	}
}
