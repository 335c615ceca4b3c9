// Command habits is raftsim with a correct stepped core under test, whose habits resemble those of public Rafts. Any
// failure is a false alarm. The variable HABITS selects the habits, separated by commas:
//
//	HABITS=pipeline,pre-vote go run ./internal/selftest/habits run rules
//
// The comparison also builds this directory in the last release, so it imports only that release's public API.
package main

import (
	"log"
	"os"

	"raftsim/scenarios/cli"
)

func main() {
	h, err := parseHabits(os.Getenv("HABITS"))
	if err != nil {
		log.Fatal("HABITS: ", err)
	}
	cli.Main(h.stepped().Subject())
}
