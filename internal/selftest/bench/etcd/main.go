// Peer prints the table in docs/reference/evidence.md. It alternates between `raftsim bench` and the same workloads on
// go.etcd.io/raft in a bare event loop, and reports medians. Run it with `make bench-compare`.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"

	"golang.org/x/text/language"
	"golang.org/x/text/message"
)

func main() {
	raftsim := flag.String("raftsim", "raftsim", "path of the raftsim binary")
	runs := flag.Int("runs", 5, "number of runs per workload")
	flag.Parse()
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	if err := compare(*raftsim, *runs, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "peer:", err)
		os.Exit(1)
	}
}

// compare measures the selected workloads, or all if none is selected, and prints the table.
func compare(raftsim string, runs int, selected []string) error {
	if runs < 1 {
		return fmt.Errorf("-runs must be at least 1, got %d", runs)
	}
	if len(selected) == 0 { // leaves out the real servers
		selected = []string{
			"idle-3", "idle-5", "load-3", "load-3-unbatched", "load-5", "load-5-unbatched", "lockstep-3",
			"lockstep-3-batch64", "chaos-5", "chaos-5-full", "swarm",
		}
	}
	var names []string
	ours := map[string][]figures{}
	theirs := map[string][]figures{}
	for run := range runs {
		fmt.Fprintf(os.Stderr, "run %d of %d\n", run+1, runs)
		cmd := exec.Command(raftsim, append([]string{"bench", "--json"}, selected...)...)
		cmd.Stderr = os.Stderr
		out, err := cmd.Output()
		if err != nil {
			return fmt.Errorf("%s bench: %w", raftsim, err)
		}
		for line := range bytes.Lines(out) {
			var f figures
			if err := json.Unmarshal(line, &f); err != nil {
				return fmt.Errorf("output of %s bench: %w", raftsim, err)
			}
			if run == 0 {
				names = append(names, f.Workload)
			}
			ours[f.Workload] = append(ours[f.Workload], f)
			if w, ok := workloads[f.Workload]; ok {
				peer, err := w.measure()
				if err != nil {
					return fmt.Errorf("%s: %w", f.Workload, err)
				}
				theirs[f.Workload] = append(theirs[f.Workload], peer)
			}
		}
	}
	fmt.Printf("%s, %s, median of %d runs\n\n", cpuModel(), runtime.Version(), runs)
	fmt.Println("| workload | per CPU second | raftsim | events per run | etcd's raft | events per run | ratio |")
	fmt.Println("|---|---|--:|--:|--:|--:|--:|")
	for _, name := range names {
		fmt.Println(row(ours[name], theirs[name]))
	}
	return nil
}

func row(ours, theirs []figures) string {
	p := message.NewPrinter(language.English)
	our := median(ours)
	ourRate, unit := our.rate()
	text := p.Sprintf("| `%s` | %s | %.0f | %.0f |", our.Workload, unit, ourRate, our.Events)
	if len(theirs) == 0 {
		return text + " | | |"
	}
	their := median(theirs)
	theirRate, _ := their.rate()
	return text + p.Sprintf(" %.0f | %.0f | %.1f× |", theirRate, their.Events, ourRate/theirRate)
}

func median(runs []figures) figures {
	slices.SortFunc(runs, func(a, b figures) int {
		rateA, _ := a.rate()
		rateB, _ := b.rate()
		return cmp.Compare(rateA, rateB)
	})
	return runs[len(runs)/2]
}

// cpuModel returns the CPU's name on Linux, and the architecture elsewhere.
func cpuModel() string {
	if info, err := os.ReadFile("/proc/cpuinfo"); err == nil {
		if m := regexp.MustCompile(`model name\s*: (.*)`).FindSubmatch(info); m != nil {
			return string(m[1])
		}
	}
	return runtime.GOARCH
}
