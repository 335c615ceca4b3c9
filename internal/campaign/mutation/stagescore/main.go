// Stagescore measures which stages of the default run catch a bug, and at what cost. Each stage runs alone, until its
// first failure. The bugs are the mutants of the built-in Raft, or else the arguments of a server:
//
//	stagescore -server server.yaml -- -bug=half-wins -bug=local-read
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/campaign/mutation/switched"
	"raftsim/internal/campaign/rebuild"
	"raftsim/internal/hosts/server/project"
	"raftsim/scenarios"
)

var (
	serverFile = flag.String("server", "", "measure this server `file`, once with each argument")
	stages     = flag.String("stages", "", "measure only the stages that match this `regexp`")
	firstOnly  = flag.Bool("first", false, "skip the stages that follow a bug's first catch")
)

func main() {
	flag.Parse()
	log.SetFlags(0)
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) (err error) {
	if name := os.Getenv(switched.Variable); name != "" {
		scores, err := measure(ctx, scenarios.Options{Mutant: name})
		return errors.Join(err, json.NewEncoder(os.Stdout).Encode(scores))
	}
	var all table
	add := func(bug string, scores []score) {
		all = append(all, scores)
		fmt.Printf("%s: %s\n", bug, catches(scores))
	}
	if *serverFile == "" {
		err = measureMutants(ctx, add)
	} else {
		err = measureServer(ctx, add)
	}
	fmt.Print("\n", all)
	return err
}

func measureServer(ctx context.Context, add func(string, []score)) error {
	for _, bug := range flag.Args() {
		under, err := project.Open(*serverFile, strings.Fields(bug)...)
		if err != nil {
			log.Printf("%s: no stage starts: %v", bug, err)
			continue
		}
		scores, err := measure(ctx, scenarios.Options{Subject: under})
		if err != nil {
			return fmt.Errorf("%s: %w", bug, err)
		}
		add(bug, scores)
	}
	return nil
}

// measureMutants builds a copy of this program with all mutants, and starts it for each.
func measureMutants(ctx context.Context, add func(string, []score)) (err error) {
	c, err := mutation.Open(".")
	if err != nil {
		return err
	}
	mutants, err := c.Shipped()
	if err != nil {
		return err
	}
	files, err := switched.Overlay(c.Root, mutants, func(_ string, text []byte) ([]byte, error) { return text, nil })
	if err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "raftsim-stages-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(work)) }()
	binary, err := rebuild.Self(nil).Build(ctx, work, files)
	if err != nil {
		return err
	}
	for _, m := range mutants {
		cmd := exec.CommandContext(ctx, binary, os.Args[1:]...)
		cmd.Env, cmd.Stderr = append(os.Environ(), switched.Variable+"="+m.Name), os.Stderr
		out, err := cmd.Output()
		var scores []score
		if err := errors.Join(err, json.Unmarshal(out, &scores)); err != nil {
			return fmt.Errorf("mutant %s: %w", m.Name, err)
		}
		add(m.Name, scores)
	}
	return nil
}

func measure(ctx context.Context, o scenarios.Options) (scores []score, err error) {
	selected, err := regexp.Compile(*stages)
	if err != nil {
		return nil, fmt.Errorf("-stages: %w", err)
	}
	tests, err := assess.FirstStage(o.Subject)
	if err != nil {
		return nil, err
	}
	for _, title := range assess.Stages(o.Subject) {
		if !selected.MatchString(title) {
			continue
		}
		s := &observer{score: score{Stage: title}, runner: assess.NewRunner(assess.Request{
			Tests: tests, Default: true, First: true, Sweep: scenarios.SweepOptions{Workers: 1, Turns: true, Run: o},
		})}
		s.runner.Observer, s.runner.History.Failed = s, title // which puts the stage first
		if err := s.runner.Run(ctx); err != nil {
			return nil, err
		}
		scores = append(scores, s.score)
		if *firstOnly && s.Failure != "" {
			break
		}
	}
	return scores, nil
}

// observer scores a runner's first stage, and then stops it.
type observer struct {
	score
	runner *assess.Runner
	ended  bool
}

func (o *observer) Reduced(_, _ uint64) {}

func (o *observer) Planned(plan assess.Outlook) {
	if plan.Stage > 1 {
		o.ended = true
		o.runner.Stop()
	}
}

func (o *observer) Ran(run, _ *scenarios.Result) {
	if o.ended {
		return
	}
	o.Runs++
	o.Cost += cmp.Or(uint64(run.Work), run.Events)
	if run.Verdict == scenarios.Violation {
		o.Failure = run.ID
	}
}
