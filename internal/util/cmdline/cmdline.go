// Package cmdline represents the commands that raftsim prints for the user to run. Code builds and changes a [Command],
// and formats it once. Only a command that was stored in a results file is parsed.
package cmdline

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// DefaultProgram starts a command that names no other program.
const DefaultProgram = "raftsim"

// Command is one invocation of raftsim, or of a program that has its commands. The zero value is no command.
type Command struct {
	// Program is the shell text that starts the program, such as "go run ./cmd/mysim". Empty means [DefaultProgram].
	Program string
	// Verb is the subcommand, such as "replay".
	Verb string
	// Subject is the shell text of the flags that select the subject, such as "--server etcd".
	Subject string
	// Scenario is the unquoted name or path of the scenario, or "".
	Scenario string
	// Seeds selects the runs.
	Seeds Seeds
	// Failure is the unquoted value of --failure, or "".
	Failure string
	// Rest is the shell text of the remaining arguments.
	Rest string
}

// Seeds is a flag that selects runs, with its value.
type Seeds string

// Seed selects one run.
func Seed(seed uint64) Seeds { return Seeds("--seed " + strconv.FormatUint(seed, 10)) }

// FirstSeeds selects the seeds from 1 to n.
func FirstSeeds(n int) Seeds { return Seeds("--seeds 1.." + strconv.Itoa(n)) }

// Search selects the first of n seeds that shows the recorded failure.
func Search(n int) Seeds { return Seeds("--search " + strconv.Itoa(n)) }

// With returns the command with a flag appended, and with the flag's value if it takes one. No command stays none.
func (c Command) With(flag string, values ...string) Command {
	if c == (Command{}) {
		return c
	}
	c.Rest = join(c.Rest, flag, Join(values))
	return c
}

// String formats the command for a POSIX shell. It returns "" for no command.
func (c Command) String() string {
	if c == (Command{}) {
		return ""
	}
	var scenario, failure string
	if c.Scenario != "" {
		scenario = Quote(c.Scenario)
	}
	if c.Failure != "" {
		failure = "--failure " + Quote(c.Failure)
	}
	return join(cmp.Or(c.Program, DefaultProgram), c.Verb, c.Subject, scenario, string(c.Seeds), failure, c.Rest)
}

func join(parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), " ")
}

// Parse reads a stored command that repeats one run, as this release or an earlier one formatted it. Any other text
// becomes the Program, and so is formatted as it was.
func Parse(line string) Command {
	words := split(line)
	first := 1
	if len(words) > 0 && words[0] == "go" {
		first = 3 // go run PACKAGE, or go tool NAME
		for first < len(words) && strings.HasSuffix(unquote(words[first]), ".go") {
			first++
		}
	}
	seed := slices.Index(words, "--seed")
	if seed < first+2 || seed+1 == len(words) {
		return Command{Program: line}
	}
	c := Command{
		Program: strings.Join(words[:first], " "), Verb: words[first], Subject: strings.Join(words[first+1:seed-1], " "),
		Scenario: unquote(words[seed-1]), Seeds: Seeds("--seed " + words[seed+1]),
	}
	rest := words[seed+2:]
	if len(rest) >= 2 && rest[0] == "--failure" {
		c.Failure, rest = unquote(rest[1]), rest[2:]
	}
	c.Rest = strings.Join(rest, " ")
	return c
}

// ScenarioOf returns the scenario that a stored command runs.
func ScenarioOf(line string) string { return cmp.Or(Parse(line).Scenario, line) }

// SearchCommand turns a replay command into one that searches other seeds for the same failure.
func SearchCommand(c Command) Command {
	c.Seeds = Search(1000)
	return c
}
