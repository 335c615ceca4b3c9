package lab

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// writeCoded returns a copy of a solution that answers appends with a code and the leader's ID, and does not always
// save its vote. edits are pairs of old and new text.
func writeCoded(t *testing.T, edits ...string) string {
	t.Helper()
	files := map[string]string{}
	for _, name := range []string{"go.mod", "raft/raft.go", "raft/persister.go", "labrpc/labrpc.go"} {
		text, err := os.ReadFile("testdata/coded/" + name)
		require.NoError(t, err)
		files[name] = string(text)
	}
	for edit := range slices.Chunk(edits, 2) {
		require.Contains(t, files["raft/raft.go"], edit[0])
		files["raft/raft.go"] = strings.ReplaceAll(files["raft/raft.go"], edit[0], edit[1])
	}
	root := t.TempDir()
	writeFiles(t, root, files)
	return root
}

func TestUnsavedVoteIsCaughtInEveryDialect(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	const code = "two-votes-across-restart"
	t.Run("status and leader", func(t *testing.T) {
		output := raftsim(t, 1, writeCoded(t), "run rules/durable-votes --seeds 1..10")
		// About one seed in a hundred misses this bug, so ten of ten would depend on the build.
		require.Regexp(t, code+" in (8|9|10) of 10 runs", output)
	})
	t.Run("repaired", func(t *testing.T) {
		dir := writeCoded(t, "if newTerm {", "if newTerm || true {")
		// With a known timeout, the start-up check holds too few elections unless it replaces the leader for the codes.
		writeFiles(t, dir, map[string]string{"raft/raftsim.yaml": "election_timeout: 400ms..800ms\n"})
		output := raftsim(t, 0, dir, "run rules/durable-votes rules/previous-entry rules/up-to-date-logs --seed 1 --details")
		require.Contains(t, output, "3 of 3 rules held")
	})
	echo := func(name, value string) []string {
		return []string{"\tTo ", "\t" + name + " ", "reply.To = args.LeaderID", "reply." + name + " = " + value}
	}
	for name, edits := range map[string][]string{
		"coded votes and an echoed term": append(echo("AskedIn", "args.Term"),
			"VoteGranted bool", "Err string; Asker, Responder int", "!reply.VoteGranted", `reply.Err != "fine"`,
			"reply.VoteGranted = args.CandidateID, true", `reply.Err = args.CandidateID, "fine"`,
			"newTerm := ", "reply.Asker, reply.Responder = args.CandidateID, rf.me\nnewTerm := "),
		"0 for success": {
			"Status", "Success", "refused = iota", "refused = 1 - iota", "reply.To = ", "reply.Success = refused\nreply.To = ",
		},
		"status and index": echo("After", "args.PrevLogIndex"),
	} {
		t.Run(name, func(t *testing.T) {
			output := raftsim(t, 1, writeCoded(t, edits...), "run rules/durable-votes --seeds 1..2")
			require.Contains(t, output, code+" in 2 of 2 runs")
		})
	}
}
