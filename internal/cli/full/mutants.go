package full

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/cli/option"
	"raftsim/internal/util/phrase"
)

// mutantsFlags are those of `raftsim mutants`.
type mutantsFlags struct {
	list  bool
	json  bool
	hunts option.Optional[int]
	seeds option.Optional[int]
	// worlds is one of worldsWords, drawn how many seeds worlds are drawn from.
	worlds string
	drawn  option.Optional[int]
	dir    string
	alone  bool
	// minimal is the folder that catches are shrunk into, "" for none.
	minimal  string
	markdown bool
	auto     autoFlags
}

// What is hunted with unless it is said otherwise, and at most.
const (
	usualHunts = 10
	mostHunts  = 1000
	usualSeeds = 30
	usualDrawn = 2000
	mostDrawn  = 1_000_000
)

// worldsWords say what mutants are hunted with.
var worldsWords = []string{"all", "shipped", "drawn"}

func mutantsCommand(s console.Streams) *cobra.Command {
	f := mutantsFlags{hunts: option.Optional[int]{Value: usualHunts}, seeds: option.Optional[int]{Value: usualSeeds},
		drawn: option.Optional[int]{Value: usualDrawn}}
	cmd := &cobra.Command{
		Use:   "mutants [NAME…]",
		Short: "Mutation-test the checks with deliberately broken Raft cores",
		Long: `Build raftsim with one deliberate bug at a time (a mutant), and verify that the checks catch it.

Each trial runs chaos-5 and the built-in scenarios with 30 seeds, then generated scenarios with 2,000
seeds, and stops at the first violation. Trials use disjoint seeds. Without names, all mutants are
tested.

The table shows which check caught each mutant, and after how many seeds. The last column is one more
trial with that check disabled. A surviving mutant is either a gap in the checks or harmless; the
exit code is then 1.

--shrink reduces each mutant's first failure to a minimal scenario, and verifies that it fails the
same way three times and passes on the unmutated core.

--auto generates the mutants instead: it negates conditions, moves bounds by one, and deletes or swaps
statements. The arguments are then packages, such as raft/wal. It prints a score per file and the
survivors. A full run takes hours; see --sample, --shard and --resume.

This command needs Go and raftsim's source. Builds are kept in the user's cache directory.`,
		Example: `  raftsim mutants --list
  raftsim mutants
  raftsim mutants quorum-third figure-8 --hunts 3
  raftsim mutants --dir my-mutants --json
  raftsim mutants --hunts 1 --shrink minimal
  raftsim mutants --auto raft/wal --sample 100 --resume wal.jsonl
  raftsim run leader-failure --mutant quorum-third`,
		ValidArgsFunction: completeMutants,
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.list {
				return listMutants(cmd, s, args, f)
			}
			if err := f.auto.fit(cmd, f.auto.on); err != nil {
				return err
			}
			if f.auto.on {
				return huntChanges(cmd.Context(), s, args, f)
			}
			return huntMutants(cmd.Context(), s, args, f)
		},
	}
	cmd.Flags().BoolVar(&f.list, "list", false, "list the mutants and their bugs without testing them")
	cmd.Flags().BoolVar(&f.json, "json", false, "print one JSON object per mutant instead of the table")
	option.AddOptional(cmd, &f.hunts, "hunts", "n", option.ReadCount(mostHunts),
		"number of trials per mutant (default: 10)")
	option.AddOptional(cmd, &f.seeds, "most-seeds", "n", option.ReadCount(mutation.SeedsPerHunt),
		"seeds per trial for built-in scenarios (default: 30)")
	option.AddOptional(cmd, &f.drawn, "most-drawn", "n", option.ReadCount(mostDrawn),
		"seeds per trial for generated scenarios (default: 2000)")
	cmd.Flags().StringVar(&f.worlds, "worlds", worldsWords[0],
		"scenarios to use: all, shipped (built-in) or drawn (generated)")
	_ = cmd.RegisterFlagCompletionFunc("worlds", cobra.FixedCompletions(worldsWords, cobra.ShellCompDirectiveNoFileComp))
	cmd.Flags().StringVar(&f.dir, "dir", "", "test the mutants in this `directory` instead of the built-in ones")
	_ = cmd.MarkFlagDirname("dir")
	cmd.Flags().BoolVar(&f.markdown, "markdown", false, "print the table in Markdown")
	cmd.Flags().StringVar(&f.minimal, "shrink", "", "write a minimal scenario for each mutant to this `directory`")
	_ = cmd.MarkFlagDirname("shrink")
	cmd.Flags().BoolVar(&f.alone, "alone", false, "check only the invariant that the mutant targets, if it names one")
	f.auto.add(cmd)
	return cmd
}

// fit says what keeps any hunt from beginning.
func (f *mutantsFlags) fit() error {
	if mutant.Built != "" {
		return fmt.Errorf("this raftsim was built with mutant %s; use an unmutated one", mutant.Built)
	}
	if f.json && f.markdown {
		return errors.New("--json cannot be combined with --markdown")
	}
	if !slices.Contains(worldsWords, f.worlds) {
		return fmt.Errorf("--worlds %s: want one of %s", f.worlds, strings.Join(worldsWords, ", "))
	}
	return nil
}

func huntMutants(ctx context.Context, s console.Streams, names []string, f mutantsFlags) error {
	if err := f.fit(); err != nil {
		return err
	}
	if f.alone && f.worlds == "drawn" {
		return errors.New("--alone needs the built-in scenarios and cannot be combined with --worlds drawn")
	}
	c, err := mutation.Open(".")
	if err != nil {
		return err
	}
	if c.Sound, err = os.Executable(); err != nil {
		return err
	}
	if err := f.saySkipped(s); err != nil {
		return err
	}
	all, err := pickMutants(c, names, f.dir)
	if err != nil {
		return err
	}
	p := &hunt{s: s, f: f, total: len(all) * f.hunts.Value}
	p.Pulse = s.Pulse(p.text)
	defer p.Stop()
	for _, m := range all {
		h, err := p.hunter(c, m)
		if err != nil {
			return err
		}
		p.Update(func() { p.mutant = m.Name })
		score, err := h.Hunt(ctx, m)
		if ctx.Err() != nil {
			break
		}
		if err != nil {
			p.Aside(func() { s.Sayf("raftsim: %v\n", err) })
			p.broken = append(p.broken, m.Name)
			continue
		}
		if score.Errors > 0 {
			p.Aside(func() {
				s.Sayf("%s: %s ended with an error in raftsim itself\n", m.Name, phrase.Count(score.Errors, "run"))
			})
		}
		p.scores = append(p.scores, score)
		if f.json {
			var unheard error
			if p.Aside(func() { unheard = s.PrintJSON(score) }); unheard != nil {
				break // nobody hears what more have to say
			}
		}
	}
	p.Stop()
	if ctx.Err() != nil {
		s.ForReport(f.json).Sayf("interrupted after %d of %d mutants\n", len(p.scores), len(all))
	}
	return p.conclude(len(all))
}

// pickMutants reads the mutants asked for and tries whether every one still applies, so that all that do not are
// told at once.
func pickMutants(c *mutation.Checkout, names []string, dir string) ([]*mutation.Mutant, error) {
	all, err := findMutants(c, names, dir)
	if err != nil {
		return nil, err
	}
	var stale []error
	for _, m := range all {
		if _, err := m.Apply(c.Root); err != nil {
			stale = append(stale, err)
		}
	}
	return all, errors.Join(stale...)
}

// saySkipped names the files under --dir that are not read as mutants.
func (f *mutantsFlags) saySkipped(s console.Streams) error {
	if f.dir == "" {
		return nil
	}
	found, err := userfile.TopLevel(f.dir, mutation.Extension)
	s.SaySkipped(found)
	return err
}

// findMutants reads the mutants of those names, all when there are no names: of a folder, "" for those that ship.
func findMutants(c *mutation.Checkout, names []string, dir string) ([]*mutation.Mutant, error) {
	if dir != "" {
		all, err := mutation.Dir(dir)
		if err != nil {
			return nil, err
		}
		return named(all, names, dir)
	}
	if len(names) == 0 {
		return c.Shipped()
	}
	var all []*mutation.Mutant
	for _, name := range names {
		m, err := c.Find(name)
		if err != nil {
			return nil, err
		}
		all = append(all, m)
	}
	return all, nil
}

// named picks the mutants of those names, all when there are no names.
func named(all []*mutation.Mutant, names []string, dir string) ([]*mutation.Mutant, error) {
	if len(names) == 0 {
		return all, nil
	}
	var picked []*mutation.Mutant
	for _, name := range names {
		i := slices.IndexFunc(all, func(m *mutation.Mutant) bool { return m.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown mutant %q in %s", name, dir)
		}
		picked = append(picked, all[i])
	}
	return picked, nil
}

// hunt is `raftsim mutants` under way.
type hunt struct {
	*console.Pulse
	s           console.Streams
	f           mutantsFlags
	total, done int
	missed      int
	scores      []mutation.Score
	broken      []string
	// mutant is the one that is being built or hunted.
	mutant string
}

// hunter returns how to hunt a mutant.
func (p *hunt) hunter(c *mutation.Checkout, m *mutation.Mutant) (*mutation.Hunter, error) {
	worlds, err := mutation.Worlds()
	if err != nil {
		return nil, err
	}
	h := &mutation.Hunter{Checkout: c, Worlds: worlds, Hunts: p.f.hunts.Value, Seeds: uint64(p.f.seeds.Value),
		Weigh: !p.f.alone, Minimal: p.f.minimal, DrawnSeeds: uint64(p.f.drawn.Value)}
	if h.Drawn, err = mutation.Drawn(); err != nil {
		return nil, err
	}
	switch p.f.worlds {
	case "shipped":
		h.Drawn = nil
	case "drawn":
		h.Worlds, worlds = nil, nil
	}
	if p.f.alone && slices.Contains(checker.Properties(), m.Property) {
		h.Property, h.Drawn = m.Property, nil
		for i, w := range worlds {
			if worlds[i], err = c.Alone(w, m.Property); err != nil {
				return nil, err
			}
		}
	}
	h.Each = func(_ *mutation.Mutant, _ int, caught *mutation.Catch) {
		p.Update(func() {
			p.done++
			if !caught.Caught {
				p.missed++
			}
		})
		for _, replay := range caught.Alarms {
			p.Aside(func() {
				p.s.Sayf("not counted, because the unmutated Raft fails too: %s\n", replay)
			})
		}
	}
	return h, nil
}

// text says how far the hunts are.
func (p *hunt) text() string {
	return fmt.Sprintf("%s: %d of %d trials, %d missed (building may take a minute)", p.mutant, p.done, p.total, p.missed)
}

// mostReplays is for how many mutants the command is printed that shows what was seen.
const mostReplays = 10

// sayReplays prints how to look at the first catch of each.
func (p *hunt) sayReplays() {
	if len(p.scores) > mostReplays {
		p.s.Sayf("--json includes the command that replays each mutant's first failure\n")
		return
	}
	for k := range p.scores {
		if r := &p.scores[k]; r.Replay != "" {
			p.s.Sayf("%s, first failure: %s\n", r.Mutant, r.Replay)
		}
	}
}

// conclude prints the scoreboard and picks the exit code, given how many were to be hunted.
func (p *hunt) conclude(wanted int) error {
	var survivors []string
	for _, score := range p.scores {
		if !score.Caught {
			survivors = append(survivors, score.Mutant)
		}
	}
	if !p.f.markdown { // Markdown output is only the table
		p.s = p.s.ForReport(p.f.json)
	}
	if !p.f.json && len(p.scores) > 0 {
		printBoard(p.s.Out, p.scores, p.f.minimal != "", p.f.markdown)
		p.sayReplays()
	}
	if len(survivors) > 0 {
		p.s.Sayf("survived: %s\n", strings.Join(survivors, ", "))
	}
	if len(p.broken) > 0 {
		p.s.Sayf("not shown, because of the errors above: %s\n", strings.Join(p.broken, ", "))
	}
	switch {
	case len(survivors) > 0:
		return console.Exit(console.ExitViolation)
	case len(p.broken) > 0:
		return console.Exit(console.ExitUsage)
	case len(p.scores) == 0:
		return console.Exit(console.ExitNothingRan)
	case len(p.scores) < wanted:
		return console.Exit(console.ExitInconclusive) // the rest may survive
	}
	return nil
}
