package interruption

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestParseRejectsMalformedPaths(t *testing.T) {
	for path, want := range map[string]string{
		"interrupt/jion":                         `unknown activity "jion"`,
		"interrupt":                              `unknown activity ""`,
		"rules/join":                             "want interrupt/ACTIVITY/STEP/FAULT",
		"interrupt/join/start":                   "want interrupt/ACTIVITY/STEP/FAULT",
		"interrupt/join//delay":                  "want interrupt/ACTIVITY/STEP/FAULT",
		"interrupt/join/leader-a,b: c/delay":     "want interrupt/ACTIVITY/STEP/FAULT",
		"interrupt/join/start/delay/join/join":   "want interrupt/ACTIVITY/STEP/FAULT",
		"interrupt/join/backlog-0":               "the backlog must be",
		"interrupt/join/backlog-100001":          "the backlog must be",
		"interrupt/join/start/flood":             `unknown fault "flood"`,
		"interrupt/join/end/isolate-leader/read": `unknown second activity "read"`,
	} {
		_, err := Parse(path)
		require.ErrorContains(t, err, want, path)
	}
}

func FuzzParse(f *testing.F) {
	f.Add("interrupt/join")
	f.Add("interrupt/removal/backlog-20/leader-syncs-wal.2/file-error/transfer")
	f.Fuzz(func(t *testing.T, path string) {
		if trial, err := Parse(path); err == nil {
			require.Equal(t, path, trial.Path())
			require.Equal(t, trial.Step == "", trial.Fault == "")
		}
	})
}

// recordings has two activities, each with ten messages and the same three file operations.
func recordings() (all []*Report) {
	for _, activity := range []string{Write, Join} {
		r := &Report{Trial: Trial{Activity: activity}}
		for i := range 10 {
			name := fmt.Sprint("leader-sends-entries-to-target.", i+1)
			r.Steps = append(r.Steps, Step{Name: name, Typical: i < 2, Faults: []string{IsolateLeader, CrashAll, Delay}})
		}
		for _, site := range []string{"writes", "syncs", "renames"} {
			r.Steps = append(r.Steps, Step{Name: "target-" + site, Site: site, Typical: true, Faults: []string{FileError}})
		}
		all = append(all, r)
	}
	return all
}

func TestUnlimitedPlanIsTheWholeCrossProduct(t *testing.T) {
	all := recordings()
	require.Len(t, Cross(all[0]), 33)
	require.ElementsMatch(t, slices.Concat(Cross(all[0]), Cross(all[1])), Plan(all, nil, 1, 1000))
	require.Len(t, Plan(all, []string{Transfer}, 1, 1000), 66+20, "a second activity needs a second leader")
}

func TestLimitedPlanCoversSitesAndFaults(t *testing.T) {
	plans := map[string]bool{}
	for seed := range uint64(20) {
		plan := Plan(recordings(), nil, seed, 14)
		require.Equal(t, plan, Plan(recordings(), nil, seed, 14))
		require.ElementsMatch(t, []string{"target-writes", "target-syncs", "target-renames"},
			[]string{plan[0].Step, plan[3].Step, plan[5].Step})
		pairs := map[[2]string]bool{}
		for _, trial := range plan {
			if trial.Fault != FileError {
				pairs[[2]string{trial.Activity, trial.Fault}] = true
			}
		}
		require.Len(t, pairs, 6, "%v", plan)
		plans[fmt.Sprint(plan)] = true
	}
	require.Greater(t, len(plans), 5, "seeds must choose different trials")
}

func TestFailedCallsHaveTheirOwnShare(t *testing.T) {
	all := recordings()
	steps := []string{"entries-to-follower", "entries-to-follower.2", "commit-to-target", "snapshot-to-target"}
	for _, name := range steps {
		message, _, _ := strings.Cut(name, "-")
		all[1].Steps = append(all[1].Steps, Step{
			Name: "leader-sends-" + name, Message: message, Repeated: message == "commit", Faults: []string{Lose},
		})
	}
	for seed := range uint64(20) {
		plan := Plan(all, nil, seed, 14)
		fails := func(t Trial) bool { return t.Fault == Lose }
		require.False(t, slices.ContainsFunc(slices.Concat(plan[:6], plan[7:13]), fails))
		require.Regexp(t, "entries.*snapshot|snapshot.*entries", plan[6].Step+plan[13].Step)
	}
	require.Len(t, Plan(all, nil, 1, 70), 70)
}

func TestRelockIsStalledDuringAWrite(t *testing.T) {
	var recordings []*Report
	for _, activity := range []string{Read, Repair, Write, Snapshot} {
		step := Step{Name: "target-locks", Site: "onAppend", Lock: true, Typical: true, Faults: []string{Stall}}
		recordings = append(recordings, &Report{Trial: Trial{Activity: activity}, Steps: []Step{step}})
	}
	for seed := range uint64(10) {
		require.Equal(t, Write, Plan(recordings, nil, seed, 1)[0].Activity)
	}
}

func TestEveryPlanLosesTheRepliesToALoneWrite(t *testing.T) {
	var recordings []*Report
	for _, name := range Names() {
		steps := []Step{{Name: "target-sends-ack-to-leader", Message: name, Typical: true, Faults: Faults()}}
		if name == Write {
			steps = append(steps, Step{Name: Start, Faults: []string{Lose}})
		}
		recordings = append(recordings, &Report{Trial: Trial{Activity: name}, Steps: steps})
	}
	for seed := range uint64(20) {
		require.Contains(t, Plan(recordings, nil, seed, 7), Trial{Activity: Write, Step: Start, Fault: Lose})
	}
}
