package cli_test

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// The main function of a program that tests a Raft core. Start it with, for example, "go run . fuzz --time 1m".
func ExampleMain() {
	cli.Main(subject.Stepped[*small.Message]{
		Name:    "small",
		New:     small.New,
		Batches: true,
		Lacks:   []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
	}.Subject())
}
