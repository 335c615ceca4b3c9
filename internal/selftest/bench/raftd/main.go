// Benchlive compares three raftd nodes with three etcd nodes on loopback, with fsync enabled. It measures throughput
// and p99 latency of 100-byte puts with 1, 16 and 64 writers, failover time after SIGKILL, and restart time with a
// million log entries, with and without snapshots.
//
// Rounds alternate between the two systems, so background load affects both. etcd is Debian's etcd-server, and is
// skipped if absent. raftd writers share one client stream. etcd writers make one call per put over a few connections,
// and raftd is measured that way too. Each writer has one put in flight. The last columns show CPU time per put, for
// the nodes and for the writers.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "benchlive:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context) error {
	writers := flag.String("writers", "1,16,64", "comma-separated writer counts to measure")
	round := flag.Duration("round", 3*time.Second, "duration of each round")
	rounds := flag.Int("rounds", 3, "rounds per measurement; the median is reported")
	peer := flag.Bool("etcd", true, "measure etcd as well")
	elections := flag.Int("elections", 11, "number of times to kill the leader; 0 to skip")
	entries := flag.Int("entries", 1_000_000, "log entries for the restart benchmark; 0 to skip")
	binary := flag.String("raftd", "", "the program to measure; built from the source if empty")
	flag.Parse()

	dir, err := os.MkdirTemp("", "benchlive-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if *binary == "" {
		if *binary, err = build(ctx, dir); err != nil {
			return err
		}
	}
	if err := table(ctx, dir, *binary, *writers, *round, *rounds, *peer); err != nil {
		return err
	}
	if *elections > 0 {
		if err := failovers(ctx, dir, *binary, *elections); err != nil {
			return err
		}
	}
	if *entries > 0 {
		return restarts(ctx, dir, *binary, *entries)
	}
	return nil
}

// table measures writes, side by side.
func table(ctx context.Context, dir, binary, writers string, round time.Duration, rounds int, peer bool) error {
	ours, err := startRaftd(dir, binary, 3)
	if err != nil {
		return err
	}
	defer ours.stop()
	calls, err := calledBy(ctx, ours)
	if err != nil {
		return err
	}
	defer calls.stop()
	targets := []target{ours, calls}
	if peer {
		theirs, err := startEtcd(ctx, dir)
		if err != nil {
			return err
		}
		if theirs == nil {
			fmt.Fprintln(os.Stderr, "benchlive: etcd is not installed (apt-get install etcd-server): raftd is measured alone")
		} else {
			defer theirs.stop()
			targets = append(targets, theirs)
		}
	}
	fmt.Printf("%-12s %8s %10s %10s %10s %10s %10s\n", "", "writers", "put/s", "p50", "p99", "nodes", "load")
	for _, w := range strings.Split(writers, ",") {
		n, err := strconv.Atoi(w)
		if err != nil || n < 1 {
			return fmt.Errorf("-writers %s: want numbers such as 1,16,64", writers)
		}
		results := make([][]result, len(targets))
		for range rounds {
			for k, t := range targets {
				r, err := measure(ctx, t, n, round)
				if err != nil {
					return fmt.Errorf("%s: %w", t.name(), err)
				}
				results[k] = append(results[k], r)
			}
		}
		var rates []float64
		for k, t := range targets {
			slices.SortFunc(results[k], func(a, b result) int { return int(a.rate - b.rate) })
			r := results[k][len(results[k])/2]
			fmt.Printf("%-12s %8d %10.0f %10v %10v %10v %10v\n", t.name(), n, r.rate, r.p50.Round(10*time.Microsecond), r.p99.Round(10*time.Microsecond),
				r.nodes.Round(time.Microsecond), r.load.Round(time.Microsecond))
			rates = append(rates, r.rate)
		}
		if peer := rates[len(rates)-1]; len(rates) == 3 {
			fmt.Printf("%-12s %8d %9.2fx, with calls %.2fx\n", "ratio", n, rates[0]/peer, rates[1]/peer)
		}
	}
	return nil
}
