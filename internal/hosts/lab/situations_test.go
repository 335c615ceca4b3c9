package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

func TestCandidateWinsDuringItsTimeout(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	withTimer := func(stale string) string {
		return layouts["6.5840"].write(t, "return &Raft{n}", `n.mu.Lock()
		n.timer.Stop()
		n.timer = time.AfterFunc(time.Hour, func() {
			n.mu.Lock(); was := n.role; n.mu.Unlock()
			n.mu.Lock(); if was != leader && n.role == leader { `+stale+` }; n.mu.Unlock()
			n.onTimeout()
		})
		n.resetTimer()
		n.mu.Unlock()
		return &Raft{n}`)
	}
	const line = "run --details --seed 1 rules/late-votes"
	out := raftsim(t, 1, withTimer("n.term++; n.broadcast()"), "run --json --seeds 1..6 rules/late-votes")
	require.Contains(t, out, "minority-leader")
	require.NotContains(t, out, `"verdict":"pass"`)
	require.Contains(t, raftsim(t, 0, withTimer(""), line), "3 of 3 situations")
}

func TestSnapshotsGrowUntilTheyTakeChunks(t *testing.T) {
	tier.Require(t, tier.CI)
	// Chunks are cut from JSON, which needs text.
	dir := layouts["6.5840"].write(t, "ends, persister = peers, p", "ends, persister, chunked.on = peers, p, true",
		`"errors"`, `"errors"; "encoding/hex"`, `"": string(`, `"": hex.EncodeToString(`,
		"[]byte(s.Data", "unhex(s.Data", "[]byte(n.log", "unhex(n.log",
		"type Raft ", "func unhex(s string) []byte { b, _ := hex.DecodeString(s); return b }\ntype Raft ")
	file := filepath.Join(dir, "src", "raft", "chunks.go")
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	const size = "len(o.encoded)/chunksPerSnapshot + 1"
	require.Contains(t, string(text), size)
	require.NoError(t, os.WriteFile(file, []byte(strings.Replace(string(text), size, "16<<10", 1)), 0o600))
	output := buildCommand(t)(t, 0, dir, "run --details --seed 1 rules/snapshot-recovery")
	require.Contains(t, output, "8 of 8 situations") // four of them need chunks
}

// The usual state fits into one chunk of this size.
func TestStateGrowsUntilASnapshotTakesSeveralChunks(t *testing.T) {
	tier.Require(t, tier.CI)
	raftsim := buildCommand(t)
	run := func(code int, switches string) string {
		dir := layouts["6.5840"].write(t, "return &Raft{n}", "largeChunks.on = true; "+switches+"return &Raft{n}")
		return raftsim(t, code, dir, "run --details --seed 1 rules/snapshot-recovery")
	}
	run(0, "")
	require.Contains(t, run(1, "strayChunkConfirmed.on = true; "), "progress/follower-")
}
