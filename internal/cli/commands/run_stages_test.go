package commands

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/tier"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// costlySubject returns the built-in Raft as a subject that gets the default run of a server. before is called at
// each boot.
func costlySubject(before func(id raft.NodeID, world *sim.World)) *subject.Subject {
	boot := func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		before(id, env.(interface{ World() *sim.World }).World())
		return replica.New(o)(id, env)
	}
	under := &subject.Subject{Name: "costly", Boot: boot}
	declared := under.Capabilities()
	declared.Have |= capability.Costly
	under.Declared = &declared
	return under
}

func correctSubject() *subject.Subject { return costlySubject(func(raft.NodeID, *sim.World) {}) }

func unrestartableSubject() *subject.Subject {
	return costlySubject(func(id raft.NodeID, world *sim.World) {
		if world.Boots(id) > 1 {
			panic("cannot restart")
		}
	})
}

func TestPassEndsWithGeneratedRuns(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "--details")
	require.Zero(t, got.code, got.out+got.err)
	require.Regexp(t, `election +pass +3 of 3 runs`, got.out)
	require.Regexp(t, `generated runs +pass +20 of 20 runs`, got.out)
	require.Regexp(t, `old leaders serve no reads +held`, got.out, "the rule needs no transfers")
	require.NotContains(t, got.out, assess.NotRun)

	got = mysim(t, correctSubject(), "run", "--effort", "quick", "--details", "--junit", "r.xml")
	require.Zero(t, got.code, got.out+got.err)
	require.Regexp(t, `election +pass +1 of 1 run`, got.out)
	require.Regexp(t, `not shown +`+assess.TooLittleEffort.String(), got.out)
	require.Regexp(t, `\npass: .*; also not shown: .*generated runs \(`, got.out)
	require.NotZero(t, readJUnit(t, "r.xml").Skipped)
}

func TestSeedSelectsTheGeneratedRuns(t *testing.T) {
	inFolder(t, nil)
	require.NotContains(t, mysim(t, correctSubject(), "run", "--seed", "3", "--json").out, `"fuzz-`)
	got := mysim(t, correctSubject(), "run", "--seed", "3", "--effort", "normal", "--json")
	require.Equal(t, 20, strings.Count(got.out, `"scenario":"fuzz-`))
	require.Contains(t, got.out, `"scenario":"fuzz-41"`)
	require.Contains(t, got.out, `"scenario":"fuzz-60"`)
}

func TestOnlyNewFailuresSkipLaterStages(t *testing.T) {
	tier.Require(t, tier.All)
	inFolder(t, nil)
	got := mysim(t, unrestartableSubject(), "run")
	require.Equal(t, console.ExitViolation, got.code, got.out+got.err)
	require.Regexp(t, `not shown +`+assess.FailedEarlier.String(), got.out)

	got = mysim(t, unrestartableSubject(), "run", "--keep-going", "--details")
	require.Equal(t, console.ExitViolation, got.code, got.out+got.err)
	require.Regexp(t, `generated runs .* of 20 runs`, got.out)
	require.NotContains(t, got.out, assess.FailedEarlier.String())
	require.Contains(t, mysim(t, correctSubject(), "run", "--keep-going", "--first").err, "remove one of them")

	got = mysim(t, unrestartableSubject(), "run", "cases/election", "--seed", "1")
	writeKnown(t, regexp.MustCompile(`(?s)- check: .*?\n\n`).FindString(got.out))
	got = mysim(t, unrestartableSubject(), "run", "--known", "known.yaml")
	require.Regexp(t, `generated runs +known +\d+ of 20 runs`, got.out, got.err)
}

func TestFailedFaultFreeRunEndsTheDefaultRun(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, costlySubject(func(_ raft.NodeID, world *sim.World) {
		if world.Now() < time.Second {
			panic("cannot start")
		}
	}), "run")
	require.Equal(t, console.ExitViolation, got.code, got.out+got.err)
	require.Regexp(t, `4 cases +not shown +the fault-free run failed\n`, got.out)
	require.Regexp(t, `\nFAIL: the fault-free run failed, so nothing else was tested \(1 of \d+ runs`, got.out)
}

func TestStageEndsAtItsLimit(t *testing.T) {
	inFolder(t, nil)
	under := correctSubject()
	under.Declared.Cluster.BootCalls = assess.StageCalls / 10
	got := mysim(t, under, "run", "--seed", "1", "--effort", "normal")
	require.Zero(t, got.code, got.out+got.err)
	require.Regexp(t, `generated runs +pass +10 of 20 runs, up to the limit of system calls`, got.out)
}

func TestEffortIsRejectedWhereItHasNoEffect(t *testing.T) {
	inFolder(t, nil)
	got := mysim(t, correctSubject(), "run", "cases", "--effort", "quick")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.err, "--effort applies to the default run")
	require.Contains(t, mysim(t, correctSubject(), "run", "--effort", "fast").err, "want quick, normal or thorough")
}
