// Package cli turns a Raft adapter into a command-line program:
//
//	package main
//
//	import (
//		"example.com/you/raft/adapter"
//		"raftsim/scenarios/cli"
//	)
//
//	func main() { cli.Main(adapter.Subject()) }
//
// The program has every raftsim command that applies to a subject, including run, replay, shrink, fuzz and merge.
// The replay commands that it prints name the program as it was started, such as "go run ./cmd/mysim replay".
//
// See [raftsim/scenarios/subject] for writing the adapter, and [raftsim/scenarios/suite] for running it in go test.
package cli

import (
	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/scenarios/subject"
)

// Main runs the process's command line against the given Raft and exits with the command's exit code. A nil subject
// selects the built-in Raft.
//
// Main starts further copies of the program as workers, so that a subject that hangs or exits fails only one run.
// Code that runs before Main also runs in each worker, and in the child processes that test a state machine's clock.
func Main(under *subject.Subject) { commands.Main(console.Extension{}, under) }
