package commands

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios/subject"
)

func TestMergeNamesShardsOfDifferentVersions(t *testing.T) {
	inFolder(t, nil)
	for flags, version := range map[string]string{"1/2 --out a": "v1", "2/2 --out b": "v1", "2/2 --out c": "v2"} {
		require.Zero(t, mysim(t, mine(version), strings.Fields("fuzz --count 2 --shard "+flags)...).code)
	}
	require.NotContains(t, exits(t, console.ExitPass, "merge a b"), "versions")
	for _, command := range []string{"merge a c", "merge c a --details"} {
		require.Contains(t, exits(t, console.ExitPass, command), "  mine v1: shard 1/2 (a)\n  mine v2: shard 2/2 (c)\n")
	}
}

func TestMergeCountsNoSeedOfAResumedFileTwice(t *testing.T) {
	buggy := &subject.Subject{Name: "mine", Boot: panicking().Boot}
	// An old build runs seeds 1 and 2. This build then repeats them if they passed, and otherwise runs 3 and 4.
	for _, c := range []struct {
		name       string
		under      *subject.Subject
		other      string
		otherIsOld bool
		want       string
	}{
		{"repeated seeds", mine(""), "--count 1", false, "both contain seed 1,"},
		{"another first seed", mine(""), "--seed 2 --count 1", false, "both contain seed 2,"},
		{"later seeds", mine(""), "--seed 3 --count 1", false, "2 files: 3 runs"},
		{"dropped pass", mine(""), "--seed 2 --count 1", true, "2 files: 3 runs"},
		{"seeds after the failures", buggy, "--count 3", false, "both contain seed 3,"},
		{"kept failure", buggy, "--seed 2 --count 1", true, "both contain seed 2,"},
	} {
		t.Run(c.name, func(t *testing.T) {
			inFolder(t, nil)
			campaign := func(flags, path string, old bool) {
				got := mysim(t, c.under, strings.Fields("fuzz "+flags+" --resume "+path)...)
				require.NotEqual(t, console.ExitUsage, got.code, got.err)
				if old {
					saveAs(t, path, strings.ReplaceAll(contentOf(t, path), console.Source(), "v0"))
				}
			}
			campaign("--count 2", "a", true)
			campaign("--count 2", "a", false)
			campaign(c.other, "b", c.otherIsOld)
			for _, got := range []said{raftsim(t, "merge", "a", "b"), raftsim(t, "merge", "b", "a")} {
				require.Contains(t, got.out+got.err, c.want)
			}
		})
	}
}
