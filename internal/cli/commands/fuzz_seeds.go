package commands

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/userfile"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/util/cmdline"
)

// randomSeed is the value of --seed that draws the first seed.
const randomSeed = "random"

// maxRandomSeed makes overlapping campaigns unlikely, and keeps seeds exact where JSON numbers are floating point.
const maxRandomSeed = 100_000_000_000_000

func readFirstSeed(text string) (uint64, error) {
	if text == randomSeed {
		return 1 + rand.Uint64N(maxRandomSeed), nil
	}
	return option.ReadSeed(text)
}

// settleRandomSeed prints the first seed of --seed random. A resumed file keeps its own, so that the same command
// continues it.
func (f *fuzzFlags) settleRandomSeed(s console.Streams, o *fuzz.Options, shardedBy string) error {
	if f.from.Text() != randomSeed {
		return nil
	}
	if o.Shard.Total > 1 {
		return fmt.Errorf("--seed random: this is shard %v, selected by %s, and all shards must share one first seed; "+
			"give each the same number, such as your CI's run number followed by nine zeros", o.Shard, shardedBy)
	}
	if header, ok := f.resumedHeader(); ok {
		o.From = header.From
	}
	s.Sayf("first seed: %d\n", o.From)
	return nil
}

// resumedHeader returns the header of the file to resume, if it has one. [fuzz.Resume] reports a damaged file.
func (f *fuzzFlags) resumedHeader() (fuzz.Header, bool) {
	if !userfile.IsRegular(f.resume.Value) {
		return fuzz.Header{}, false
	}
	header, err := fuzz.ReadFailures(f.resume.Value, func(*fuzz.Failure) {})
	return header, err == nil
}

// continuation returns the command that runs the seeds after a campaign's, or no command if none remain. It resumes
// the results file of an interrupted campaign, and otherwise writes no results or reports.
func (f *fuzzFlags) continuation(c *fuzz.Campaign, interrupted bool) cmdline.Command {
	seed, ok := c.NextSeed()
	if !ok {
		return cmdline.Command{}
	}
	o := &c.Options
	next := cmdline.Command{Verb: "fuzz", Scenario: o.Scenario, Seeds: cmdline.Seed(seed)}
	switch o.Strategy {
	case fuzz.Swarm, fuzz.Around:
	case fuzz.Deadlines:
		next = next.With("--deadlines")
	default:
		next = next.With("--strategy", o.Strategy)
	}
	for _, flag := range []struct{ name, text string }{
		{"--count", f.count.Text()}, {"--time", f.time.Text()}, {"--nodes", f.nodes.Text()},
		{"--faults", f.faults.only.Text()}, {"--skip-faults", f.faults.skip.Text()},
		{"--corpus", f.corpus.Text()}, {"--known", f.known.Text()}, {"--workers", f.workers.Text()},
	} {
		if flag.text != "" {
			next = next.With(flag.name, flag.text)
		}
	}
	if f.first {
		next = next.With("--first")
	}
	if f.shard.Given || o.Shard.Total > 1 {
		next = next.With("--shard", o.Shard.String())
	}
	if interrupted && fuzz.IsSaved(c.Log) && (o.Strategy != fuzz.Guided || f.corpus.Given) {
		next = next.With("--resume", cmp.Or(f.resume.Value, f.out.Value))
		next.Seeds = cmdline.Seed(o.From)
	}
	return f.mutant.With(next)
}
