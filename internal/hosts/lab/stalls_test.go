package lab

import (
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestOrdinaryStallsGetAFailure(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const deposed = "!ok || rf.currentTerm != args.Term {"
	locksTwice := writeCoded(t, deposed, deposed+"\nif ok { rf.GetState() }")
	require.Regexp(t, `(?s)in the start-up check: n\d is blocked.*\nreplay: .* --failure no-panic/call-blocked\n`,
		raftsim(t, 1, locksTwice, "run cases/election --seed 1 --first"))

	t.Run("no command passes", func(t *testing.T) {
		dir := t.TempDir()
		writeFiles(t, dir, map[string]string{
			"short.yaml":   "name: short\nduration: 1ms\ntimeline: [{at: 0s, crash: all}]\n",
			"no-step.yaml": "duration: 1ms\ntimeline: [{at: 0s, restart: n1}]\n",
		})
		short := filepath.Join(dir, "src", "short.yaml")
		noStep := "replay --seed 1 " + filepath.Join(dir, "src", "no-step.yaml")
		for _, line := range []string{"fuzz --time 1m", "sweep " + short, "replay --seed 1 " + short, noStep} {
			out := raftsim(t, 1, locksTwice, line)
			require.Contains(t, out, "FAIL: no-panic/call-blocked (in the start-up check)", line)
			require.NotRegexp(t, "PASS|INCOMPLETE", out)
		}
	})

	sleeps := writeCoded(t, "index)\n\trf.changed.Signal()", "index)\nif rf.votedFor != rf.me { rf.changed.Signal() }")
	require.Regexp(t, `n\d has announced commit index \d+, but its apply channel has delivered nothing since 0s`,
		raftsim(t, 1, sleeps, "replay cases/election --seed 1"))

	retries := writeCoded(t, "reply.ConflictIndex))", "reply.ConflictIndex+1))\nrf.replicate(p)")
	require.Regexp(t, `(?s)the repeated message is AppendEntries.*progress/message-storm`,
		raftsim(t, 1, retries, "run rules/previous-entry --seed 1"))

	t.Run("correct retries while a snapshot waits for its connection", func(t *testing.T) {
		eager := writeCoded(t, "if newTerm {", "if newTerm || true {",
			"min(rf.nextIndex[p], reply.ConflictIndex))", "args.PrevLogIndex)\nrf.replicate(p)")
		raftsim(t, 0, eager, "run rules/snapshots --seed 1")
	})
}

func TestAccountShowsTheMessageBeforeAPanic(t *testing.T) {
	tier.Require(t, tier.CI)
	const stored = "if reply.Status == stored {"
	panics := writeCoded(t, stored, stored+"\n_ = args.Entries[0]")
	require.Regexp(t, `(?s)#\d+ +n\d receives AppendEntriesReply .*#\d+ [^\n]*n\d crashes`,
		buildCommand(t)(t, 1, panics, "replay cases/election --seed 1"))
}
