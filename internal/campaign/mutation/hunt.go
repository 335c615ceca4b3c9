package mutation

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"time"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// SeedsPerHunt is the number of seeds per trial. Trial h, counting from 0, starts at seed h*1000+1.
const SeedsPerHunt = 1000

// Hunter runs mutation tests. Do not modify its fields after the first use.
type Hunter struct {
	Checkout *Checkout
	// Worlds lists the scenarios. Each seed runs on all of them before the next seed. Their paths must resolve from the
	// working directory.
	Worlds []scenarios.File
	// Drawn lists scenario generators, which run for DrawnSeeds seeds if Worlds finds nothing.
	Drawn      []scenarios.File
	DrawnSeeds uint64
	// Property, when not empty, is the only one whose violation counts.
	Property string
	// Without names a property to skip, or is "".
	Without string
	// Hunts is the number of trials per mutant, at least 1. Each trial uses different seeds.
	Hunts int
	// Seeds limits the seeds per trial. The default and maximum is [SeedsPerHunt].
	Seeds uint64
	// Weigh adds a trial without the check that caught the mutant; see [Without].
	Weigh bool
	// Minimal, if not empty, is the directory for the shrunk first failure of each mutant; see [Shrunk].
	Minimal string
	// Patience is the timeout for one run. The default is two minutes.
	Patience time.Duration
	// Each, if not nil, is called after every trial.
	Each func(m *Mutant, hunt int, c *Catch)
}

// Catch is the result of one trial.
type Catch struct {
	// Caught reports whether a run failed with the mutant and passed without it.
	Caught bool
	// Seeds and Runs count the seeds and runs used, including the last.
	Seeds, Runs uint64
	// Property and Detail describe the violation. Replay is the command that replays File with Seed.
	Property, Detail, Replay string
	File                     string
	Seed                     uint64
	// Drawn reports whether the scenario came from [Hunter].Drawn.
	Drawn bool
	// Errors counts earlier runs that ended in an internal error or an inconsistent observation.
	Errors uint64
	// Alarms holds the replay commands of earlier runs that also fail without the mutant.
	Alarms []string
}

// Hunt builds a mutant and runs the trials. It fails if the build fails, a run hangs, or shrinking fails. If ctx is
// cancelled, it returns the score of the completed trials and the context's error.
func (h *Hunter) Hunt(ctx context.Context, m *Mutant) (Score, error) {
	var catches []Catch
	score := func() Score {
		s := Sum(catches)
		s.Mutant, s.Expected = m.Name, m.Property
		return s
	}
	raftsim, err := h.Checkout.Build(ctx, m)
	if err != nil {
		return score(), err
	}
	for hunt := range h.Hunts {
		c, err := h.both(ctx, raftsim, m, uint64(hunt))
		if err != nil {
			return score(), err
		}
		if h.Each != nil {
			h.Each(m, hunt, &c)
		}
		catches = append(catches, c)
	}
	s := score()
	canBeDisabled := slices.Contains(script.Properties(), s.Property)
	if h.Weigh && canBeDisabled {
		if s.Without, err = h.without(ctx, raftsim, m, &s); err != nil {
			return s, err
		}
	}
	if c := firstOf(catches, s.Property); h.Minimal != "" && c != nil {
		s.Shrunk, err = h.shrink(ctx, raftsim, m, c)
	}
	return s, err
}

// both hunts with the worlds that are written, and then with those that are drawn.
func (h *Hunter) both(ctx context.Context, raftsim string, m *Mutant, hunt uint64) (Catch, error) {
	c := Catch{}
	if len(h.Worlds) > 0 {
		var err error
		if c, err = h.once(ctx, raftsim, m, quarry{first: hunt*SeedsPerHunt + 1, most: h.seeds(), worlds: h.Worlds, without: h.Without}); err != nil || c.Caught {
			return c, err
		}
	}
	if len(h.Drawn) == 0 || h.DrawnSeeds == 0 {
		return c, nil
	}
	d, err := h.once(ctx, raftsim, m, quarry{first: hunt*h.DrawnSeeds + 1, most: h.DrawnSeeds, worlds: h.Drawn, without: h.Without})
	d.Drawn = d.Caught
	d.Seeds, d.Runs, d.Errors, d.Alarms = d.Seeds+c.Seeds, d.Runs+c.Runs, d.Errors+c.Errors, append(c.Alarms, d.Alarms...)
	return d, err
}

// seeds is how many a hunt has.
func (h *Hunter) seeds() uint64 {
	if h.Seeds == 0 || h.Seeds > SeedsPerHunt {
		return SeedsPerHunt
	}
	return h.Seeds
}

// quarry is what one hunt is after.
type quarry struct {
	// first is the first of its seeds, most how many there are.
	first, most uint64
	// without is a property that is not judged, "" for none.
	without string
	worlds  []scenarios.File
	// env is what the mutant is told beside its arguments.
	env []string
}

// mostSilent is how long a mutant may take for one run. It is a guard against faults that keep a core busy for ever; no verdict
// rests on it.
const mostSilent = 2 * time.Minute

// mostLine bounds the length of a line, in bytes.
const mostLine = 1 << 20

// errSilent says that a mutant was ended because it did not finish a run.
var errSilent = errors.New("it did not finish a run")

// ErrStuck is returned if a mutant's process hangs or runs out of memory.
var ErrStuck = errors.New("the process did not finish all runs")

// HuntBuilt runs one trial with a binary from [Checkout.BuildFiles] and the given environment variables. Generated
// scenarios run first, because they are cheap and catch most bugs. It returns [ErrStuck] if the process ends early.
func (h *Hunter) HuntBuilt(ctx context.Context, raftsim, name string, env ...string) (Catch, error) {
	m := &Mutant{Name: name, Argument: name}
	c := Catch{}
	for _, q := range []quarry{{most: h.DrawnSeeds, worlds: h.Drawn}, {most: h.seeds(), worlds: h.Worlds}} {
		if len(q.worlds) == 0 || q.most == 0 {
			continue
		}
		q.first, q.env, q.without = 1, env, h.Without
		one, err := h.once(ctx, raftsim, m, q)
		one.Runs, one.Errors, one.Alarms = one.Runs+c.Runs, one.Errors+c.Errors, append(c.Alarms, one.Alarms...)
		if c = one; err != nil || c.Caught {
			return c, err
		}
	}
	return c, nil
}

// errCaught ends a mutant that was caught.
var errCaught = errors.New("it was caught")

// once hunts with the seeds of one hunt.
func (h *Hunter) once(ctx context.Context, raftsim string, m *Mutant, q quarry) (Catch, error) {
	args := []string{"run", "--json", "--turns", "--mutant", m.Argument,
		"--seeds", strconv.FormatUint(q.first, 10) + ".." + strconv.FormatUint(q.first+q.most-1, 10)}
	if q.without != "" {
		args = append(args, "--without", q.without)
	}
	args = append(args, "--")
	for _, w := range q.worlds {
		args = append(args, w.Path)
	}
	watched, end := context.WithCancelCause(ctx)
	defer end(nil)
	cmd := exec.CommandContext(watched, raftsim, args...)
	cmd.Env = append(append(os.Environ(), recall.Variable+"=off"), q.env...)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.StdoutPipe()
	if err != nil {
		return Catch{}, err
	}
	if err := cmd.Start(); err != nil {
		return Catch{}, err
	}
	patience := cmp.Or(h.Patience, mostSilent)
	silence := time.AfterFunc(patience, func() { end(errSilent) })
	defer silence.Stop()

	c, broken := Catch{}, error(nil)
	lines := bufio.NewScanner(out)
	lines.Buffer(nil, mostLine)
	for !c.Caught && broken == nil && lines.Scan() {
		silence.Reset(patience)
		broken = h.take(&c, m, lines.Bytes(), q)
	}
	if c.Caught || broken != nil {
		end(errCaught)
	}
	_ = cmd.Wait() // with what it ends says nothing more
	switch {
	case c.Caught:
		return c, nil
	case ctx.Err() != nil:
		return c, ctx.Err()
	case errors.Is(context.Cause(watched), errSilent):
		return c, fmt.Errorf("mutant %s: after %d runs %w within %v: %w", m.Name, c.Runs, errSilent, patience, ErrStuck)
	case broken != nil:
		return c, fmt.Errorf("mutant %s: %w", m.Name, broken)
	case c.Runs != q.most*uint64(len(q.worlds)):
		return c, fmt.Errorf("mutant %s: %w, but ended (%v) after %d of %d:\n%s", m.Name, ErrStuck, cmd.ProcessState, c.Runs,
			q.most*uint64(len(q.worlds)), tail(said.String()))
	}
	return c, nil
}

// take counts one run, as `raftsim run --json` prints it.
func (h *Hunter) take(c *Catch, m *Mutant, line []byte, q quarry) error {
	var run struct {
		Seed                                        uint64
		Scenario, Verdict, Property, Detail, Replay string
	}
	if err := json.Unmarshal(line, &run); err != nil {
		return fmt.Errorf("its output is not a JSON run record: %w", err)
	}
	c.Runs++
	c.Seeds = run.Seed - q.first + 1
	switch {
	case run.Verdict == string(scenarios.Error):
		c.Errors++
	case h.counts(scenarios.Verdict(run.Verdict), run.Property):
		shipped := h.shipped(run.Scenario, run.Seed, q.without)
		if h.counts(shipped.Verdict, shipped.Property) {
			c.Alarms = append(c.Alarms, shipped.Replay())
			return nil
		}
		c.Caught, c.Property, c.Detail, c.Replay = true, run.Property, run.Detail, run.Replay
		if c.Replay == "" { // an expected violation is a pass, which prints no command
			c.Replay = shipped.Replay() + " --mutant " + m.Argument
		}
		c.File, c.Seed = shipped.File, run.Seed
	}
	return nil
}

// counts reports whether a run has the violation that the hunter looks for. A file of [Checkout.Alone] passes by it.
func (h *Hunter) counts(verdict scenarios.Verdict, property string) bool {
	if h.Property != "" {
		return property == h.Property && (verdict == scenarios.Violation || verdict == scenarios.Pass)
	}
	return verdict == scenarios.Violation
}

// shipped plays a run with the core of this process, which has no fault that anybody put there.
func (h *Hunter) shipped(scenario string, seed uint64, without string) scenarios.Result {
	for _, w := range append(h.Worlds[:len(h.Worlds):len(h.Worlds)], h.Drawn...) {
		if w.With(seed).Name == scenario {
			return w.Run(seed, scenarios.Options{Without: without})
		}
	}
	return scenarios.Result{}
}

// tail is the end of what a process said.
func tail(text string) string {
	const most = 4000
	text = strings.TrimSpace(text)
	return text[max(0, len(text)-most):]
}
