// Command realbugs measures the CPU time that raftsim fuzz needs to report bugs in released Rafts, and prints the table
// in the README beside it. It runs on Linux, from the root of the repository.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// seedsPerCampaign separates the first seeds of consecutive campaigns.
const seedsPerCampaign = 10_000_000

type options struct {
	seed           uint64
	strategy, only string
	campaigns      int
	limit          time.Duration
}

func main() {
	var o options
	flag.Uint64Var(&o.seed, "seed", rand.Uint64N(1e12), "first seed; random if not given")
	flag.StringVar(&o.strategy, "strategy", "", "fuzzing strategy (default: that of raftsim fuzz)")
	flag.StringVar(&o.only, "only", "", "measure only the bugs whose description contains this text")
	flag.IntVar(&o.campaigns, "campaigns", 3, "campaigns per bug")
	flag.DurationVar(&o.limit, "limit", 0, "CPU time after which a campaign is a miss (default: the goal, at least 5m)")
	flag.Parse()
	log.SetFlags(0)
	if err := run(o); err != nil {
		log.Fatal("realbugs: ", err)
	}
}

func run(o options) error {
	selected := slices.DeleteFunc(slices.Clone(bugs), func(b bug) bool { return !strings.Contains(b.name, o.only) })
	if len(selected) == 0 || o.campaigns < 1 {
		return fmt.Errorf("nothing to measure with -only %q and -campaigns %d", o.only, o.campaigns)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	dir, err := filepath.Abs("bin/real-bugs")
	if err != nil {
		return err
	}
	if err := build(ctx, dir, selected); err != nil {
		return err
	}
	// Subjects are started from this directory, where the guided strategy also saves its failures.
	if err := os.Chdir(dir); err != nil {
		return err
	}
	fmt.Printf("First seed: %d\n\n| bug | goal | median | campaigns (CPU time, runs) |\n|---|---|---|---|\n", o.seed)
	for _, group := range groups(selected) {
		if _, err := exec.LookPath(group[0].needs); group[0].needs != "" && err != nil {
			for _, b := range group {
				fmt.Printf("| %s | %s | not run | %s is not installed |\n", b.name, seconds(b.goal), b.needs)
			}
			continue
		}
		byBug := make([][]result, len(group))
		for range o.campaigns {
			results, err := campaign(ctx, group, o, o.seed)
			o.seed += seedsPerCampaign
			if err != nil {
				return fmt.Errorf("%s: %w", group[0].name, err)
			}
			for i, r := range results {
				byBug[i] = append(byBug[i], r)
			}
		}
		for i, b := range group {
			fmt.Println(row(b, byBug[i]))
		}
	}
	return nil
}

// groups returns the bugs by the campaigns that measure them.
func groups(selected []bug) (all [][]bug) {
	for i, b := range selected {
		if i > 0 && b.shared && selected[i-1].shared && slices.Equal(b.subject, selected[i-1].subject) {
			all[len(all)-1] = append(all[len(all)-1], b)
		} else {
			all = append(all, []bug{b})
		}
	}
	return all
}

func build(ctx context.Context, dir string, selected []bug) error {
	out := dir + string(filepath.Separator)
	wasi := []string{"GOOS=wasip1", "GOARCH=wasm"}
	for _, step := range []struct {
		module    string
		args, env []string
		subjects  []subject
	}{
		{".", []string{out, "./cmd/raftsim"}, nil, []subject{hashicorp, etcdServer}},
		// A failure of v3.6.0 is confirmed with v3.7.0.
		{"scenarios/subjects/etcd", []string{out, "./cmd/..."}, nil, []subject{etcd, etcdEarly, etcd36}},
		{"scenarios/subjects/etcd36", []string{out, "./cmd/raftsim-etcd36"}, nil, []subject{etcd36}},
		{"scenarios/subjects/hashicorp", []string{out + "hashicorp.wasm", "./node"}, wasi, []subject{hashicorp}},
	} {
		needsStep := func(b bug) bool {
			return slices.ContainsFunc(step.subjects, func(s subject) bool { return slices.Equal(s, b.subject) })
		}
		if !slices.ContainsFunc(selected, needsStep) {
			continue
		}
		cmd := exec.CommandContext(ctx, "go", append([]string{"build", "-trimpath", "-o"}, step.args...)...)
		cmd.Dir = step.module
		cmd.Env = append(os.Environ(), step.env...)
		cmd.Stderr = os.Stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("building in %s: %w", step.module, err)
		}
	}
	return nil
}

// row formats a table row. A miss used the whole limit, so it sorts after every find.
func row(b bug, results []result) string {
	var cells []string
	for _, r := range results {
		cell := r.String()
		if r.found && r.runs > 0 {
			cell += fmt.Sprintf(", %d", r.runs)
		}
		cells = append(cells, cell)
	}
	sorted := slices.SortedFunc(slices.Values(results), func(a, b result) int { return int(a.cpu - b.cpu) })
	return fmt.Sprintf("| %s | %s | %v | %s |", b.name, seconds(b.goal), sorted[len(sorted)/2], strings.Join(cells, "; "))
}

func seconds(d time.Duration) string {
	if d < 10*time.Second {
		return fmt.Sprintf("%.2g s", d.Seconds())
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}
