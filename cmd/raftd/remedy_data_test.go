package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
)

// mishap is one node of a running cluster, to whose directory something happens.
type mishap struct {
	*site
	k int
	// leftover is the node's directory in an earlier cluster with the same name and addresses.
	leftover string
}

// dataRemedies are the remedies that raftd prints for a lost or foreign directory. Each function brings the state
// about, checks the advice, and follows it.
var dataRemedies = []struct {
	name   string
	follow func(mishap, *testing.T)
}{
	{"empty directory", mishap.emptyDirectory},
	{"missing log", mishap.missingLog},
	{"corrupt log", mishap.corruptLog},
	{"moved while running", mishap.movedWhileRunning},
	{"deleted while running", mishap.deletedWhileRunning},
	{"missing or corrupt node.json", mishap.lostOwner},
	{"corrupt book.json", mishap.corruptBook},
	{"corrupt marks", mishap.corruptMarks},
	{"directory of another name", mishap.otherName},
	{"directory of an earlier cluster", mishap.leftoverDirectory},
	{"copy at another address", mishap.copyElsewhere},
	{"removed while down", mishap.removedWhileDown},
	{"majority wiped", mishap.majorityWiped},
	{"majority lost", mishap.majorityLost},
}

func TestDataRemedies(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, o := range []origin{founded, grown, recovered} {
		for _, k := range []int{0, 2} {
			t.Run(fmt.Sprintf("%s %s", o, nameOf(k)), func(t *testing.T) {
				t.Parallel()
				m := newMishap(t, o, k)
				for _, r := range dataRemedies { // in one cluster, because building it costs more than a remedy
					t.Log(r.name)
					r.follow(m, t)
					m.requireWhole(t, k)
				}
			})
		}
	}
}

func newMishap(t *testing.T, o origin, k int) mishap {
	t.Helper()
	s := &site{cluster: newCluster(t, 3), name: "raftd"}
	t.Cleanup(func() { s.keepLogs(t) })
	if o == recovered {
		s.name = nextName(s.name)
	}
	s.build(t, founded)
	m := mishap{site: s, k: k, leftover: s.copyOf(t, k)}
	for j := range s.nodes {
		s.wipe(t, j)
	}
	*s = site{cluster: s.cluster, name: "raftd"}
	s.build(t, o)
	return m
}

func wipeAdvice(dir string) string {
	return "if the other members have a leader, delete the data directory " + dir + ", and restart the node with " +
		"--join and one of them in --peers; if no majority is left, run raftd recover on a survivor or a backup"
}

// refused starts the node, and checks that it exits with these texts.
func (m mishap) refused(t *testing.T, texts ...string) {
	t.Helper()
	m.serve(t, m.k)
	m.nodes[m.k].requireExit(t, texts...)
}

// file kills the node, and returns a path in its directory.
func (m mishap) file(name string) string {
	m.nodes[m.k].kill()
	return filepath.Join(m.data(m.k), name)
}

// awaitJoined waits until node k has stored that it is a member, which it does shortly after it becomes one.
func (s *site) awaitJoined(t *testing.T, k int) {
	t.Helper()
	eventually(t, "the node has stored its membership", func() bool { return s.editOwner(t, k, nil)["joined"] == true })
}

func (m mishap) emptyDirectory(t *testing.T) {
	m.serveWiped(t, m.k)
	if slices.Contains(m.usual[m.k], "--join") {
		return // it adds itself
	}
	m.notReady(t, m.k, "run: raftd member add "+nameOf(m.k))
	require.Equal(t, "value\n", m.must(t, m.k, "get", "key1"), "the wiped node sends its client to the leader")
	m.must(t, m.k, "member", "add", nameOf(m.k))
}

func (m mishap) missingLog(t *testing.T) {
	m.awaitJoined(t, m.k)
	require.NoError(t, os.RemoveAll(m.file("log")))
	m.refused(t, "its log is missing", wipeAdvice(m.data(m.k)))
	m.rejoin(t, m.k)
}

func (m mishap) corruptLog(t *testing.T) {
	m.nodes[m.k].kill()
	segment := slices.Max(m.segments(t, m.k))
	text, err := os.ReadFile(segment)
	require.NoError(t, err)
	for i := range text[:60] {
		text[i] ^= 0xff
	}
	require.NoError(t, os.WriteFile(segment, text, 0o600))
	m.refused(t, "is corrupt", wipeAdvice(m.data(m.k)))
	m.rejoin(t, m.k)
}

func (m mishap) movedWhileRunning(t *testing.T) {
	dir := m.data(m.k)
	require.NoError(t, os.Rename(dir, dir+".moved"))
	m.nodes[m.k].requireExit(t, "restore the data directory "+dir+" and restart the node")
	require.NoError(t, os.Rename(dir+".moved", dir))
	m.serve(t, m.k)
}

func (m mishap) deletedWhileRunning(t *testing.T) {
	require.NoError(t, os.RemoveAll(filepath.Join(m.data(m.k), "log")))
	m.nodes[m.k].requireExit(t, "or wipe it: "+wipeAdvice(m.data(m.k)))
	m.rejoin(t, m.k)
}

func (m mishap) lostOwner(t *testing.T) {
	path := m.file("node.json")
	intact, err := os.ReadFile(path)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(path, intact[:10], 0o600))
	m.refused(t, "restore an intact copy")
	require.NoError(t, os.Remove(path))
	m.refused(t, "restore the file, or wipe the node: "+wipeAdvice(m.data(m.k)))
	require.NoError(t, os.WriteFile(path, intact, 0o600))
	m.serve(t, m.k)
	m.requireWhole(t, m.k)

	require.NoError(t, os.Remove(m.file("node.json")))
	m.refused(t, wipeAdvice(m.data(m.k)))
	m.rejoin(t, m.k)
}

func (m mishap) corruptBook(t *testing.T) {
	path := m.file("book.json")
	require.NoError(t, os.WriteFile(path, []byte("{}"), 0o600))
	m.refused(t, "delete it and list all nodes in --peers: version 0\n")
	require.NoError(t, os.Remove(path))
	m.serve(t, m.k, m.peersFlag(0, 1, 2))
}

func (m mishap) corruptMarks(t *testing.T) {
	require.NoError(t, os.WriteFile(m.file("marks"), []byte("{}"), 0o600))
	m.refused(t, "marks is corrupt", wipeAdvice(m.data(m.k)))
	m.rejoin(t, m.k)
}

func (m mishap) otherName(t *testing.T) {
	m.nodes[m.k].kill()
	m.serve(t, m.k, "--cluster=other")
	m.nodes[m.k].requireExit(t, "change --data or --cluster")
	m.serve(t, m.k, "--id=n2", m.peersFlag(0, 1, 2))
	m.nodes[m.k].requireExit(t, "change --data or --id")
	m.serve(t, m.k)
}

func (m mishap) leftoverDirectory(t *testing.T) {
	m.restore(t, m.k, m.leftover)
	m.serve(t, m.k)
	m.requireIsolated(t, m.k)
	m.rejoin(t, m.k)
}

// flushAt waits until the disk of node k has every key. A node may apply an entry that only the other two have stored,
// so it commits a further entry that needs node k.
func (m mishap) flushAt(t *testing.T, k int) {
	t.Helper()
	other := (k + 1) % 3
	m.stop(t, other)
	m.must(t, k, "put", "flushed", "value")
	m.serve(t, other)
}

func (m mishap) copyElsewhere(t *testing.T) {
	m.flushAt(t, m.k)
	backup := m.copyOf(t, m.k)
	m.serve(t, m.k)
	m.requireWhole(t, m.k)
	address := freeAddress(t)
	start := func(cluster string) *node {
		return startNode(t, "--id", nameOf(m.k), "--data", backup, "--listen", address, "--cluster", cluster,
			"--peers", nameOf(m.k)+"="+address)
	}
	start(m.name).requireExit(t, "node "+nameOf(m.k)+" is already running at "+m.addresses[m.k],
		"run raftd recover --cluster backup --understood on the new copy, and start that with --cluster backup and "+
			"only itself in --peers")
	got := runAlone(t, "recover", "--data", backup, "--cluster", "backup", "--understood")
	require.Equal(t, exitDone, got.code, got.err)
	reader := start("backup")
	defer reader.kill()
	session := clientAt(t, address).Session()
	for key, want := range map[int]string{m.keys - 1: "value", m.keys: ""} {
		value, err := session.Get(soon(t), fmt.Sprint("key", key))
		require.NoError(t, err)
		require.Equal(t, want, value)
	}
	require.NotContains(t, m.must(t, 1, "status"), address)
}

func (m mishap) removedWhileDown(t *testing.T) {
	m.awaitJoined(t, m.k)
	m.nodes[m.k].kill()
	eventually(t, "the node is removed", func() bool {
		code := m.at(t, 1, "member", "remove", nameOf(m.k)).code
		return code == exitDone || code == exitNot // an earlier try may have removed it
	})
	m.serve(t, m.k)
	m.notReady(t, m.k, "stop it, or add it with: raftd member add "+nameOf(m.k))
	m.must(t, 1, "member", "add", nameOf(m.k))
}

// majorityWiped leaves only n2 with its data.
func (m mishap) majorityWiped(t *testing.T) {
	m.flushAt(t, 1)
	m.wipe(t, 0)
	m.wipe(t, 2)
	m.nodes[1].kill() // so that it no longer leads
	m.serve(t, 1)
	m.must(t, 1, "health")
	m.serveWiped(t, 0)
	m.serve(t, 2, m.peersFlag(0, 1, 2))
	m.notReady(t, m.k, "if a majority has lost its data, run raftd recover on a node that has not")
	for _, n := range m.nodes {
		n.kill()
	}
	require.Contains(t, m.recoverFrom(t, 1),
		"delete the data directories of n1 and n3, and start them with --cluster "+m.name+" --join and n2 in --peers")
	m.serve(t, 1)
	for _, j := range []int{0, 2} {
		m.wipe(t, j)
		m.serve(t, j, "--join", m.peersFlag(1))
	}
}

// majorityLost recovers from the node's backup. n2 then returns with its old directory.
func (m mishap) majorityLost(t *testing.T) {
	m.flushAt(t, m.k)
	backup := m.copyOf(t, m.k)
	for _, n := range m.nodes {
		n.kill()
	}
	m.restore(t, m.k, backup)
	old := m.name
	m.recoverFrom(t, m.k)
	m.serve(t, m.k)
	m.serve(t, 1, "--cluster", old)
	m.nodes[1].mentions(t, "cluster conflict: ",
		"empty their data directories, and start them with the new --cluster, --join and a member in --peers")
	for _, j := range []int{1, 2 - m.k} {
		m.wipe(t, j)
		m.serve(t, j, "--join", m.peersFlag(m.k))
	}
}

// Only a leader is sure to detect a recent copy, so the election timeouts are too long for a busy machine to depose it.
func TestOlderCopyRemedy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	for _, o := range []origin{founded, grown, recovered} {
		t.Run(string(o), func(t *testing.T) {
			t.Parallel()
			s := newSite(t, o)
			s.nodes[1].kill()
			s.serve(t, 1, "--election-timeout=1h..2h")
			for _, k := range []int{0, 2} {
				older := s.copyOf(t, k)
				s.serve(t, k, "--election-timeout=1h..2h")
				s.must(t, 1, "transfer", "n2")
				s.nodes[2-k].kill() // the next commits need node k, so the leader has its acknowledgements
				s.must(t, 1, "put", "later", "value")
				s.restore(t, k, older)
				s.serve(t, k, "--election-timeout=1h..2h")
				s.nodes[k].requireExit(t, "has lost acknowledged entries", wipeAdvice(s.data(k)))
				s.serve(t, 2-k)
				s.rejoin(t, k)
				s.requireWhole(t, k)
			}
		})
	}
}
