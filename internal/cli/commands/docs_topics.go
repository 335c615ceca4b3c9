package commands

import (
	"strconv"

	"raftsim/internal/cli/reference"
)

// Topics returns the parts of the reference that apply to every subject.
func Topics() []reference.Topic {
	topic := func(about string, t reference.Table) reference.Topic {
		return reference.Topic{Name: t.Name, About: about, Tables: []reference.Table{t}}
	}
	return []reference.Topic{
		topic("the rules of Raft, and the scenario that tests each", reference.Rules()),
		topic("what is checked, and the evidence that each check needs", reference.Checks()),
		topic("the failure codes of each check", reference.Codes()),
		topic("the reasons for which a check is weakened", reference.Exemptions()),
		topic("the exit codes and verdicts", exitCodes()),
	}
}

// topics adds the topics of the program's extension.
func topics(s Streams) []reference.Topic {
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
			row(ExitPass, "Every expectation held, or every failure is known.", "pass"),
			row(ExitViolation, "A check failed.", "violation"),
			row(ExitUsage, "Invalid usage or input, a scenario that cannot run, or a bug in raftsim.", "error"),
			row(ExitInconclusive, "An expectation could not be checked, a check exhausted its budget, or the "+
				"command was interrupted before anything failed.", "inconclusive"),
			row(ExitNothingRan, "Nothing ran, or a history has no successful operation.", "empty, in check"),
			row(ExitUnfinished, "fuzz was interrupted before it found a failure, or merge lacks a shard.", ""),
		},
	}
}
