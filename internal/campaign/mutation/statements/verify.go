package statements

import (
	"encoding/json"
	"errors"
	"log"
	"os"
	"strings"

	"raftsim/internal/explain"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/lists"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// Report is the result of [Verify].
type Report struct {
	// Account is the text of the default explanation. It is "" if the run has no failure to explain.
	Account string
	// Problems lists the statements that are false or unchecked, in the account or in the details.
	Problems []string
	// Repeats is set for a stall or a missed expectation, whose explanation may report other runs.
	Repeats bool
}

// recordFailure returns the trace of a run up to its failure, and the options that end it there.
func recordFailure(f scenarios.File, seed uint64, o scenarios.Options) (*Trace, scenarios.Options) {
	t := Record(f, seed, o)
	if t.Result.Property != "" && t.Result.Selector != "" && o.Failure == "" { // the run has continued after the failure
		o.Failure = t.Result.Selector
		t = Record(f, seed, o)
	}
	return t, o
}

// Verify runs a scenario, and checks both forms of its explanation.
func Verify(f scenarios.File, seed uint64, o scenarios.Options) (r Report) {
	t, o := recordFailure(f, seed, o)
	again := f.Again(&t.Result, o)
	if !again.Violated() || t.Result.Fatal {
		return r
	}
	account, details := explain.WithoutExperiments(again.Replay)
	r.Account, r.Problems = account.Text(), t.checkMessages()
	r.Repeats = narrative.OnsetOf(&details.Diagnosis) != nil || t.Result.Fields.Expected != ""
	for _, x := range []scenarios.Explanation{account, details} {
		for _, problem := range t.Check(x.Text(), x.Rule) {
			r.Problems = lists.AppendNew(r.Problems, problem)
		}
	}
	if err := logMet(t.met); err != nil {
		r.Problems = append(r.Problems, err.Error())
	}
	return r
}

// metVariable names a file that collects the patterns which the runs of several processes have matched.
const metVariable = "RAFTSIM_STATEMENTS_MET"

func logMet(met []string) error {
	path := os.Getenv(metVariable)
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o666)
	if err != nil {
		return err
	}
	_, err = file.WriteString(strings.Join(met, "\n") + "\n")
	return errors.Join(err, file.Close())
}

// Shapes returns the suffix of a scenario's name for each trait and each even size, and "" for no shape.
func Shapes() []string {
	all := []string{"", ":shape=two-nodes", ":shape=four-nodes"}
	for _, trait := range shape.All.Names() {
		all = append(all, ":shape=target,"+trait)
	}
	return all
}

// Variable makes a program that calls [Serve] verify a run. Its value is the seed, a space and the scenario.
const Variable = "RAFTSIM_VERIFY_STATEMENTS"

// Serve prints the report that [Variable] asks for as JSON, and exits. It returns if that is not set. A mutant exists
// only in another build than its test.
func Serve(mutant string) {
	seed, name, ok := strings.Cut(os.Getenv(Variable), " ")
	if !ok {
		return
	}
	f, err := loadShaped(name, uint64(valueOf(seed)))
	if err == nil {
		err = json.NewEncoder(os.Stdout).Encode(Verify(f, uint64(valueOf(seed)), scenarios.Options{Mutant: mutant}))
	}
	if err != nil {
		log.Fatal(err)
	}
	os.Exit(0)
}

func loadShaped(name string, seed uint64) (scenarios.File, error) {
	plain, _, _ := strings.Cut(name, shape.Marker)
	f, err := scenarios.Load(plain)
	if err != nil {
		return f, err
	}
	return WithShape(f, name[len(plain):], seed)
}

// WithShape gives one of the [Shapes] to any scenario. A scenario that cannot have the shape's size keeps its own.
func WithShape(f scenarios.File, suffix string, seed uint64) (scenarios.File, error) {
	_, form, err := shape.CutSuffix(suffix)
	if err != nil || suffix == "" {
		return f, err
	}
	sc := *f.With(seed)
	if form.Traits != 0 {
		sc.Shape = shape.Odd{Node: raftdef.NodeID(sc.Cluster.Nodes), Traits: form.Traits}
		return scenarios.File{Path: f.Path, Scenario: &sc}, nil
	}
	sc.Cluster.Nodes, sc.Cluster.Names = form.Nodes, 0
	if resized, err := scenarios.Parse(f.Path, script.Format(&sc)); err == nil {
		return resized, nil
	}
	return f, nil
}
