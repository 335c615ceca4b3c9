package commands

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"

	"github.com/spf13/cobra"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/script"
)

// checkFlags are those of `raftsim check`.
type checkFlags struct {
	json    bool
	picture Optional[string]
	budget  Optional[int]
	initial Optional[string]
}

// mostBudget is as many steps as --budget gives: about a quarter of an hour for one key.
const mostBudget = 1_000_000_000

func checkCommand(s Streams) *cobra.Command {
	var f checkFlags
	cmd := &cobra.Command{
		Use:   "check HISTORY...",
		Short: "Say whether a history of clients' operations is linearizable",
		Long: `Say whether a history is linearizable: whether all that clients were told can be explained
by operations that take effect one after the other, each between its call and its return.
"-" is the standard input; of a folder, every history in it is judged.

The format is told by the content: raftsim's own, Jepsen's EDN, JSON, history.txt and log
(so Maelstrom's and Knossos' too), porcupine's test files, and the reports of etcd's
robustness tests, which are folders. Registers, compare-and-swap registers, maps of them,
lists that are appended to, and mutexes are judged. raftsim's own has one operation a line:

  {"client":3,"key":"x","operation":"put","argument":"v17","result":"","call":1200,"return":1900}

Times are in nanoseconds; without a return the outcome is unknown. Operations are get,
put, append, cas and delete. get and delete have an empty argument; a get's result is the
value, "" when there is none. A cas has {"expect":"a","put":"b"} as its argument's text,
and the value it saw as its result, or "swapped":false in its place. A client has one
operation under way at a time, but for those that got no answer.

Each key is settled by the first tier that can: "witness" verifies an order, "zones" decides in
one pass where every value was written once, and what it finds wrong porcupine has to confirm;
"search" tries orders.

The search for an explanation is bounded by a budget of steps for each key. What cannot
be told within it is inconclusive.`,
		Example: `  raftsim check history.jsonl
  raftsim check history.jsonl --picture history.html
  raftsim check store/latest/history.edn                     a history of Jepsen or Maelstrom
  raftsim replay my.yaml --seed 7 --history history.jsonl    how to get one`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("check takes a history, or several")
			}
			return nil
		},
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			return nil, cobra.ShellCompDirectiveDefault
		},
		RunE: func(_ *cobra.Command, args []string) error { return check(s, args, f) },
	}
	cmd.Flags().BoolVar(&f.json, "json", false, "print each verdict as one JSON object")
	AddFile(cmd, &f.picture, "picture", "write a page that draws what cannot be explained to this file")
	AddOptional(cmd, &f.budget, "budget", "n", ReadCount(mostBudget),
		fmt.Sprintf("how many steps to search for each key (default %d)", checker.DefaultBudget))
	AddOptional(cmd, &f.initial, "initial", "value", func(v string) (string, error) { return v, nil },
		"what keys hold at the start (default: nothing; for Jepsen nothing or 0, what explains more)")
	return cmd
}

// checked is the verdict on a history as --json prints it. The operations are those of the key between the times,
// in nanoseconds, that no order explains, or that the search gave up on. Of a format without times of its own these count its events.
type checked struct {
	History    string `json:"history"`
	Verdict    string `json:"verdict"`
	Property   string `json:"property"`
	Detail     string `json:"detail"`
	Key        string `json:"key"`
	Operations int    `json:"operations"`
	From       int64  `json:"from"`
	To         int64  `json:"to"`
	Ops        int    `json:"ops"`
	OpsUnknown int    `json:"ops_unknown"`
	// Tier is what decided, or gave up: "witness", "zones" or "search".
	Tier  string `json:"tier"`
	Steps int    `json:"steps"`
	// Format is the one the history was read in, and Initial what its keys held at the start.
	Format  string `json:"format"`
	Initial string `json:"initial"`
}

func check(s Streams, paths []string, f checkFlags) error {
	LeaveSignals()
	defer debug.SetGCPercent(debug.SetGCPercent(50)) // a long history is mostly kept, so garbage may not take as much again
	memory := freeMemory() / 4 * 3
	if memory > 0 {
		defer debug.SetMemoryLimit(debug.SetMemoryLimit(int64(memory))) // rather collect garbage more often
	}
	found, err := findHistories(paths)
	if err != nil {
		return err
	}
	if len(found) != 1 && f.picture.Value != "" {
		return fmt.Errorf("--picture draws one history, and there are %d", len(found))
	}
	if len(found) == 1 {
		_, err := checkOne(s, found[0], f, memory, true)
		return err
	}
	verdicts := map[scenarios.Verdict]uint64{}
	for _, h := range found {
		verdict, err := checkOne(s, h, f, memory, false)
		var code Exit
		if err != nil && !errors.As(err, &code) {
			return err
		}
		if code != ExitNothingRan {
			verdicts[verdict]++
		}
	}
	if !f.json {
		s.Printf("%d histories: %d linearizable, %d not, %d inconclusive, %d not judged\n", len(found),
			verdicts[scenarios.Pass], verdicts[scenarios.Violation], verdicts[scenarios.Inconclusive], verdicts[scenarios.Error])
	}
	return End(CodeFor(verdicts))
}

// checkOne judges one history, which may take so many bytes of memory, and says what came of it. If it is the only one, it also says what to do next.
func checkOne(s Streams, found foundHistory, f checkFlags, memory uint64, only bool) (scenarios.Verdict, error) {
	path := found.name
	h, err := found.read(s, memory)
	if err != nil {
		return scenarios.Error, err
	}
	if f.initial.Given {
		h.Initial = []string{f.initial.Value}
	}
	out, initial := h.Check(f.budget.Value)
	ops, unknown := h.Len()
	verdict, detail := scenarios.Pass, ""
	empty := ops == 0 && !h.Recorded
	switch {
	case empty:
		detail = "nothing was checked"
	case ops == 0:
		detail = "no operation took effect, so there is nothing to explain"
	case out.Fault != "":
		verdict, detail = scenarios.Error, out.String()
	case out.Verdict == checker.VerdictNotLinearizable:
		verdict, detail = scenarios.Violation, out.String()
	case out.Verdict == checker.VerdictInconclusive:
		verdict, detail = scenarios.Inconclusive, out.String()
	}
	property := ""
	if verdict == scenarios.Violation || verdict == scenarios.Inconclusive {
		property = script.Linearizability
	}
	if f.json {
		_ = s.PrintJSON(checked{
			History: path, Verdict: string(verdict), Property: property, Detail: detail, Key: out.Key, Operations: out.Operations,
			From: int64(out.From), To: int64(out.To), Ops: ops, OpsUnknown: unknown, Tier: out.Tier.String(), Steps: out.Steps,
			Format: h.Format, Initial: initial,
		})
	} else {
		shown := s.paint(verdictColor(verdict), string(verdict))
		if empty {
			shown = "nothing was checked"
		}
		s.Printf("%s  %s\n", path, shown)
		switch {
		case property != "":
			s.Printf("%s: %s\n", property, detail)
		case detail != "" && !empty:
			s.Printf("%s\n", detail)
		}
		s.Printf("  %s, %d with unknown outcome; tier %v, %s\n",
			Count(uint64(ops), "operation"), unknown, out.Tier, Count(uint64(out.Steps), "step"))
		if initial != "" && !f.initial.Given {
			s.Printf("  taking it that the register held %s at the start; --initial says otherwise\n", initial)
		}
	}
	if empty {
		s.Sayf("raftsim: %s holds no operation, so there was nothing to check\n", path)
		return verdict, Exit(ExitNothingRan)
	}
	if only {
		if err := drawHistory(s, f.picture.Value, &out); err != nil {
			return verdict, err
		}
	}
	if only && verdict == scenarios.Inconclusive {
		s.Sayf("  --budget N searches longer\n")
	}
	return verdict, End(CodeFor(map[scenarios.Verdict]uint64{verdict: 1}))
}

// drawHistory writes the picture of what a check could not explain, if one is wanted, and otherwise says how to get it.
func drawHistory(s Streams, path string, out *checker.Outcome) error {
	drawable := out != nil && out.Verdict != checker.VerdictLinearizable
	switch {
	case path != "" && out == nil:
		s.Sayf("no picture was written: the clients' history was not checked\n")
	case path == "" && drawable:
		s.Sayf("  --picture FILE draws it\n")
	case path != "" && !drawable:
		s.Sayf("no picture was written: there is nothing in the history that cannot be explained\n")
	case path != "":
		return writeFile(path, out.WritePicture)
	}
	return nil
}

// writeFile makes a file of what fill writes.
func writeFile(path string, fill func(io.Writer) error) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(file)
	return errors.Join(fill(w), w.Flush(), file.Close())
}
