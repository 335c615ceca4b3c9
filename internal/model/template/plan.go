// Package template schedules the commands of a workload by the rules of Antithesis's test templates. The prefix of a
// command's file name says when it runs, and the seed makes every choice that those rules leave open.
package template

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"raftsim/internal/util/spelling"
	"raftsim/sim"
)

// Kind is the prefix of a command's name.
type Kind string

// The kinds of command.
const (
	// First runs alone, after the set-up and before any fault. A run has one.
	First Kind = "first_"
	// Parallel runs repeatedly, beside other parallel drivers and copies of itself.
	Parallel Kind = "parallel_driver_"
	// Serial runs repeatedly, while no other driver runs.
	Serial Kind = "serial_driver_"
	// Singleton runs once, as the only driver of its run.
	Singleton Kind = "singleton_driver_"
	// Anytime runs repeatedly, beside any driver.
	Anytime Kind = "anytime_"
	// Eventually runs alone after the faults. The commands that still run by then are killed.
	Eventually Kind = "eventually_"
	// Finally runs alone after the faults, once every other command has run to completion.
	Finally Kind = "finally_"
)

// ImageDir is the directory of a container image that holds its templates.
const ImageDir = "/opt/antithesis/test/v1"

// HelperPrefix marks the files of a template that are not commands.
const HelperPrefix = "helper_"

// Kinds returns all kinds.
func Kinds() []Kind { return []Kind{First, Parallel, Serial, Singleton, Anytime, Eventually, Finally} }

// KindOf returns the kind of a file name, or "" if it has no known prefix.
func KindOf(name string) Kind {
	for _, kind := range Kinds() {
		if strings.HasPrefix(name, string(kind)) {
			return kind
		}
	}
	return ""
}

// Misspelled returns the kind that a name without a known prefix was probably meant to have, or "".
func Misspelled(name string) Kind {
	name = strings.ReplaceAll(strings.ToLower(name), "-", "_")
	for _, kind := range Kinds() {
		word := strings.TrimSuffix(string(kind), "_")
		head := strings.FieldsFunc(name, func(c rune) bool { return c == '_' || c == '.' })
		head = head[:min(len(head), 1+strings.Count(word, "_"))]
		if spelling.Nearest(strings.Join(head, "_"), []string{word}) != "" ||
			strings.HasPrefix(name, strings.TrimSuffix(string(kind), "driver_")) {
			return kind
		}
	}
	return ""
}

// Command is an executable of a template.
type Command struct {
	// Template names the group of commands that share a run. Name is the file name.
	Template, Name string
	Kind           Kind
	// Host names the host on which it runs, and Args is its command line there.
	Host string
	Args []string
}

// Plan describes the workload of a subject. Runs share it.
type Plan struct {
	// Commands are sorted by template and name.
	Commands []Command
	// AwaitSignal makes the set-up last until a program reports setup_complete.
	AwaitSignal bool
	// Parallel is the most parallel drivers that run at once, and Interval the average time in which so many may start.
	Parallel int
	Interval time.Duration
	// Timeout bounds each wait without faults: for the signal, the first command, the drivers' end and the last command.
	Timeout time.Duration
	// Hosts returns the hosts of a simulation whose nodes have booted.
	Hosts func(*sim.World) Hosts
}

// Templates returns the names of the templates.
func (p *Plan) Templates() (names []string) {
	for i := range p.Commands {
		names = append(names, p.Commands[i].Template)
	}
	return slices.Compact(names)
}

// Title returns the name of a command in results. It includes the template if there are several.
func (p *Plan) Title(c *Command) string {
	if p.Commands[0].Template == p.Commands[len(p.Commands)-1].Template {
		return c.Name
	}
	return c.Template + "/" + c.Name
}

// RunsOn reports whether a host has commands.
func (p *Plan) RunsOn(host string) bool {
	return slices.ContainsFunc(p.Commands, func(c Command) bool { return c.Host == host })
}

func (p *Plan) find(template string, kinds ...Kind) (found []*Command) {
	for i := range p.Commands {
		if c := &p.Commands[i]; c.Template == template && slices.Contains(kinds, c.Kind) {
			found = append(found, c)
		}
	}
	return found
}

// Check returns an error for a template that has nothing to run during the faults.
func (p *Plan) Check() error {
	for _, name := range p.Templates() {
		if p.find(name, Parallel, Serial, Singleton, Anytime) == nil {
			return fmt.Errorf("%s has nothing to run during the faults; "+
				"add a command whose name begins with %s, %s, %s or %s", name, Parallel, Serial, Singleton, Anytime)
		}
	}
	return nil
}

// Hosts starts commands.
type Hosts interface {
	// Start returns nil if the command's host is not running. It calls exited when the command ends, unless it is lost.
	Start(c *Command, exited func(Exit)) Process
	// Listening reports whether every running member has opened a TCP port.
	Listening() bool
}

// Process is a command that has started.
type Process interface {
	// Kill ends it and its children.
	Kill()
	// Lost reports whether a fault has ended it.
	Lost() bool
	// Output returns its last lines.
	Output() string
}

// Exit describes how a command ended.
type Exit struct {
	// Problem is empty for success, and otherwise a clause such as "exited with code 1: no such key".
	Problem string
}
