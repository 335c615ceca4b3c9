//go:build linux

package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
)

// workload is a row of the file that netstack's TestTimingFollowsLinux reads. Times are in milliseconds.
type workload struct {
	// Each connection has Count writes of Size bytes, one per Period.
	RTT, LossPercent, Size, Period, Count, Connections int
	// Cut, unless it is 0, is the length of a cut that begins before the first write.
	Cut int
	// Linux holds the median and p99 of the writes' delays. With a cut, it holds the times at which the first segment
	// is retransmitted.
	Linux []int64
}

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }

func measureTCP(n *network, path string) {
	var workloads []*workload
	check(json.Unmarshal(must(os.ReadFile(path)), &workloads))
	var wg sync.WaitGroup
	for _, w := range workloads {
		wg.Go(func() {
			times := slices.Concat(sample(w.Connections, 20, func() []time.Duration { return w.run(n) })...)
			if w.Cut == 0 {
				times = []time.Duration{percentile(times, 50), percentile(times, 99)}
			}
			w.Linux = nil
			for _, t := range times {
				w.Linux = append(w.Linux, t.Milliseconds())
			}
		})
	}
	wg.Wait()
	var lines []string
	for _, w := range workloads {
		lines = append(lines, string(must(json.Marshal(w))))
	}
	check(os.WriteFile(path, []byte("[\n"+strings.Join(lines, ",\n")+"\n]\n"), 0o666))
}

// run measures one connection.
func (w *workload) run(n *network) (times []time.Duration) {
	l := n.newLink(ms(w.RTT) / 2)
	listener := must(net.Listen("tcp", local+":0"))
	client := must(net.Dial("tcp", fmt.Sprint(l.address, ":", listener.Addr().(*net.TCPAddr).Port)))
	server := must(listener.Accept())
	defer func() { check(errors.Join(client.Close(), server.Close(), listener.Close())) }()
	start := time.Now()
	check(server.SetDeadline(start.Add(3 * time.Minute)))
	n.setLoss(l, w.LossPercent)
	if w.Cut > 0 {
		var first string
		n.setDrops(l, func(p []byte) bool {
			cut, seq := time.Since(start) < ms(w.Cut), string(p[24:28])
			if cut && seq == first {
				times = append(times, time.Since(start))
			}
			first = cmp.Or(first, seq)
			return cut
		})
	}
	go func() {
		for i := range w.Count {
			time.Sleep(time.Until(start.Add(ms(i * w.Period))))
			must(client.Write(make([]byte, w.Size)))
		}
	}()
	for i := range w.Count {
		must(io.CopyN(io.Discard, server, int64(w.Size)))
		if w.Cut == 0 {
			times = append(times, time.Since(start)-ms(i*w.Period))
		}
	}
	n.setLoss(l, 0) // its lock also orders the accesses to times
	return times
}
