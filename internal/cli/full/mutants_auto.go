package full

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/auto"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
)

// autoFlags are those of `raftsim mutants --auto` alone.
type autoFlags struct {
	on        bool
	sample    option.Optional[int]
	shard     option.Optional[fuzz.Shard]
	resume    option.Optional[string]
	survivors option.Optional[string]
}

// What a change is hunted with unless it is said otherwise. There are thousands of them.
const (
	autoSeeds = 1
	autoDrawn = 200
	// autoPatience is how long one run may take, which is some milliseconds of work.
	autoPatience = 30 * time.Second
	// mostSample is more than any package has.
	mostSample = 1_000_000
)

func (a *autoFlags) add(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&a.on, "auto", false, "generate mutants for the given packages (default: the whole core)")
	option.AddOptional(cmd, &a.sample, "sample", "n", option.ReadCount(mostSample),
		"with --auto, test a fixed random sample of n mutants per package")
	option.AddOptional(cmd, &a.shard, "shard", "k/n", fuzz.ParseShard, "with --auto, test only this shard, such as 3/50")
	option.AddFile(cmd, &a.resume, "resume", "with --auto, continue this results file, or create it")
	option.AddFile(cmd, &a.survivors, "survivors", "with --auto, save the survivors in this directory, for --mutant")
	a.survivors.Kind = "dir"
}

// fit refuses flags that say nothing with --auto, and those that say nothing without.
func (a *autoFlags) fit(cmd *cobra.Command, on bool) error {
	names := []string{"sample", "shard", "resume", "survivors"}
	if on {
		names = []string{"hunts", "dir", "shrink", "alone"}
	}
	for _, name := range names {
		switch {
		case !cmd.Flags().Changed(name):
		case on:
			return fmt.Errorf("--%s cannot be combined with --auto", name)
		default:
			return fmt.Errorf("--%s requires --auto", name)
		}
	}
	return nil
}

// huntChanges is `raftsim mutants --auto`.
func huntChanges(ctx context.Context, s console.Streams, args []string, f mutantsFlags) error {
	if err := f.fit(); err != nil {
		return err
	}
	packages := auto.Packages()
	if len(args) > 0 {
		packages = nil
		for _, arg := range args {
			packages = append(packages, path.Clean(filepath.ToSlash(arg)))
		}
	}
	c, err := mutation.Open(".")
	if err != nil {
		return err
	}
	if c.Sound, err = os.Executable(); err != nil {
		return err
	}
	done := s.Busy("reading the sources")
	k, err := c.Compiler(ctx)
	var woven *auto.Woven
	if err == nil {
		woven, err = auto.Find(k, packages)
	}
	done()
	if err != nil {
		return err
	}
	results := &auto.Results{Known: map[string]auto.Result{}}
	if f.auto.resume.Given {
		if results, err = auto.Resume(f.auto.resume.Value, woven); err != nil {
			return err
		}
	}
	h := &changes{s: s, f: &f, c: c, woven: woven, results: results}
	err = h.hunt(ctx)
	return errors.Join(err, results.Close())
}

// changes is `raftsim mutants --auto` under way.
type changes struct {
	*console.Pulse
	s       console.Streams
	f       *mutantsFlags
	c       *mutation.Checkout
	woven   *auto.Woven
	results *auto.Results

	done, total, survived int
}

// hunter returns how a change is hunted.
func (h *changes) hunter() (*mutation.Hunter, error) {
	one := &mutation.Hunter{Checkout: h.c, Hunts: 1, Seeds: autoSeeds, DrawnSeeds: autoDrawn, Patience: autoPatience}
	if h.f.seeds.Given {
		one.Seeds = uint64(h.f.seeds.Value)
	}
	if h.f.drawn.Given {
		one.DrawnSeeds = uint64(h.f.drawn.Value)
	}
	var err error
	if h.f.worlds != "drawn" {
		if one.Worlds, err = mutation.Worlds(); err != nil {
			return nil, err
		}
	}
	if h.f.worlds != "shipped" {
		one.Drawn, err = mutation.Drawn()
	}
	return one, err
}

func (h *changes) hunt(ctx context.Context) error {
	equivalent := auto.Equivalents()
	var todo []*auto.Change
	var all []auto.Result
	picked := map[string]*auto.Change{}
	var sample map[int]bool
	if n := h.f.auto.sample; n.Given {
		sample = h.woven.Sample(n.Value)
	}
	for i := range h.woven.Changes {
		c := &h.woven.Changes[i]
		if sample != nil && !sample[c.Number] {
			continue
		}
		if s := h.f.auto.shard; s.Given && uint64(i)%s.Value.Total != s.Value.Index {
			continue
		}
		name := c.Name()
		picked[name] = c
		if equivalent[name] != "" {
			all = append(all, auto.Result{Change: name, File: c.File, Line: c.Line, Verdict: auto.Equivalent})
		} else if r, known := h.results.Known[name]; known {
			all = append(all, r)
		} else {
			todo = append(todo, c)
		}
	}
	h.total = len(todo)
	h.Pulse = h.s.Pulse(h.text)
	defer h.Stop()
	if len(todo) > 0 {
		hunter, err := h.hunter()
		if err != nil {
			return err
		}
		begun, err := auto.Begin(ctx, hunter, h.woven)
		if err != nil {
			return err
		}
		defer begun.Close()
		for _, c := range todo {
			r, err := begun.Hunt(ctx, c)
			if ctx.Err() != nil {
				break
			}
			if err == nil {
				err = h.results.Add(&r)
			}
			if err != nil {
				return err
			}
			h.Update(func() {
				h.done++
				if r.Verdict == auto.Survived || r.Verdict == auto.Unreached {
					h.survived++
				}
			})
			all = append(all, r)
			if h.f.json {
				var unheard error
				if h.Aside(func() { unheard = h.s.PrintJSON(r) }); unheard != nil {
					break // nobody hears what more there is to say
				}
			}
		}
	}
	h.Stop()
	if ctx.Err() != nil {
		h.s.ForReport(h.f.json).Sayf("interrupted after %d of %d mutants\n", h.done, h.total)
	}
	return h.conclude(all, picked)
}

// text says how far the hunt is.
func (h *changes) text() string {
	return fmt.Sprintf("%d of %d mutants, %d survived (building may take a minute)", h.done, h.total, h.survived)
}

// conclude prints the score and who survived, and picks the exit code.
func (h *changes) conclude(all []auto.Result, picked map[string]*auto.Change) error {
	survivors := slices.DeleteFunc(slices.Clone(all), func(r auto.Result) bool { return r.Verdict != auto.Survived && r.Verdict != auto.Unreached })
	if !h.f.json {
		printScores(h.s, all, h.f.markdown)
		for _, r := range survivors {
			h.s.Printf("%s %s:%d: %s\n", r.Verdict, r.File, r.Line, strings.TrimPrefix(r.Change, r.File+" "))
		}
	}
	if h.f.auto.survivors.Given {
		for _, r := range survivors {
			name, text, err := picked[r.Change].Mutant(h.c.Root)
			if err == nil {
				err = os.MkdirAll(h.f.auto.survivors.Value, 0o777)
			}
			if err == nil {
				_, err = userfile.SaveAs(filepath.Join(h.f.auto.survivors.Value, name), text)
			}
			if err != nil {
				return err
			}
		}
	}
	switch {
	case len(survivors) > 0:
		return console.Exit(console.ExitViolation)
	case h.done < h.total:
		return console.Exit(console.ExitUnfinished)
	case len(all) == 0:
		h.s.Sayf("no mutant was selected\n")
		return console.Exit(console.ExitNothingRan)
	}
	return nil
}

// printScores prints the table of files.
func printScores(s console.Streams, all []auto.Result, markdown bool) {
	files, sum := auto.Sum(all)
	sum.File = "all"
	rows := [][]string{{"file", "changes", "equivalent", "killed", "by tests alone", "survived",
		"never reached", "score"}}
	for _, f := range append(files, sum) {
		permille := f.Permille()
		rows = append(rows,
			[]string{f.File, fmt.Sprint(f.Counted() + f.Equivalent), fmt.Sprint(f.Equivalent), fmt.Sprint(f.Killed),
				fmt.Sprint(f.Tested), fmt.Sprint(f.Survived), fmt.Sprint(f.Unreached), fmt.Sprintf("%d.%d%%",
					permille/10, permille%10)})
	}
	if !markdown {
		render.PrintRows(s, rows)
		return
	}
	for i, row := range rows {
		s.Printf("| %s |\n", strings.Join(row, " | "))
		if i == 0 {
			s.Printf("%s|\n", strings.Repeat("| --- ", len(row)))
		}
	}
}
