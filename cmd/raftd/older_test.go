package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// withoutMarks is the commit of 0.17.0, the last release that exchanges no marks.
const withoutMarks = "c5833fbc"

const olderCopy = "its data directory is an older copy"

// marksIn returns the marks file of a data directory, or "".
func marksIn(t *testing.T, dir string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(dir, "marks"))
	if !os.IsNotExist(err) {
		require.NoError(t, err)
	}
	return string(text)
}

// markCount returns the number that the pattern captures in its last match, or 0.
func markCount(t *testing.T, marks, pattern string) (mark int) {
	t.Helper()
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(marks, -1) {
		var err error
		mark, err = strconv.Atoi(match[1])
		require.NoError(t, err)
	}
	return mark
}

// awaitLaterMark waits until node witness has stored a mark of node k that the copy of k's directory lacks.
func (c *cluster) awaitLaterMark(t *testing.T, witness, k int, dir string) {
	t.Helper()
	sent := markCount(t, marksIn(t, dir), `"`+nameOf(witness)[1:]+`":(\d+)`)
	received := `"node":` + nameOf(k)[1:] + `,"incarnation":"\d+","mark":(\d+)`
	eventually(t, "a peer has seen a later state", func() bool {
		return markCount(t, marksIn(t, c.data(witness)), received) > sent
	})
}

// backUp follows the manual: it stops node k, copies its directory, and restarts it.
func (s *site) backUp(t *testing.T, k int) string {
	t.Helper()
	backup := s.copyOf(t, k)
	s.serve(t, k)
	s.awaitLaterMark(t, (k+1)%3, k, backup)
	s.awaitLaterMark(t, (k+2)%3, k, backup)
	return backup
}

// requireCopyRefused commits a write that only n1 and n3 have, and returns n3 to a copy after a power failure. No
// leader can notice that.
func (s *site) requireCopyRefused(t *testing.T, backup string, whileAlone func()) {
	t.Helper()
	s.nodes[1].kill()
	s.must(t, 0, "put", "color", "green")
	s.nodes[0].kill()
	s.restore(t, 2, backup)
	whileAlone()
	s.serve(t, 1)
	s.serve(t, 2)
	s.nodes[2].requireExit(t, olderCopy+": n2 has seen a later state", "wipe it", wipeAdvice(s.data(2)))
	s.nodes[1].kill()
	s.serve(t, 2) // it remembers, without a peer
	s.nodes[2].requireExit(t, "wipe it", wipeAdvice(s.data(2)))

	s.serve(t, 0)
	s.serve(t, 1)
	require.Equal(t, "green\n", s.must(t, 1, "get", "color"))
	s.rejoin(t, 2)
	s.requireWhole(t, 2)
}

func TestBackupIsRefusedWithoutALeader(t *testing.T) {
	t.Parallel()
	s := newSite(t, founded)
	s.requireCopyRefused(t, s.backUp(t, 2), func() {
		for range 5 { // more starts than the original has had
			s.serve(t, 2)
			require.True(t, s.nodes[2].startsServing(t))
			s.nodes[2].kill()
		}
	})
}

func TestCopyOfARunningNodeIsRefused(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSite(t, grown)
	s.nodes[2].pause(t)
	backup := filepath.Join(t.TempDir(), "snapshot")
	require.NoError(t, os.CopyFS(backup, os.DirFS(s.data(2))))
	s.nodes[2].signal(syscall.SIGCONT)
	l := startLoad(t, s.cluster, 1)
	s.awaitLaterMark(t, 1, 2, backup)
	l.judge(t, s.cluster)
	s.keys = 0 // the load has overwritten them
	s.requireCopyRefused(t, backup, func() {})
}

func TestClusterOfBackupsIsToldToRecover(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	s := newSite(t, founded)
	mishap{site: s}.flushAt(t, 1)
	backups := []string{s.backUp(t, 0), s.backUp(t, 1), s.backUp(t, 2)}
	for _, n := range s.nodes {
		n.kill()
	}
	for k, backup := range backups {
		s.restore(t, k, backup)
	}
	s.serve(t, 2)
	for k := range 2 {
		s.serve(t, k)
		s.nodes[k].requireExit(t, olderCopy, "if no majority is left, run raftd recover on a survivor or a backup")
	}
	s.nodes[2].kill()
	s.recoverFrom(t, 1) // even a refused directory will do
	require.FileExists(t, filepath.Join(s.data(1), "before-recovery", "marks"))
	s.serve(t, 1)
	for _, k := range []int{0, 2} {
		s.wipe(t, k)
		s.serve(t, k, "--join", s.peersFlag(1))
	}
	s.requireWhole(t, 0)
}

func TestRollbackTo017AndUpgradeAgain(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	old := buildRelease(t, withoutMarks)
	s := &site{cluster: newCluster(t, 3), name: "raftd"}
	t.Cleanup(func() { s.keepLogs(t) })
	s.program = old
	s.build(t, founded)
	backup := s.copyOf(t, 2)
	s.serve(t, 2)
	l := startLoad(t, s.cluster, 2)
	for _, s.program = range []string{"", old, ""} {
		for k := range s.nodes {
			s.nodes[k].kill()
			l.progress(t, 20)
			s.serve(t, k)
			s.must(t, k, "health", "--ready")
			l.progress(t, 20)
		}
	}
	l.judge(t, s.cluster)
	s.keys = 0 // the load has overwritten them
	s.awaitLaterMark(t, 1, 2, backup)
	s.requireCopyRefused(t, backup, func() {}) // the copy is from before the upgrade
}
