package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
)

func inDirectoryWithEachVerdict(t *testing.T) {
	const head = "name: x\nduration: 3s\nseeds: 1..2\nclients: {count: 1}\n"
	inFolder(t, map[string]string{
		"PASS.yaml":       head + "timeline: [{during: 1s..1200ms, timeouts: {election: 5ms..20ms}}]",
		"FAIL.yaml":       head + "expect: {by: 1ms, leader: elected}",
		"INCOMPLETE.yaml": head + "network: {loss: 100%}",
	})
}

func TestVerdictIsTheLastLineOfEveryView(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	for verdict, code := range map[string]int{"PASS": 0, "FAIL": console.ExitViolation, "INCOMPLETE": 0} {
		for _, command := range []string{
			"run", "run --details", "run --coverage", "replay --seed 1", "replay --seed 1 --details", "replay --seed 1 --log",
		} {
			out := exits(t, code, command+" --strict=false "+verdict+".yaml")
			require.Regexp(t, `\n`+verdict+`.*\n$`, out, command)
			require.Regexp(t, `(?m)^available: +(first|no) leader `, out, command)
			if verdict == "FAIL" {
				require.Regexp(t, `(?m)^ *FAIL.yaml:5: expected a leader by 1ms, but none was elected`, out, command)
			}
		}
	}
	for _, command := range []string{"fuzz --count 2 --details --out out.jsonl", "merge --details out.jsonl"} {
		require.Regexp(t, `\nPASS.*\n$`, exits(t, 0, command))
	}
}

func TestLayoutsAgreeOnTheVerdictAndItsReason(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	const outage = ": no failure, but the cluster did not work"
	for _, c := range []struct {
		arguments, want string
		code            int
	}{
		{"PASS.yaml", "PASS", 0},
		{"FAIL.yaml", "FAIL: leader-elected/never-elected", console.ExitViolation},
		{"INCOMPLETE.yaml --strict=false", "INCOMPLETE" + outage, 0},
		{"INCOMPLETE.yaml", "INCONCLUSIVE" + outage, console.ExitInconclusive},
	} {
		// A rule adds a summary to the detailed layout.
		for _, command := range []string{"run", "run rules/late-votes", "replay"} {
			for _, layout := range []string{"", " --details"} {
				line := command + " --seed 1 " + c.arguments + layout
				require.Regexp(t, `\n`+c.want+` \(.*\)\n$`, exits(t, c.code, line), line)
			}
		}
	}
}

func TestVerdictOfACampaignHasItsReason(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	exits(t, 0, "fuzz --count 4 --shard 1/2 --out half.jsonl")
	for _, layout := range []string{"", " --details"} {
		out := exits(t, obligation.Unfinished.ExitCode(), "merge half.jsonl"+layout)
		require.Regexp(t, `\nINCONCLUSIVE: the campaign has runs left \(.*\)\n$`, out)

		out = exits(t, console.ExitInconclusive, "fuzz INCOMPLETE.yaml --count 2"+layout)
		require.Regexp(t, `\nINCONCLUSIVE: no failure, but the cluster did not work \(.*\)\n$`, out)
		require.NotContains(t, out, "all passed")
	}
}

func TestOutageHasALabelOfItsOwn(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	for _, command := range []string{"run INCOMPLETE.yaml", "replay INCOMPLETE.yaml --seed 1"} {
		out := exits(t, console.ExitInconclusive, command)
		require.Regexp(t, `(?m)^outage: +no leader was elected.*\n +if that is intended, expect \{`, out, command)
		require.NotContains(t, out, "a working cluster", command)
	}
}

func TestStrictMakesOnlyAnIncompleteResultInconclusive(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	for _, command := range []string{
		"run INCOMPLETE.yaml", "replay INCOMPLETE.yaml --seed 1", "fuzz INCOMPLETE.yaml --count 2 --out out.jsonl",
		"merge out.jsonl",
	} {
		out := exits(t, console.ExitInconclusive, command)
		require.Regexp(t, `\nINCONCLUSIVE: no failure, but the cluster did not work.*\n`, out)
	}
	exits(t, console.ExitPass, "run --strict PASS.yaml")
	exits(t, console.ExitViolation, "run --strict FAIL.yaml INCOMPLETE.yaml")
}

func TestRequestedLimitIsLeftToDetails(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	for _, command := range []string{"run PASS.yaml", "replay PASS.yaml --seed 1"} {
		require.NotContains(t, exits(t, 0, command), "limits:")
		require.Contains(t, exits(t, 0, command+" --details"), "timers-suspended")
	}
}

func TestKnownEntryWithTheReleasedMessageMatchesACitedFailure(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	writeKnown(t, "- {check: leader-elected, message: no leader was ever elected}")
	exits(t, console.ExitPass, "run FAIL.yaml --known known.yaml")
}

func TestCopiesOfAScenarioCiteOnlyItsOwnLines(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	out := exits(t, console.ExitViolation, "fuzz FAIL.yaml --deadlines --count 1 --out out.jsonl")
	require.Regexp(t, `^FAIL.yaml:5: expected`, out)
	require.Regexp(t, `(?m)^out.jsonl:\d+: expected`, exits(t, console.ExitViolation, "replay out.jsonl:0"))
}

func TestStrictSweepNeedsEveryCombinationToWork(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	const command = "sweep INCOMPLETE.yaml --seeds 1..2 --vary network.loss="
	exits(t, console.ExitPass, command+"0%,100%")
	exits(t, console.ExitPass, command+"0%,1% --strict")
	require.Contains(t, exits(t, console.ExitInconclusive, command+"0%,100% --strict"), "the cluster did not work")
	exits(t, console.ExitViolation, "sweep FAIL.yaml --seeds 1..2 --vary network.loss=0%,100% --strict")
}

func TestSweepJSONHasAvailability(t *testing.T) {
	inDirectoryWithEachVerdict(t)
	out := exits(t, console.ExitPass, "sweep INCOMPLETE.yaml --seeds 1..2 --vary network.loss=0%,100% --json")
	require.Regexp(t, `"availability":\{.*\n.*"availability":\{.*"down_ns":6000000000`, out)
}
