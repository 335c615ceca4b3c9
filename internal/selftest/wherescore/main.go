// Wherescore measures for how many mutants of the built-in Raft a replay shows a source line near the edit. Each mutant
// fails in its stored run. Nothing is compared with the unmutated Raft, because a real bug has no such build.
//
// A build with probes for each mutant would take half an hour. Instead, the program builds one copy of itself that has
// all mutants behind a switch, and starts that for each.
package main

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/selftest/switched"
	"raftsim/internal/util/goprobe"
)

var (
	half    = flag.String("half", "", "measure only the `tuning` or the held-out half")
	verbose = flag.Bool("v", false, "print each mutant's lines")
)

// near is the greatest distance, in lines, that counts.
const near = 3

func main() {
	flag.Parse()
	log.SetFlags(0)
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) (err error) {
	c, err := mutation.Open(".")
	if err != nil {
		return err
	}
	if name := os.Getenv(switched.Variable); name != "" {
		return replay(ctx, c, name)
	}
	mutants, err := c.Shipped()
	if err != nil {
		return err
	}
	halves := split(mutants)
	if *half != "" && halves[*half] == nil {
		return fmt.Errorf("-half is %q; want tuning or held-out", *half)
	}
	work, err := os.MkdirTemp("", "raftsim-where-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	files, err := probedMutants(ctx, c.Root, mutants)
	if err != nil {
		return err
	}
	binary, err := rebuild.Self(nil).Build(ctx, work, files)
	if err != nil {
		return err
	}
	for _, name := range []string{"tuning", "held-out"} {
		if *half == "" || *half == name {
			if err := measure(binary, c.Root, name, halves[name]); err != nil {
				return err
			}
		}
	}
	return nil
}

// probedMutants gives each mutated body the probes of the mutant's own build, so a trace shows nothing of the switch.
func probedMutants(ctx context.Context, root string, mutants []*mutation.Mutant) (rebuild.Overlay, error) {
	program, files, err := raftOf(root, nil).Instrument(ctx)
	if err != nil {
		return nil, err
	}
	merged, err := switched.Overlay(root, mutants, func(path string, text []byte) ([]byte, error) {
		for _, f := range program.Files {
			if f.Path == path {
				f.Text = text
				return new(goprobe.Program).Instrument(f)
			}
		}
		return text, nil
	})
	maps.Copy(files, merged)
	return files, err
}

// split divides the mutants by the hashes of their names.
func split(mutants []*mutation.Mutant) map[string][]*mutation.Mutant {
	sorted := slices.SortedFunc(slices.Values(mutants), func(a, b *mutation.Mutant) int {
		x, y := sha256.Sum256([]byte(a.Name)), sha256.Sum256([]byte(b.Name))
		return cmp.Or(cmp.Compare(x[0]%2, y[0]%2), bytes.Compare(x[:], y[:]))
	})
	return map[string][]*mutation.Mutant{"tuning": sorted[:len(sorted)/2], "held-out": sorted[len(sorted)/2:]}
}

// measure prints the scores of some mutants.
func measure(binary, root, title string, mutants []*mutation.Mutant) error {
	var counts []int
	found, inPath := 0, 0
	for _, m := range mutants {
		cmd := exec.Command(binary)
		cmd.Dir, cmd.Stderr = filepath.Join(root, "internal", "campaign", "mutation"), os.Stderr
		cmd.Env = append(os.Environ(), switched.Variable+"="+m.Name)
		out, err := cmd.Output()
		var s score
		if err := errors.Join(err, json.Unmarshal(out, &s)); err != nil {
			return fmt.Errorf("mutant %s: %w", m.Name, err)
		}
		label := "missed"
		if s.InPath {
			label, inPath = "--source", inPath+1
		}
		if s.Shown {
			label, found = "shown", found+1
		}
		counts = append(counts, s.Lines)
		fmt.Printf("%-8s  %s (%s)\n", label, m.Name, s.Failure)
		if *verbose {
			fmt.Printf("%s\n\n", s.Text)
		}
	}
	slices.Sort(counts)
	fmt.Printf("%s: %d of %d mutants have a line within %d of the edit, and %d with --source; the median has %d lines\n",
		title, found, len(mutants), near, inPath, counts[len(counts)/2])
	return nil
}
