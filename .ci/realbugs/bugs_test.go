package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// repeated returns a log in which a node writes a line every second up to a time.
func repeated(node, text string, until int) string {
	var log strings.Builder
	for at := range until + 1 {
		log.WriteString(fmt.Sprintf("   %d.000000s  %s [INFO] ", at, node) + text + "\n")
	}
	return log.String()
}

func TestMechanismsMustLastUntilTheEnd(t *testing.T) {
	f := &failure{VirtualS: 20}
	installs := repeated("n1", "Installed remote snapshot", 20)
	require.True(t, snapshotLoop(f, installs+repeated("n1", "previous log term mis-match", 20)))
	require.False(t, snapshotLoop(f, installs+repeated("n1", "previous log term mis-match", 15)))
	require.False(t, snapshotLoop(f, installs+repeated("n2", "previous log term mis-match", 20)))
	require.True(t, stuckTransfer(f, repeated("n1", "leadership transfer in progress", 20)))
	require.False(t, stuckTransfer(f, repeated("n1", "leadership transfer in progress", 15)))
}

func TestMissesCountTowardsTheMedian(t *testing.T) {
	b := bug{name: "x", goal: 5 * time.Second}
	miss := result{cpu: time.Minute}
	require.Equal(t, "| x | 5 s | missed in 60 s | missed in 60 s; 1 s, 7; missed in 60 s |",
		row(b, []result{miss, {found: true, cpu: time.Second, runs: 7}, miss}))
}

func TestRetriedReadIndexNeedsTwoAnswersFromOneTerm(t *testing.T) {
	retry := repeated("n1", "waiting for ReadIndex response took too long, retrying", 0)
	answer := func(term int) string {
		return fmt.Sprintf("5.0s n1 ignored a MsgReadIndexResp message with lower term from c159 [term: %d]\n", term)
	}
	require.True(t, retriedReadIndex(nil, retry+answer(2)+answer(2)))
	require.False(t, retriedReadIndex(nil, retry+answer(2)+answer(3)))
	require.False(t, retriedReadIndex(nil, answer(2)+answer(2)))
}

func TestOneCampaignFindsSeveralBugs(t *testing.T) {
	all := groups(bugs)
	group := all[len(all)-1]
	require.Len(t, group, 8)
	require.Len(t, all[len(all)-2], 1)

	var record failure
	require.NoError(t, json.Unmarshal([]byte(`{"seed": 7, "property": "no-panic", "failures": [
		{"property": "no-panic"}, {"property": "api", "code": "progress-too-early-2"},
		{"property": "api", "code": "watch-misses-event-at-compaction", "detail": "never received the deletion of k"}
	]}`), &record))
	failures := make(chan *failure, 3)
	for _, f := range record.split() {
		failures <- f
	}
	close(failures)
	found, err := firstConfirmed(t.Context(), group, failures)
	require.NoError(t, err)
	for i, b := range group {
		require.Equal(t, strings.Contains(b.name, "18089"), found[i] != nil && found[i].Seed == 7, b.name)
	}
}

func TestSnapshotMustPrecedeTheFailureOnItsNode(t *testing.T) {
	f := &failure{}
	f.Fields.Node, f.Fields.To = 2, 5*time.Second
	require.True(t, snapshotInstalled(f, "4.0s n2 restored snapshot\n"))
	require.False(t, snapshotInstalled(f, "6.0s n2 restored snapshot\n4.0s n1 restored snapshot\n"))
}
