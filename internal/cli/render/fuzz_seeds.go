package render

import (
	"fmt"
	"math"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/cmdline"
)

// Seeds describes the seeds of a campaign. Next, if set, is the command that continues after them.
type Seeds struct {
	Text string
	Next cmdline.Command
}

// Print prints the seeds as items of a result.
func (seeds Seeds) Print(s console.Streams) {
	if seeds.Text != "" {
		PrintItem(s, "seeds", seeds.Text)
	}
	if next := s.ForUser(seeds.Next); next != "" {
		PrintCommand(s, "continue", next)
	}
}

// MergedSeeds describes the seeds of merged files. These do not record a whole command, so it names only the flag.
func MergedSeeds(r *fuzz.Report) Seeds {
	ranges := fuzz.MergedSeeds(r)
	if len(ranges) == 0 {
		return Seeds{}
	}
	var texts []string
	for _, one := range ranges {
		texts = append(texts, one.String())
	}
	text := firstFew(texts)
	if last := ranges[len(ranges)-1].Last; last < math.MaxUint64 {
		text += fmt.Sprintf("; to continue after them, use --seed %d", last+1)
		if total := fuzz.MergedShards(r); total > 1 { // --seed alone would give every Slurm task the same seeds
			text += fmt.Sprintf(" (in Slurm, with --shard-total %d and --array=0-%d)", total, total-1)
		}
	}
	return Seeds{Text: text}
}

func (c *Fuzzer) seeds(next cmdline.Command) Seeds {
	text := c.campaign.Seeds().String()
	if shard := c.campaign.Options.Shard; shard.Total > 1 {
		text += fmt.Sprintf(" (shard %v)", shard)
	}
	return Seeds{Text: text, Next: next}
}
