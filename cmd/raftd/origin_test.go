package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// origin is how a cluster of three came to be. Unless it was founded by three nodes, the others have --join, and only
// n1 in --peers.
type origin string

const (
	founded   origin = "founded"
	grown     origin = "grown"
	recovered origin = "recovered"
)

// site is a cluster of three whose nodes keep their own flags across restarts, as under a service manager.
type site struct {
	*cluster
	name  string
	usual [3][]string
	// keys is the number of keys that the cluster has acknowledged.
	keys int
}

func nameOf(k int) string { return fmt.Sprint("n", k+1) }

// newSite returns a running cluster with a key.
func newSite(t *testing.T, o origin) *site {
	t.Helper()
	s := &site{cluster: newCluster(t, 3), name: "raftd"}
	t.Cleanup(func() { s.keepLogs(t) })
	s.build(t, o)
	return s
}

// build starts the cluster in empty directories.
func (s *site) build(t *testing.T, o origin) {
	t.Helper()
	if o != grown {
		for k := range s.nodes {
			s.serve(t, k)
		}
		s.requireWhole(t, 0)
	}
	if o == founded {
		return
	}
	if o == recovered {
		s.wipe(t, 1)
		s.wipe(t, 2)
		s.nodes[0].kill()
		s.recoverFrom(t, 0)
	}
	if o == grown {
		s.serve(t, 0, s.peersFlag(0))
		s.must(t, 0, "health", "--ready")
		s.nodes[0].kill()
	}
	s.usual = [3][]string{nil, {s.peersFlag(0), "--join"}, {s.peersFlag(0), "--join"}}
	for k := range s.nodes {
		s.serve(t, k)
	}
	s.requireWhole(t, 0)
}

// recoverFrom makes node k, which must be down, the only voter of a new cluster, and returns what the command printed.
func (s *site) recoverFrom(t *testing.T, k int) string {
	t.Helper()
	out := runAlone(t, "recover", "--data", s.data(k), "--understood", nameOf((k+1)%3), nameOf((k+2)%3))
	require.Equal(t, exitDone, out.code, out.err)
	s.name = nextName(s.name)
	return out.out
}

// runAlone runs a command in a process of its own, so that no child of another test inherits its lock on a directory.
func runAlone(t *testing.T, args ...string) said {
	t.Helper()
	n := startProcess(t, process(t, args...))
	code := n.exits(t)
	return said{code, strings.Join(n.lines, "\n"), n.errors.String()}
}

// peersFlag returns a --peers that lists these nodes.
func (c *cluster) peersFlag(nodes ...int) string {
	var list []string
	for _, k := range nodes {
		list = append(list, nameOf(k)+"="+c.addresses[k])
	}
	return "--peers=" + strings.Join(list, ",")
}

// serve starts node k with its usual flags, which the further ones override.
func (s *site) serve(t *testing.T, k int, flags ...string) {
	t.Helper()
	s.startWith(t, k, slices.Concat([]string{"--cluster", s.name}, s.usual[k], flags)...)
}

// rejoin deletes the directory of node k, and starts it with --join and another member in --peers.
func (s *site) rejoin(t *testing.T, k int) {
	t.Helper()
	s.wipe(t, k)
	s.serve(t, k, "--join", s.peersFlag((k+1)%3))
}

// serveWiped deletes the directory of node k, starts it as usual, and waits until it counts as wiped or has joined.
func (s *site) serveWiped(t *testing.T, k int) {
	t.Helper()
	s.wipe(t, k)
	s.serve(t, k)
	eventually(t, "the node knows that it was wiped", func() bool {
		return s.nodes[k].logged("was a member but has lost its log") || s.nodes[k].logged("has joined")
	})
}

// logged reports whether a line of the node's log contains the text.
func (n *node) logged(text string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.ContainsFunc(n.lines, func(line string) bool { return strings.Contains(line, text) })
}

// startsServing waits until the node serves or exits, and reports whether it serves.
func (n *node) startsServing(t *testing.T) bool {
	t.Helper()
	const serves = "serves cluster"
	eventually(t, "the node serves or exits", func() bool {
		select {
		case <-n.ended:
			return true
		default:
			return n.logged(serves)
		}
	})
	return n.logged(serves)
}

// requireExit checks that the node exits with code 1 and prints the texts.
func (n *node) requireExit(t *testing.T, texts ...string) {
	t.Helper()
	require.Equal(t, exitFailed, n.exits(t), n.errors.String())
	for _, text := range texts {
		require.Contains(t, n.errors.String(), text)
	}
}

// requireWhole waits until all three nodes are ready voters, writes a key through node k, and checks that every node
// serves all keys.
func (s *site) requireWhole(t *testing.T, k int) {
	t.Helper()
	for j := range s.nodes {
		s.must(t, j, "health", "--ready")
	}
	eventually(t, "three voters without a problem", func() bool {
		got := s.at(t, k, "status")
		return got.code == exitDone && got.err == "" && strings.Count(got.out, " voter ") == 3
	})
	s.keys++
	s.must(t, k, "put", fmt.Sprint("key", s.keys), "value")
	for j := range s.nodes {
		session := clientAt(t, s.addresses[j]).Session()
		for key := 1; key <= s.keys; key++ {
			value, err := session.Get(soon(t), fmt.Sprint("key", key))
			require.NoError(t, err)
			require.Equal(t, "value", value, "key%d at %s", key, nameOf(j))
		}
	}
	s.requireOneIdentity(t)
}

// copyOf kills node k, and returns a copy of its directory.
func (c *cluster) copyOf(t *testing.T, k int) string {
	t.Helper()
	c.nodes[k].kill()
	dir := filepath.Join(t.TempDir(), "copy")
	require.NoError(t, os.CopyFS(dir, os.DirFS(c.data(k))))
	return dir
}

// restore kills node k, and replaces its directory with a copy of dir.
func (c *cluster) restore(t *testing.T, k int, dir string) {
	t.Helper()
	c.wipe(t, k)
	require.NoError(t, os.CopyFS(c.data(k), os.DirFS(dir)))
}
