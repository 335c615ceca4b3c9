// Command cmd runs the wire checks alone on the built-in Raft. The mutation tests link it with each mutant.
package main

import (
	"flag"
	"fmt"
	"log"
	"os"

	"raftsim/internal/selftest/wiretrial"
)

func main() {
	var trial wiretrial.Trial
	first := flag.Uint64("from", 1, "the first seed")
	runs := flag.Int("runs", 1000, "the number of runs")
	violations := flag.Int("violations", 1, "stop after this many violations")
	flag.BoolVar(&trial.Complete, "complete", false, "remove no fields from the messages")
	flag.BoolVar(&trial.Clients, "clients", false, "also check the client history, and audit generated runs")
	flag.BoolVar(&trial.HideMembers, "hide-members", false, "run only membership changes, with undecoded configurations")
	rules := flag.Bool("rules", false, "run the scenarios of the rules instead of generated ones")
	builtIn := flag.Bool("built-in", false, "run the built-in scenarios instead of generated ones")
	flag.Parse()
	if *rules {
		trial.Scenarios = wiretrial.Rules()
	}
	if *builtIn {
		var err error
		if trial.Scenarios, err = wiretrial.BuiltIn(); err != nil {
			log.Fatal(err)
		}
	}
	summary, err := trial.Campaign(*first, *runs, *violations)
	fmt.Println(summary)
	if err != nil {
		log.Fatal(err)
	}
	if len(summary.Violations) > 0 {
		os.Exit(1)
	}
}
