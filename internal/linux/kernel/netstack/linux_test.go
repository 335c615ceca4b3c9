package netstack

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const ms = time.Millisecond

// workload is a row of testdata/linux.json, in which `make calibrate` stores Linux's figures. The type of that name in
// internal/selftest/calibrate describes the fields.
type workload struct {
	RTT, Period, Cut                      time.Duration // in milliseconds
	LossPercent, Size, Count, Connections int
	Linux                                 []float64
}

// run returns the delay of each write on one connection, and the times at which the first segment is retransmitted
// during the cut.
func (w *workload) run(t *testing.T, seed uint64) (delays, retransmissions []time.Duration) {
	n, random, oneWay := newNetwork(t), rand.New(rand.NewPCG(seed, 0)), []time.Duration{w.RTT * ms / 2}
	n.delays = func(*Packet) []time.Duration { return oneWay }
	client, server := n.connect()
	client.stack.Lossy = func(netip.Addr) bool { return w.LossPercent > 0 }
	start, received := n.now, 0
	n.delays = func(p *Packet) []time.Duration {
		cut := n.now-start < w.Cut*ms
		if cut && p.resent && p.seq == 0 {
			retransmissions = append(retransmissions, n.now-start)
		}
		if cut || random.IntN(100) < w.LossPercent {
			return nil
		}
		return oneWay
	}
	read := func() {
		data, err := server.Read(BufferSize, false)
		if err != nil {
			require.ErrorIs(t, err, syscall.EAGAIN)
		}
		for received += len(data); len(delays) < received/w.Size; {
			delays = append(delays, n.now-start-time.Duration(len(delays))*w.Period*ms)
		}
	}
	server.Notify = func(Change) { n.After(0, read) }
	data := string(make([]byte, w.Size))
	for range w.Count {
		n.write(client, data)
		n.run(w.Period * ms)
	}
	n.run(time.Minute)
	require.Len(t, delays, w.Count)
	return delays, retransmissions
}

func TestTimingFollowsLinux(t *testing.T) {
	text, err := os.ReadFile("testdata/linux.json")
	require.NoError(t, err)
	var workloads []workload
	require.NoError(t, json.Unmarshal(text, &workloads))
	require.NotEmpty(t, workloads)
	for _, w := range workloads {
		var delays, times []time.Duration
		for seed := range uint64(w.Connections) {
			own, retransmissions := w.run(t, seed)
			delays = append(delays, own...)
			times = append(times, retransmissions...)
		}
		what, factor := "retransmissions during a cut", 1.15
		if w.Cut == 0 {
			what, factor = fmt.Sprintf("%d%% loss, median and p99", w.LossPercent), 1.4
			slices.Sort(delays)
			times = []time.Duration{delays[(len(delays)-1)/2], delays[(len(delays)-1)*99/100]}
		}
		var simulated []float64
		for _, at := range times {
			simulated = append(simulated, float64(at/ms))
		}
		row := fmt.Sprintf("RTT %v, %d writes of %d bytes, %s: Linux %v ms, simulated %v ms",
			w.RTT*ms, w.Count, w.Size, what, w.Linux, simulated)
		t.Log(row)
		near := func(a, b float64) bool { return max(a/b, b/a) <= factor }
		assert.True(t, slices.EqualFunc(w.Linux, simulated, near), row)
	}
}
