package suite_test

import (
	"testing"

	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
	"raftsim/scenarios/suite"
)

// The body of a test that runs every scenario against a Raft core.
func ExampleRun() {
	var t *testing.T // the test's parameter

	suite.Run(t, subject.Stepped[*small.Message]{
		Name:    "small",
		New:     small.New,
		Batches: true,
		Lacks:   []string{subject.PreVote, subject.CheckQuorum, subject.FlowControl},
	}.Subject())
}
