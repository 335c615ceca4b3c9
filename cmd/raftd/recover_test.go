package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/raft/raftpb"
	"raftsim/raft/server/client"
)

// Two of three nodes are gone for good. What the third has goes on as another cluster, which the others join with empty folders; what is left
// of the former cluster takes no part in it.
func TestASurvivorGoesOn(t *testing.T) {
	c, k := written(t)
	others := []int{(k + 1) % 3, (k + 2) % 3}
	name := func(k int) string { return fmt.Sprintf("n%d", k+1) }
	got := raftd(t, "recover", "--data", c.data(k))
	require.Equal(t, exitFailed, got.code)
	require.Contains(t, got.err, "is in use by another process")
	for _, n := range c.nodes {
		n.kill()
	}

	got = raftd(t, "recover", "--data", c.data(k))
	require.Equal(t, exitNot, got.code, got.err)
	require.Contains(t, got.out, name(k)+" of cluster raftd (members n1 n2 n3) has 40 keys; its log ends at index ")
	require.Contains(t, got.out, "loses any acknowledged write")
	require.NoDirExists(t, filepath.Join(c.data(k), "before-recovery"), "nothing was changed")

	got = raftd(t, "recover", "--data", c.data(k), "--understood", name(others[0]), name(others[1]))
	require.Equal(t, exitDone, got.code, got.err)
	require.Contains(t, got.out, name(k)+" is now the only voter of cluster raftd-2. Start it with --cluster raftd-2.\n")
	c.start(t, k)
	require.Equal(t, exitFailed, c.nodes[k].exits(t))
	require.Contains(t, c.nodes[k].errors.String(), `belongs to cluster "raftd-2", not "raftd"`)

	// One of the others is back on its old folder, which has to change nothing.
	former := others[0]
	c.start(t, former)
	c.flags = append(c.flags, "--cluster", "raftd-2", "--join")
	c.start(t, k)
	cl, err := client.New(client.Config{Endpoints: c.addresses, Cluster: "raftd-2"})
	require.NoError(t, err)
	defer cl.Close()
	for n := range 40 {
		v, err := cl.Session().Get(t.Context(), fmt.Sprintf("key%d", n))
		require.NoError(t, err)
		require.Equal(t, "value", v)
	}
	require.NoError(t, cl.Session().Put(t.Context(), "key", "later"))
	c.nodes[former].mentions(t, "cluster conflict: ")
	c.nodes[former].kill()

	for _, o := range others {
		require.NoError(t, os.RemoveAll(c.data(o)))
		c.start(t, o)
	}
	eventually(t, "all are voters", func() bool {
		got = raftd(t, "status", "--endpoints", strings.Join(c.addresses, ","))
		return strings.Count(got.out, " voter ") == 3
	})
	c.agree(t)
	c.nodes[k].kill()
	require.NoError(t, cl.Session().Put(t.Context(), "key", "without the survivor"))
}

// A recovery that was interrupted at any point is gone on with, and the node does not start before it has ended.
func TestARecoveryThatWasInterrupted(t *testing.T) {
	tier.Require(t, tier.CI)
	at := freeAddress(t)
	serve := func(data, cluster string) *node {
		return startNode(t, "--id", "n1", "--data", data, "--listen", at, "--peers", "n1="+at, "--cluster", cluster)
	}
	first := filepath.Join(t.TempDir(), "n1")
	n := serve(first, "a")
	n.says(t, "Node n1 becomes leader")
	require.Zero(t, raftd(t, "put", "k", "v", "--endpoints", at).code)
	n.kill()
	done := filepath.Join(t.TempDir(), "done")
	require.NoError(t, os.CopyFS(done, os.DirFS(first)))
	require.Zero(t, raftd(t, "recover", "--data", done, "--cluster", "b", "--understood").code)

	// What is in place when it is interrupted after so many steps, each of which moves one file away or in.
	names := []string{"log.end", "log", "book.json", "node.json"}
	for steps := range 8 {
		data := filepath.Join(t.TempDir(), "n1")
		require.NoError(t, os.CopyFS(data, os.DirFS(first)))
		staging, former := filepath.Join(data, "recovered.tmp"), filepath.Join(data, "before-recovery")
		require.NoError(t, os.MkdirAll(staging, 0o700))
		require.NoError(t, os.Mkdir(former, 0o700))
		for _, name := range names[1:] {
			if from := filepath.Join(done, name); name == "log" {
				require.NoError(t, os.CopyFS(filepath.Join(staging, name), os.DirFS(from)))
			} else {
				text, err := os.ReadFile(from)
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(filepath.Join(staging, name), text, 0o600))
			}
		}
		for step := range steps {
			name := names[step/2]
			if at := filepath.Join(data, name); step%2 == 0 {
				if _, err := os.Stat(at); err != nil {
					continue // a node that was told nothing of others has no book
				}
				require.NoError(t, os.Rename(filepath.Join(data, name), filepath.Join(former, name)))
			} else if name != "log.end" {
				require.NoError(t, os.Rename(filepath.Join(staging, name), filepath.Join(data, name)))
			}
		}
		for _, cluster := range []string{"a", "b"} {
			if n := serve(data, cluster); steps < 8 {
				require.Equal(t, exitFailed, n.exits(t))
				require.Contains(t, n.errors.String(), "was interrupted: run raftd recover --data "+data)
			}
		}
		got := raftd(t, "recover", "--data", data)
		require.Equal(t, exitNot, got.code, got.err)
		require.Contains(t, got.out, "n1 of cluster b (")
		n := serve(data, "b")
		n.says(t, "Node n1 becomes leader")
		require.Equal(t, "v\n", raftd(t, "get", "k", "--endpoints", at).out)
		n.kill()
	}
}

func TestTheNameOfTheNextCluster(t *testing.T) {
	for name, want := range map[string]string{"raftd": "raftd-2", "raftd-2": "raftd-3", "raftd-9": "raftd-10", "a-b": "a-b-2", "a-1": "a-1-2", "a-02": "a-02-2", "-2": "-2-2"} {
		require.Equal(t, want, nextName(name))
	}
}

func TestRestoredClusterReusesNoSession(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	defer c.keepLogs(t)
	c.start(t, 0)
	c.must(t, 0, "put", "key", "value")
	backup := c.copyOf(t, 0)
	c.start(t, 0)
	var held []uint64
	for range 3 {
		c.must(t, 0, "health", "--ready")
		conn, err := c.client(t).Conn(c.addresses[0])
		require.NoError(t, err)
		do := func(q *raftpb.Request) *raftpb.Response {
			r, err := raftpb.NewKVClient(conn).Do(soon(t), q)
			require.NoError(t, err)
			return r
		}
		earlier := held
		for range 5 {
			r := do(&raftpb.Request{Op: raftpb.Op_OP_OPEN, Seq: 1})
			require.Equal(t, raftpb.Status_STATUS_OK, r.Status)
			require.NotContains(t, held, r.Opened)
			held = append(held, r.Opened)
		}
		for _, session := range earlier {
			r := do(&raftpb.Request{Session: session, Seq: 1, Op: raftpb.Op_OP_PUT, Key: []byte("key")})
			require.Equal(t, raftpb.Status_STATUS_EXPIRED, r.Status)
		}
		c.restore(t, 0, backup)
		require.Equal(t, exitDone, runAlone(t, "recover", "--data", c.data(0), "--understood").code)
		c.startWith(t, 0, "--cluster=raftd-2")
	}
	require.Equal(t, "value\n", c.must(t, 0, "get", "key"))
	require.Regexp(t, ` n1 +\d+(,\d{3}){4,5} `, c.must(t, 0, "status"))
	var n nodeStatus
	require.NoError(t, json.Unmarshal([]byte(c.must(t, 0, "status", "--json")), &n))
	require.Less(t, n.Commit, uint64(1<<53))
}
