package sweep

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func runSweep(t *testing.T, name string, seeds uint64, vary ...string) *Sweep {
	t.Helper()
	return runSweepOf(t, nil, name, seeds, vary...)
}

func runSweepOf(t *testing.T, raft *subject.Subject, name string, seeds uint64, vary ...string) *Sweep {
	t.Helper()
	o := scenarios.SweepOptions{Run: scenarios.Options{Subject: raft}}
	base, err := scenarios.Load(name)
	require.NoError(t, err)
	axes := make([]Axis, len(vary))
	for i, text := range vary {
		axes[i], err = ParseAxis(text)
		require.NoError(t, err)
	}
	s, err := New(base, nil, axes, script.Seeds{{First: 1, Last: seeds}})
	require.NoError(t, err)
	for _, c := range s.Combinations {
		require.NoError(t, c.Run(t.Context(), o, nil, func(scenarios.Result) {}))
	}
	return s
}

// The published figures are from chapter 9 of Ongaro's dissertation.
func TestDissertationElectionTimes(t *testing.T) {
	// The small Raft keeps the paper's elections. Short ticks approximate continuous timeouts.
	paper := subject.Stepped[*small.Message]{Name: "small", New: small.New, ElectionTicks: 30}.Subject()
	s := runSweepOf(t, paper, "dissertation-wan", 1000, "timeline.0.crash=n5,[n4,n5]")
	for i, published := range []float64{0.475, 0.650} {
		require.InEpsilon(t, published, s.Combinations[i].Distribution(FirstLeader).Mean().Number, 0.1)
	}
}

func TestMissedDeadlineDoesNotTruncateOutages(t *testing.T) {
	s := runSweep(t, "dissertation-wan", 20, "expect.1.by=end,100ms")
	passing, failing := s.Combinations[0], s.Combinations[1]
	require.Equal(t, "100%", passing.Passed())
	require.Equal(t, "0%", failing.Passed())
	require.Equal(t, passing.Distributions, failing.Distributions)
}

func TestMissedPercentileIncludesTheWholeWait(t *testing.T) {
	path := filepath.Join(t.TempDir(), "pause.yaml")
	require.NoError(t, os.WriteFile(path, []byte(`name: pause
duration: 15s
clients: {count: 2, rate: 10/s, timeout: 10s}
timeline: [{during: 5s..7s, pause: all}]
expect: [{during: 2s..6s, latency: {p90: "< 200ms"}}]`), 0o600))
	s := runSweep(t, path, 1, "timeline.0.during=5s..7s,5s..12s")
	short, long := s.Combinations[0], s.Combinations[1]
	require.NotEqual(t, short.fingerprints, long.fingerprints)
	require.Greater(t, long.Goals[0].figure.Value, short.Goals[0].figure.Value+uint64(4*time.Second))
}

func TestStretchedScenarioIsAnnounced(t *testing.T) {
	server := &subject.Subject{Name: "store", Server: true}
	server.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, env)
	}
	require.Contains(t, strings.Join(runSweep(t, "basic-election", 1).Ignored(server), ""), "5 times slower")
	require.Empty(t, runSweep(t, "basic-election", 1, "cluster.nodes=3").Ignored(server))
}

func TestUnrecoveredRunsRankLast(t *testing.T) {
	var runs []run
	for i := range 98 {
		runs = append(runs, run{Measurements: scenarios.Measurements{Roles: true, Failover: time.Duration(i+1) * 1e9}})
	}
	runs = append(runs,
		run{seed: 7, Measurements: scenarios.Measurements{Roles: true, Failover: 49 * time.Second, NoLeader: true}},
		run{seed: 8, cutShort: true})
	d := distributions(runs)[0]
	require.Equal(t, 2, d.Unrecovered)
	require.Equal(t, Value{50, false}, d.Quantile(500))
	require.Equal(t, Value{98, false}, d.Quantile(980))
	require.Equal(t, ">98s", d.Format(d.Quantile(990)))
	require.Equal(t, Value{49, true}, d.Mean())
	require.EqualValues(t, 7, d.WorstSeed())
	percent := newScale(0, 100, 0, 100)
	require.True(t, strings.HasSuffix(cdfPath(&d, percent, percent), "H98V98.0H100"), "the curve ends below 100%")
}

func TestPlotsAreWellFormed(t *testing.T) {
	s := runSweep(t, "dissertation-wan", minPairs, "timeline.0.crash=n5,all", `about=plain,"<b> & </svg>"`)
	var names []string
	for _, c := range s.Combinations {
		s.Compare(c)
	}
	for _, section := range s.Plots(Program{}) {
		for _, plot := range section.Plots {
			names = append(names, plot.Name)
			require.NoError(t, xml.Unmarshal([]byte(plot.SVG), new(struct{})), plot.Name)
			require.NotRegexp(t, `NaN|Inf|%!`, plot.SVG)
			if plot.Name == "messages-difference" {
				require.Contains(t, plot.SVG, "difference from crash=n5, about=plain<")
				require.Contains(t, plot.SVG, ">crash=all, about=plain: ")
			}
		}
	}
	require.Subset(t, names, []string{"failover-cdf", "failover-mean", "failover-heat", "pass_rate-heat"})
	require.Contains(t, names, "messages-difference")
}

func TestHeatMapNeedsEnoughRunsForP99(t *testing.T) {
	p99 := func(seeds uint64) string {
		return chart{metric: Elections}.meanCell(runSweep(t, "dissertation-wan", seeds).Combinations[0]).detail
	}
	require.Equal(t, unmeasured, p99(99))
	require.Regexp(t, `^\d+$`, p99(100))
}

func TestScaleCoversItsRange(t *testing.T) {
	for _, r := range [][2]float64{{0, 0}, {1, 1}, {0, 0.3}, {0.0004, 12}, {0.03, 3}, {2, 1e4}} {
		s := newScale(r[0], r[1], 0, 1)
		require.GreaterOrEqual(t, s.at(r[0]), 0.0, r)
		require.LessOrEqual(t, s.at(r[1]), 1.0, r)
	}
}

func TestParseAxis(t *testing.T) {
	a, err := ParseAxis(`a+b=[n1,n2]+1, {x: 1, y: 2}+"3,4"`)
	require.NoError(t, err)
	require.Equal(t, Axis{[]string{"a", "b"}, [][]string{{"[n1,n2]", "1"}, {"{x: 1, y: 2}", `"3,4"`}}}, a)
	for _, bad := range []string{"", "a", "=1", "a=", "a=1,", "a=1,1", "a+b=1", "a=1+2"} {
		_, err := ParseAxis(bad)
		require.Error(t, err, bad)
	}
}

func FuzzParseAxis(f *testing.F) {
	f.Add(`a+b=[1,2]+'x',3+4`)
	f.Fuzz(func(t *testing.T, text string) {
		a, err := ParseAxis(text)
		require.Equal(t, err == nil, len(a.Steps) > 0)
		for _, step := range a.Steps {
			require.Len(t, step, len(a.Keys))
		}
	})
}
