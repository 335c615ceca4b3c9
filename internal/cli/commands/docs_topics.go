package commands

import (
	"strconv"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/reference"
	"raftsim/internal/model/script"
)

// Topics returns the parts of the reference that apply to every subject.
func Topics() []reference.Topic {
	topic := func(about string, t reference.Table) reference.Topic {
		return reference.Topic{Name: t.Name, About: about, Tables: []reference.Table{t}}
	}
	return []reference.Topic{
		topic("the rules of Raft, and the scenario that tests each", reference.Rules()),
		topic("the test of each rule, in steps", reference.RuleSteps()),
		topic("the situations that each rule requires", reference.Situations()),
		topic("the clauses of Figures 2 and 13, and the rules that test each", reference.Clauses()),
		topic("the tests that run with unequal nodes", reference.Shapes()),
		topic("what is checked, and the evidence that each check needs", reference.Checks()),
		topic("the failure codes of each check", reference.Codes()),
		{Name: "exemptions", About: "premises, missing evidence and guesses that limit a check", Tables: reference.Caveats()},
		topic("the states that a scenario can expect under sometimes", states()),
		{Name: "fault-model", About: "the faults that --faults and --skip-faults take", Tables: reference.Faults()},
		{Name: "strategies", About: "the strategies of fuzz", Tables: []reference.Table{
			reference.Strategies(), reference.TimedActivities(),
		}},
		topic("the variables that divide fuzz among machines", reference.Shards()),
		topic("the exit codes and verdicts", exitCodes()),
		topic("the words of a result, such as held and not tested", outcomes()),
		topic("terms such as situation, stage and shard", reference.Glossary()),
		topic("the further terms of the reference", reference.FurtherTerms()),
		topic("the five cases of a default run", reference.Cases()),
		topic("the activities that a default run interrupts", reference.Interruptions()),
		topic("the headings and phrases of results and reports", reference.Labels()),
		topic("the gaps that a short result leaves out", hiddenGaps()),
		{Name: "json", About: "the fields that --json prints", Tables: []reference.Table{
			runFields, replayFields, retestFields,
		}},
	}
}

func states() reference.Table {
	t := reference.Table{Name: "states", Title: "States for sometimes.", Header: []string{"state", "reached when"}}
	for _, s := range script.States() {
		t.Rows = append(t.Rows, []string{s.Name, s.Meaning})
	}
	return t
}

func outcomes() reference.Table {
	return reference.Table{
		Name: "outcomes", Title: "The outcomes of a case, a rule and a whole run.", Header: []string{"outcome", "meaning"},
		Rows: [][]string{
			{"held", "Every situation that the rule requires arose, in a way that would have revealed a node " +
				"that breaks it, and nothing failed. Other situations were not tested."},
			{"not tested, not shown",
				"Nothing failed, but the test did not take place, or only in part, so a bug may remain. The " +
					"line says why, and a step follows. JSON also has not shown, partly, not provoked, not checkable " +
					"and not run."},
			{"not applicable", "A run has shown that the test cannot apply to the subject, or you have waived it."},
			{"FAIL", "A check failed. A failure counts for the rule that it breaks, whichever scenario found it."},
			{"known", "Every failure on this line is accepted by --known."},
			{"pass", "Nothing failed. The lines above say what was tested, and what was not."},
			{"incomplete", "Nothing failed, but progress, reads, replication, durability, a lab part or most rules were not " +
				"tested, a history is undecided, seeds is a bare number, or the cluster never worked or ended in an " +
				"unexpected outage. Such a result is inconclusive, unless --strict=false accepts it."},
			{"inconclusive", "Nothing failed, but a required test did not take place."},
			{"stopped", "replay --at or --event ended the run before it had a verdict."},
			{"error", "A run could not be executed, which says nothing about the subject."},
		},
	}
}

// topics adds the topics of the program's extension.
func topics(s console.Streams) []reference.Topic {
	if s.Extension.Topics == nil {
		return Topics()
	}
	return append(s.Extension.Topics(), Topics()...)
}

func exitCodes() reference.Table {
	row := func(code int, meaning, verdict string) []string {
		return []string{strconv.Itoa(code), meaning, verdict}
	}
	return reference.Table{
		Name: "exit-codes", Title: "Exit codes.", Header: []string{"exit code", "meaning", "verdict"},
		Rows: [][]string{
			row(console.ExitPass, "The required tests took place, and any failure is known.", "pass"),
			row(console.ExitViolation, "A check failed.", "violation"),
			row(console.ExitUsage, "Invalid usage or input, a scenario that cannot run, or a bug in raftsim.", "error"),
			row(console.ExitInconclusive, "A required test did not take place, a check exhausted its budget, or the "+
				"command was interrupted before anything failed.", "inconclusive"),
			row(console.ExitNothingRan, "Nothing ran, or a history lacks successful reads or writes.",
				"empty, in check"),
			row(console.ExitUnfinished,
				"fuzz was interrupted before it found a failure, its results file is in use, or merge lacks a shard.", ""),
		},
	}
}

// hiddenGaps lists the rules by which a result leaves a gap out.
func hiddenGaps() reference.Table {
	t := reference.Table{
		Name: "hidden-gaps", Title: "A result shows every gap unless one of these rules hides it.",
		Header: []string{"rule", "meaning", "still shown by"},
	}
	views := map[triage.View]string{
		triage.DetailedView: "--details", triage.TestView: "JUnit and go test -v", triage.RunView: "the run's JSON",
	}
	for _, h := range triage.HidingRules() {
		t.Rows = append(t.Rows, []string{string(h.Rule), h.Meaning, views[h.FirstView]})
	}
	return t
}
