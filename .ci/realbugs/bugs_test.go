package main

import (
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
