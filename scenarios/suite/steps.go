package suite

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"raftsim/internal/engine/application/direct"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/signature"
	"raftsim/internal/model/statemachine"
	"raftsim/scenarios/subject"
)

// Steps tests a [subject.Application] with a fixed list of steps, without Raft or the generator. A failure of the state
// machine prints such a call, to be kept as a regression test:
//
//	suite.Steps(t, app.Subject(), `
//		apply {"Op":"acquire","Lock":"a"}
//		restart  # a comment
//		apply {"Op":"acquire","Lock":"b"}
//	`)
//
// The steps drive a reference machine and a replica. Both must have the same results and states, and the model, if
// any, must accept the results. The steps are repeated, so that a dependence on map order shows.
//
//	apply COMMAND   both execute a command or a query
//	query COMMAND   only the replica answers a query
//	snapshot        the replica takes a snapshot
//	prepare         the replica calls PrepareSnapshot, and persists it after the commands that follow
//	batch           an FSM of hashicorp/raft gets the apply steps that follow through ApplyBatch
//	restart         the replica is replaced by a new machine, which restores its snapshot
//	miss COMMAND    only the reference executes a command
//	install         the replica catches up by restoring the reference's snapshot
//	wait DURATION   the replica's clock advances, as in wait 1h
//
// A command is JSON, or a quoted Go string if its type is string or []byte.
func Steps(t *testing.T, under *subject.Subject, steps string) {
	t.Helper()
	if !begin(t, under) {
		return
	}
	if err := checkSteps(t.Name(), under, steps); err != nil {
		t.Error(err)
	}
}

func checkSteps(test string, under *subject.Subject, text string) error {
	caps := under.Capabilities()
	if caps.Application == nil {
		return fmt.Errorf("%v has no state machine of its own; pass the Subject of a subject.Application", under)
	}
	steps, err := statemachine.ParseSteps(caps.Application, text)
	if err != nil {
		return err
	}
	tester := newTester(under)
	f, limit := tester.Verify(steps)
	switch {
	case f != nil:
		found := tester.Finding(f)
		return errors.New(strings.TrimSpace(found.Detail + "\n" + found.Fields.Steps + "\n" +
			signature.ShortStack(found.Stack) + "\n" + direct.Unclosed(caps.Application)))
	case limit.Reason != "":
		return fmt.Errorf("inconclusive: %s (%s)", limit.Reason, limit.Remedy)
	case tester.Unstable && !tester.Profile.Compared:
		printGap(test, "the state machine's state", direct.Limit{
			Reason: "the snapshots of one state differ, so only results were compared", Remedy: "add a Digest method",
		})
	}
	printGap(test, verdict.MachineInitial, tester.InitialLimit)
	return nil
}
