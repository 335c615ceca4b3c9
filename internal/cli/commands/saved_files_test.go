package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

const resultsHeader = `{"raftsim_fuzz":1,"strategy":"around","from":1,"shard":"1/1","scenario":"mine 49d2a27e5268"}
`

func TestMergeMatchesWarningsWithItsOwnKnownFile(t *testing.T) {
	const warning = "- {check: promises, code: timer-restarted-by-refused-vote"
	const other = "- {check: election-safety, code: two-leaders}\n"
	const detail = "n2 restarts its election timer although it does not grant n1 its vote in term 36"
	for _, c := range []struct {
		name string
		// saved is the number of the entry that accepted the warning in the campaign.
		saved, known string
		// accepted is the line of the entry that accepts it in the merge, or "".
		accepted string
	}{
		{"new entry", "0", warning + "}", "1"},
		{"moved entry", "1", other + warning + "}", "2"},
		{"removed entry", "1", other, ""},
		{"shorter file", "2", other, ""},
		{"no file", "1", "", ""},
		{"same scenario", "0", warning + ", scenario: mine}", "1"},
		{"other scenario", "0", warning + ", scenario: yours}", ""},
		{"faults that the campaign saw", "1", warning + ", faults: [crash]}", "1"},
		{"faults that are unknown", "0", warning + ", faults: [crash]}", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			inFolder(t, map[string]string{"known.yaml": c.known, "a.jsonl": resultsHeader +
				`{"totals":{"next":1,"runs":1,"ended":"done"},"plan":{"runs":1,"passed":1,"deviations":[{"runs":1,` +
				`"id":"promises/timer-restarted-by-refused-vote","detail":"` + detail + `","known":` + c.saved + "}]}}\n"})
			command := "merge a.jsonl"
			if c.known != "" {
				command += " --known known.yaml"
			}
			out := exits(t, console.ExitPass, command)
			if c.accepted == "" {
				require.Contains(t, out, "with 1 warning")
				require.NotContains(t, out, "known (")
				return
			}
			require.Contains(t, out, "known (known.yaml:"+c.accepted+"), 1 run")
			require.NotContains(t, out, "warning")
		})
	}
}

func TestResumeMatchesSavedWarnings(t *testing.T) {
	inFolder(t, map[string]string{"known.yaml": "- {check: promises, code: election-late}"})
	exits(t, console.ExitPass, "fuzz --count 1 --resume a.jsonl")
	const plan = `"plan":{`
	warned := plan + `"deviations":[{"id":"promises/election-late","detail":"late","runs":1}],`
	saveAs(t, "a.jsonl", strings.ReplaceAll(contentOf(t, "a.jsonl"), plan, warned))
	out := exits(t, console.ExitPass, "fuzz --count 2 --resume a.jsonl --known known.yaml")
	require.Contains(t, out, "known (known.yaml:1), 1 run")
	require.NotContains(t, out, "warning")
}

func TestOverlongLineIsReportedWithItsLimit(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	long := strings.Repeat("x", 17<<20) + "\n"
	head, _, _ := strings.Cut(raftsim(t, "replay", "calm.yaml", "--seed", "1", "--trace").out, "\n")
	saveAs(t, "trace.txt", head+"\n"+long)
	require.Contains(t, exits(t, console.ExitUsage, "replay trace.txt"), "trace.txt:2: the line is longer than 16 MiB")
	saveAs(t, "fuzz.jsonl", resultsHeader+long)
	require.Contains(t, exits(t, console.ExitUsage, "merge fuzz.jsonl"), "fuzz.jsonl:2: the line is longer than 4 MiB")
	saveAs(t, "run.jsonl", raftsim(t, "run", "calm.yaml", "--seed", "1", "--json").out+long)
	require.Contains(t, exits(t, console.ExitUsage, "retest run.jsonl"), "run.jsonl:2: the line is longer than 16 MiB")
}

func TestVariantLineIsPrintedOnceAndIsNoFailure(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm})
	under := mine("v1")
	under.Variant.Name = "idea"
	details := mysim(t, under, "replay", "calm.yaml", "--seed", "1", "--details").out
	require.Equal(t, 1, strings.Count(details, "variant: idea"), details)

	trace := mysim(t, under, "replay", "calm.yaml", "--seed", "1", "--trace").out
	require.Contains(t, trace, "\nvariant: idea")
	saveAs(t, "pass.txt", trace)
	got := mysim(t, under, "retest", "pass.txt")
	require.Equal(t, console.ExitNothingRan, got.code, got.out+got.err)
	require.NotContains(t, got.out, "1 failure")

	saveAs(t, "stopped.txt", mysim(t, under, "replay", "calm.yaml", "--seed", "1", "--trace", "--at", "100ms").out)
	require.Contains(t, mysim(t, under, "retest", "stopped.txt").err, "does not record a failure")
}
