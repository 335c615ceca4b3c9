package where

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/gosyntax"
)

// readGoLine reads a line in the body of a function.
func readGoLine(t *testing.T, text string) syntax {
	file, err := gosyntax.Parse("package p\nfunc f(local int) { rf.ready = sync.NewCond(&rf.mu)\n" + text + "\n}")
	require.NoError(t, err)
	return readGo(file, 3, text)
}

func TestGoAssignmentsNeedNoFormatting(t *testing.T) {
	for text, want := range map[string]string{
		"n.term=term": "term", "if t>n.term{n.vote=0}": "vote", "n.term.Add(1)": "term", "n.peer(i).next--": "next",
		"atomic.StoreUint64((*uint64)(&r.term), t)": "term", "delete(n.votes, id)": "votes", "ballot = 1": "ballot",
		"n.match[n.ids[i]], n.next = 1, 2": "match next", "local = n.deadline.Add(d)": "", "reply.Term = 1": "",
		"atomic.LoadUint64(&r.term)": "", "use(`n.term = 1`) /* n.term = 2 */": "",
	} {
		require.Equal(t, want, strings.Join(readGoLine(t, text).stored, " "), text)
	}
}

func TestWritesToFilesAreNotLogging(t *testing.T) {
	for text, want := range map[string]bool{
		`fmt.Fprintf(file, "%d", n.term)`: false, `fmt.Fprintf(os.Stderr, "%d", n.term)`: true,
		"rf.backtrace(peer)": false, "rf.trace(peer)": true, `DPrintf("x")`: true, `n.logger().Warn("x")`: true,
	} {
		require.Equal(t, want, readGoLine(t, text).logs, text)
	}
	require.False(t, readLine(`fprintf(state, "%d", term);`).logs)
	require.True(t, readLine(`fprintf(stderr, "%d", term);`).logs)
}

func TestConditionVariableStandsForItsMutex(t *testing.T) {
	for text, want := range map[string][2]bool{
		"rf.mu.RLock()": {true, false}, "rf.ready.L.Unlock()": {false, true}, "rf.ready.Wait()": {true, true},
	} {
		s := readGoLine(t, text)
		require.Equal(t, mutex{owner: "rf", field: "mu"}, s.mutex, text)
		require.Equal(t, want, [2]bool{s.acquires, s.releases}, text)
	}
	require.Zero(t, readGoLine(t, "rf.workers.Wait()").mutex)
}
