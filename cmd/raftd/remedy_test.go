package main

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/util/tier"
	"raftsim/raft/kv"
)

// Every remedy that raftd prints is followed in a test. This file has those for settings and commands. The others:
//
//	a lost, corrupt, foreign or copied directory   TestDataRemedies, TestOlderCopyRemedy, copy_test.go
//	no peers, or a needless recovery               alone_test.go
//	an initial member with --join                  TestJoinersAreNoFounders
//	a node that a cluster was founded without      TestEmptyNodeWithoutJoinIsAddedByName
//	replicas that differ                           TestStatusReportsDifferentReplicas
//	two clusters behind the endpoints              TestOldMajorityReturnsAfterRecovery,
//	                                               TestClientRefusesTwoClustersWithOneName
//	an interrupted recovery                        TestARecoveryThatWasInterrupted
//	a full disk                                    TestFullDisk, TestASnapshotThatDoesNotFit
//	an expired or existing certificate             TestCertificatesAreRenewed, TestCertificatesThatAreThereStay
//
// No release has another protocol or directory version, so the advice to change the release cannot be followed.

// requireAdvice checks that a command has failed with this advice.
func requireAdvice(t *testing.T, got said, advice string) {
	t.Helper()
	require.NotEqual(t, exitDone, got.code)
	require.Contains(t, got.err, advice)
}

func TestStartupRemedies(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := newCluster(t, 2)
	defer c.keepLogs(t)
	refused := func(advice string, flags ...string) {
		t.Helper()
		c.startWith(t, 1, flags...)
		require.NotEqual(t, exitDone, c.nodes[1].exits(t))
		require.Contains(t, c.nodes[1].errors.String(), advice)
	}
	const waits = "start every node in --peers or, for a new cluster, list only the nodes that exist"
	c.start(t, 0)
	c.notReady(t, 0, waits)
	c.nodes[0].kill()
	c.startWith(t, 0, c.peersFlag(0))
	c.must(t, 0, "put", "key", "value")
	c.nodes[0].kill()
	c.start(t, 0)

	refused("add it to --peers, or use --join to join an existing cluster", c.peersFlag(0))
	refused("--join needs at least one other node in --peers", c.peersFlag(1), "--join")
	c.flags = []string{c.peersFlag(0), "--join"}
	refused("change --listen, or stop the process that uses the address", "--listen", c.addresses[0])
	refused("change --metrics, or stop the process that uses the address", "--metrics", c.addresses[0])
	refused("is in use by another process: stop it first", "--data", c.data(0))
	refused("set --advertise", "--listen=0.0.0.0:0", "--advertise=")
	refused("configure certificates (see raftd certs), or use --insecure", "--listen=0.0.0.0:0")
	c.startWith(t, 1, "--metrics", freeAddress(t))
	c.must(t, 1, "health", "--ready")
	require.Equal(t, "value\n", c.must(t, 1, "get", "key"))

	c.flags = nil
	c.wipe(t, 0)
	c.wipe(t, 1)
	c.start(t, 0)
	c.notReady(t, 0, waits)
	c.start(t, 1)
	c.must(t, 0, "put", "key", "value")
}

func TestMembershipRemedies(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := foundCluster(t, 4, "key")
	c.fails(t, 0, "give n4=HOST:PORT", "member", "add", "n4")
	c.must(t, 0, "member", "add", "n4="+c.addresses[3], "--no-wait")
	eventually(t, "the command gives up on n4", func() bool {
		got := c.at(t, 0, "member", "add", "n4", "--timeout=2s")
		return strings.Contains(got.err, "they will be promoted once they are running and caught up")
	})
	c.startWith(t, 3, "--join")
	c.must(t, 3, "health", "--ready")

	c.nodes[3].kill()
	c.fails(t, 0, "start it and retry", "member", "add", "n4")
	c.nodes[2].kill()
	c.notReady(t, 0, "a majority of the voters must be running and connected")
	c.start(t, 2)
	c.startWith(t, 3, "--join")
	c.must(t, 0, "member", "add", "n4")

	requireAdvice(t, c.at(t, 0, "member", "add", "n4", "--learner", "--instead-of=n3"), "use raftd member remove")
	c.must(t, 0, "member", "add", "n4", "--learner")
	eventually(t, "n3 is removed", func() bool {
		c.at(t, 0, "member", "remove", "n3")
		return !strings.Contains(c.must(t, 0, "status"), "n3")
	})
}

func TestRecoveryRemedies(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 2)
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "put", "key", "value")
	recoverWith := func(args ...string) said {
		return runAlone(t, append([]string{"recover", "--data", c.data(0)}, args...)...)
	}
	requireAdvice(t, recoverWith(), "stop it first")
	c.nodes[0].kill()
	require.Contains(t, recoverWith().out, "run: raftd recover --data "+c.data(0)+" --understood")
	requireAdvice(t, recoverWith("--understood", "--cluster=raftd"), `needs a name other than "raftd"`)
	require.Equal(t, exitDone, recoverWith("--understood").code)

	requireAdvice(t, recoverWith("--understood"), "exists from an earlier recovery: move it away first\n")
	require.NoError(t, os.Rename(filepath.Join(c.data(0), "before-recovery"), filepath.Join(c.dir, "away")))
	requireAdvice(t, recoverWith("--understood", "n2"), "give n2=HOST:PORT")
	require.Contains(t, recoverWith("--understood", "n2="+c.addresses[1]).out, "Start it with --cluster raftd-3.")
	c.flags = []string{"--cluster=raftd-3"}
	c.start(t, 0)
	c.nodes[0].requireExit(t)
	c.startWith(t, 0, advisedPeers(t, c.nodes[0].errors.String()))
	c.startWith(t, 1, "--join")
	c.must(t, 1, "health", "--ready")
	require.Equal(t, "value\n", c.must(t, 1, "get", "key"))
}

func TestUnknownAddressRemedy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := newCluster(t, 3)
	defer c.keepLogs(t)
	c.founders = 1
	c.start(t, 0)
	c.must(t, 0, "health", "--ready")
	c.nodes[0].kill()
	withoutN2 := c.peersFlag(0, 2)
	c.startWith(t, 0, withoutN2)
	c.must(t, 0, "member", "add", "n2="+c.addresses[1], "--learner")
	c.nodes[0].kill()
	require.NoError(t, os.Remove(filepath.Join(c.data(0), "book.json")))
	c.startWith(t, 0, withoutN2)
	c.nodes[0].mentions(t, "set it with raftd member add n2=HOST:PORT")
	c.must(t, 0, "member", "add", "n2="+c.addresses[1], "--no-wait")
	require.Contains(t, c.must(t, 0, "status"), c.addresses[1])
	c.startWith(t, 1, "--join")
	c.must(t, 1, "health", "--ready")
}

func TestClientRemedies(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	c := startCluster(t, 1, "--max-connections=1")
	defer c.keepLogs(t)
	c.must(t, 0, "put", "key", "value")
	c.nodes[0].kill()
	c.start(t, 0)
	var idle net.Conn
	eventually(t, "the node listens", func() bool {
		var err error
		idle, err = net.DialTimeout("tcp", c.addresses[0], time.Second)
		return err == nil
	})
	c.fails(t, 0, "the limit set by --max-connections", "get", "key", "--timeout=1s")
	require.NoError(t, idle.Close())
	require.Equal(t, "value\n", c.must(t, 0, "get", "key"))

	session := c.client(t).Session()
	part := strings.Repeat("x", kv.MaxValue)
	for range kv.MaxAppended / kv.MaxValue {
		require.NoError(t, session.Append(soon(t), "long", part))
	}
	require.ErrorContains(t, session.Append(soon(t), "long", part), "use another key")
	require.NoError(t, session.Append(soon(t), "other", part))
}

func TestUnusableCARemedy(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	dir := certificates(t)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "ca.crt"), nil, 0o600))
	generate := func() said { return runAlone(t, "certs", "--dir", dir, "--nodes=n4=127.0.0.1", "--clients=you") }
	requireAdvice(t, generate(), fmt.Sprintf("the CA in %s is unusable; move it away to generate a new one", dir))
	for _, name := range []string{"ca.crt", "ca.key"} {
		require.NoError(t, os.Rename(filepath.Join(dir, name), filepath.Join(dir, name+".old")))
	}
	require.Equal(t, exitDone, generate().code)

	c := newCluster(t, 4)
	defer c.keepLogs(t)
	c.startWith(t, 3, append(tlsOf(dir, "n4"), c.peersFlag(3))...)
	c.must(t, 3, append([]string{"put", "key", "value"}, tlsOf(dir, "you")...)...)
}
