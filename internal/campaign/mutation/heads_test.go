package mutation_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// proofs are the mutants that do what the heads of scenarios warn of. lease-beyond-bound needs none: it keeps a failure of the shipped core.
var proofs = map[string]string{
	"basic-election":          "heartbeat-ignored",
	"big-packets-lost":        "heartbeats-beside-entries",
	"dead-member":             "change-needs-every-voter",
	"even-split":              "quorum-third",
	"failing-sync":            "ack-before-fsync",
	"flow-control":            "window-ignored",
	"full-disk":               "ack-before-fsync",
	"half-healed":             "vote-kept-over-terms",
	"heavy-load":              "answered-by-index",
	"held-messages":           "stale-append-taken",
	"idle-old-leader":         "read-unconfirmed",
	"late-joiner":             "learner-not-promoted",
	"leader-cut-from-clients": "heartbeat-ignored",
	"leader-failure":          "session-not-deduplicated",
	"leadership-transfer":     "read-unconfirmed",
	"lease-handed-over":       "lease-kept-over-transfer",
	"lease-over-restarts":     "lease-promise-forgotten",
	"lease-reads":             "lease-from-the-answer",
	"log-inconsistency":       "figure-8",
	"lying-disk":              "lost-end-accepted",
	"membership-churn":        "configuration-not-rolled-back",
	"older-disk":              "entries-sent-again",
	"rapid-timeouts":          "vote-changed",
	"reads-after-removal":     "reads-wait-after-shrink",
	"reads-when-cut-off":      "read-unconfirmed",
	"rolling-reconfiguration": "stands-without-asking",
	"rotten-log":              "rot-taken-for-a-torn-end",
	"rpcs-lost":               "own-last-index-acknowledged",
	"sessions":                "snapshot-without-sessions",
	"short-log":               "hint-useless",
	"simultaneous-timeouts":   "timeouts-drawn-alike",
	"slow-disk":               "leader-counts-itself-early",
	"slow-state-machine":      "read-before-applied",
	"slow-timers":             "testdata/learner-waits-for-heartbeat.mutant",
	"slow-timers-lease":       "../../../scenarios/regressions/lease-read-at-a-follower.mutant",
	"started-before-it-joins": "stranger-stands-for-election",
	"swapped-node":            "swap-in-parts",
	"thin-line":               "window-ignored",
	"two-changes":             "change-before-term-entry",
	"undisturbed-leader":      "stands-without-asking",
	"wiped-node":              "wiped-node-keeps-its-name",
}

// A scenario catches the bug that its header describes.
func TestEveryHeadIsProven(t *testing.T) {
	c := open(t)
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	for _, f := range files {
		name := f.Short()
		if strings.Contains(name, "/") || name == "lease-beyond-bound" {
			continue
		}
		require.Contains(t, proofs, name)
		m, err := c.Find(proofs[name])
		require.NoError(t, err)
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			requireTier(t, tier.CI)
			h := mutation.Hunter{Checkout: c, Worlds: []scenarios.File{f}, Hunts: 1, Seeds: 40}
			score, err := h.Hunt(t.Context(), m)
			require.NoError(t, err)
			require.True(t, score.Caught, "%s does not see %s", name, m.Name)
		})
	}
}
