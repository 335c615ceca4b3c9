package commands

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

func TestRunPrintsOneLinePerRule(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "run", "rules", "--seed", "1")
	require.Zero(t, got.code, got.out+got.err)
	require.Regexp(t, `^  one vote per term +held +1 second request after the winner's heartbeat, .*\n`, got.out)
	require.Regexp(t, `\npass: 18 of 18 rules held \(18 runs in .*\)\n$`, got.out)

	got = raftsim(t, "run", "rules", "--seed", "1", "--skip-faults", "crash", "--junit", "r.xml")
	require.Zero(t, got.code, got.out+got.err)
	require.Regexp(t, `entries are durable +not checkable +it needs the fault crash, which is excluded\n`, got.out)
	require.Regexp(t, `\nincomplete: 14 of 18 rules held, 4 not checkable; durability was not tested `, got.out)
	require.Equal(t, 4, readJUnit(t, "r.xml").Skipped)

	got = raftsim(t, "run", "rules/late-votes", "--seed", "1", "--json")
	var record Record
	require.NoError(t, json.Unmarshal([]byte(got.out), &record))
	require.Equal(t, []ruleRecord{
		{Name: "late-votes", Outcome: "held", Situations: 1, Detail: "1 vote from an earlier election"},
	}, record.Rules)
}

func TestFailureThatBreaksNoRuleFailsTheRun(t *testing.T) {
	inFolder(t, nil)
	boot := func(id raft.NodeID, env replica.Env, o replica.Options) (replica.Process, error) {
		world := env.(interface{ World() *sim.World }).World()
		if world.Boots(id) > 1 {
			panic("cannot restart")
		}
		return replica.New(o)(id, env)
	}
	got := mysim(t, &subject.Subject{Name: "fragile", Boot: boot}, "run", "rules", "--seed", "1")
	require.Equal(t, ExitViolation, got.code)
	require.Regexp(t, `one vote per term +held`, got.out)
	require.Regexp(t, `entries are durable +not provoked +the run failed first with no-panic/panic\n`, got.out)
	require.Regexp(t, `\nFAIL: 14 of 18 rules held, 4 not provoked; durability was not tested \(.*, 5 failed\)\n$`,
		got.out)
}

func TestRuleInOwnFileMustBeProvoked(t *testing.T) {
	inFolder(t, map[string]string{"mine.yaml": "name: mine\nduration: 1s\nexpect: {rule: snapshots}\n"})
	got := raftsim(t, "run", "mine.yaml", "--seed", "1")
	require.Equal(t, ExitInconclusive, got.code, got.out+got.err)
	require.Contains(t, got.out, "cannot check rule snapshots: no snapshot was sent")
}
