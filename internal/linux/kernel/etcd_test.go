//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"encoding/base64"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel"
	"raftsim/internal/util/cputime"
	"raftsim/internal/util/tier"
)

// startEtcd starts three members with default timers, and returns the leader.
func startEtcd(w *world) *node {
	var peers []string
	for range 3 {
		n := w.add(kernel.Config{})
		peers = append(peers, fmt.Sprintf("%s=http://%s", n.config.Name, n.port(2380)))
	}
	for _, n := range w.nodes {
		peer, client := fmt.Sprint("http://", n.port(2380)), fmt.Sprint("http://", n.port(2379))
		n.start(kernel.Command{Args: []string{
			tool(w, "etcd"), "--name", n.config.Name, "--data-dir", "data", "--initial-cluster", strings.Join(peers, ","),
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--listen-client-urls", client, "--advertise-client-urls", client,
		}})
	}
	for _, n := range w.nodes {
		n.awaitOutput("ready to serve client requests")
	}
	w.sleep(time.Second)
	return w.nodes[slices.IndexFunc(w.nodes, func(n *node) bool {
		return strings.Contains(n.output.String(), "became leader")
	})]
}

// putAll has four clients on another host write distinct keys through the JSON gateway.
func putAll(w *world, leader *node, count int) {
	clients := w.add(kernel.Config{})
	sent, acknowledged := 0, 0
	for range 4 {
		var conn *kernel.Conn
		put := func() {
			sent++
			key := base64.StdEncoding.EncodeToString(fmt.Append(nil, "k", sent))
			body := fmt.Sprintf(`{"key":"%s","value":"dmFsdWUtb2Yt%[1]s"}`, key)
			conn.Send(fmt.Appendf(nil, "POST /v3/kv/put HTTP/1.1\r\nHost: n\r\nContent-Length: %d\r\n\r\n%s", len(body), body))
		}
		conn = clients.Dial(leader.port(2379), func() {
			reply, err := conn.Receive()
			require.NoError(w, err)
			if bytes.Contains(reply, []byte(`"revision"`)) {
				acknowledged++
				put()
			}
		})
		put()
	}
	require.True(w, w.runUntil(time.Minute, func() bool { return acknowledged >= count }), "%s", &leader.output)
}

func TestEtcdIsDeterministic(t *testing.T) {
	tier.Require(t, tier.CI)
	checkDeterminism(t, func(w *world) { putAll(w, startEtcd(w), 20) })
}

var seeds = flag.Uint64("seeds", 1, "number of seeds that each determinism test runs twice")

// checkDeterminism compares every call of two runs per seed.
func checkDeterminism(t *testing.T, scenario func(*world)) {
	for seed := range *seeds {
		var traces [2][]string
		for i := range traces {
			var trace strings.Builder
			w := newWorld(t, seed, kernel.Options{Trace: &trace})
			scenario(w)
			require.NoError(t, w.machine.Close())
			for _, n := range w.nodes {
				require.Empty(t, n.Unsupported())
			}
			if w.machine.ASLR() {
				t.Skip("address randomization cannot be turned off")
			}
			traces[i] = strings.Split(trace.String(), "\n")
		}
		for i, line := range traces[0] {
			if line != traces[1][i] {
				t.Fatalf("seed %d diverges:\n%s\nversus\n%s", seed, strings.Join(traces[0][max(0, i-9):i+1], "\n"), traces[1][i])
			}
		}
	}
}

// children lists the real processes that the calling thread has started.
func children(tb testing.TB) (pids []int) {
	text, err := os.ReadFile("/proc/thread-self/children")
	skipUnavailable(tb, err)
	for field := range strings.FieldsSeq(string(text)) {
		pid, err := strconv.Atoi(field)
		require.NoError(tb, err)
		pids = append(pids, pid)
	}
	return pids
}

// cpuSeconds returns the CPU time of this process and its guests.
func cpuSeconds(b *testing.B) float64 {
	total := cputime.Used()
	for _, pid := range children(b) {
		var used unix.Timespec
		require.NoError(b, unix.ClockGettime(int32(^pid<<3|2), &used)) // as clock_getcpuclockid encodes it
		total += time.Duration(used.Nano())
	}
	return total.Seconds()
}

func BenchmarkEtcd(b *testing.B) {
	const idle, puts = 30 * time.Second, 1000
	var idleCPU, putCPU, putTime float64
	for seed := range uint64(b.N) {
		w := newWorld(b, seed, kernel.Options{})
		leader := startEtcd(w)
		start := cpuSeconds(b)
		w.sleep(idle)
		middle, since := cpuSeconds(b), w.now
		putAll(w, leader, puts)
		idleCPU += middle - start
		putCPU += cpuSeconds(b) - middle
		putTime += (w.now - since).Seconds()
		require.NoError(b, w.machine.Close())
	}
	b.ReportMetric(float64(b.N)*idle.Seconds()/idleCPU, "idle-s/cpu-s")
	b.ReportMetric(float64(b.N)*puts/putCPU, "puts/cpu-s")
	b.ReportMetric(float64(b.N)*puts/putTime, "puts/virtual-s")
}
