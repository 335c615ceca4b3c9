// Command raftsim-small is raftsim with the small Raft under test.
package main

import (
	"raftsim/scenarios/cli"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func main() {
	cli.Main(subject.Stepped[*small.Message]{
		Name:    "small",
		New:     small.New,
		Batches: true,
		Lacks:   []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
	}.Subject())
}
