package full

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"raftsim/internal/cli/option"
	"raftsim/internal/linux/preempt"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
)

// goLine is the command line of raftsim go test or raftsim go build.
type goLine struct {
	seedFlags option.SeedFlags
	seeds     script.Seeds
	maxStall  time.Duration
	help      bool
	// chdir is -C, which the go command accepts only first, and testArgs is -args with all that follows it.
	chdir, goArgs, testArgs []string
}

func (l *goLine) declare(cmd *cobra.Command) {
	if cmd.Name() == "test" {
		l.seedFlags.Add(cmd)
		cmd.Flags().Lookup("seeds").Usage = "several seeds: 1..500, or 3,9 (default: seed 1)"
	}
	cmd.Flags().DurationVar(&l.maxStall, "max-stall", preempt.DefaultMaxStall,
		"total stall `time` per second; 0 only reorders")
}

// parse takes raftsim's flags from anywhere before -args. They need two dashes, because tests often define -seed.
func (l *goLine) parse(own *pflag.FlagSet, args []string) (err error) {
	endsFlags := func(arg string) bool { return preempt.GoFlagName(arg) == "args" || arg == "--" }
	if i := slices.IndexFunc(args, endsFlags); i >= 0 {
		args, l.testArgs = args[:i], args[i:]
	}
	for i := 0; i < len(args); i++ {
		name := preempt.GoFlagName(args[i])
		flag, value, hasValue := strings.Cut(args[i], "=")
		switch {
		case name == "h" || name == "help":
			l.help = true
			return nil
		case name != "C" && (own.Lookup(name) == nil || flag != "--"+name):
			if err := preempt.CheckGoFlag(args[i]); err != nil {
				return err
			}
			l.goArgs = append(l.goArgs, args[i])
			continue
		case !hasValue && i+1 == len(args):
			return fmt.Errorf("%s requires a value", flag)
		case !hasValue:
			i++
			value = args[i]
		}
		if name == "C" {
			l.chdir = []string{"-C", value}
		} else if err := own.Set(name, value); err != nil {
			return err
		}
	}
	if l.maxStall < 0 {
		return errors.New("--max-stall must not be negative")
	}
	l.seeds, err = l.seedFlags.Pick(script.Seeds{{First: 1, Last: 1}})
	return err
}

// goReplay is a shell command with a gap for the seed.
type goReplay struct{ head, tail string }

func (l *goLine) replay() (r goReplay) {
	r.head = goEnvPrefix() + "raftsim go test"
	for _, arg := range slices.Concat(l.chdir, l.goArgs) {
		r.head += " " + goWord(arg)
	}
	if l.maxStall != preempt.DefaultMaxStall {
		r.head += " --max-stall " + l.maxStall.String()
	}
	for _, arg := range l.testArgs {
		r.tail += " " + goWord(arg)
	}
	return r
}

// command fills the gap.
func (r goReplay) command(seed uint64) string {
	return fmt.Sprintf("%s%s --seed %d%s", envPrefix(), r.head, seed, r.tail)
}

// goWord quotes an argument for a shell, and leaves a flag's dashes outside the quotes.
func goWord(arg string) string {
	rest := strings.TrimLeft(arg, "-")
	return strings.TrimSuffix(arg, rest) + cmdline.Quote(rest)
}
