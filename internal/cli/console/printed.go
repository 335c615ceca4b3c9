package console

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/util/cmdline"
)

// This file completes printed commands with the program's name and the flags that select its subject.

// ForUser formats a command for the user to type here.
func (p Program) ForUser(c cmdline.Command) string { return p.complete(c, p.Typed).String() }

// ForOthers formats a command for results that are read on other machines.
func (p Program) ForOthers(c cmdline.Command) string { return p.Portable(c).String() }

// Portable returns the command that [Program.ForOthers] formats.
func (p Program) Portable(c cmdline.Command) cmdline.Command { return p.complete(c, p.Recorded) }

func (p Program) complete(c cmdline.Command, name string) cmdline.Command {
	if c == (cmdline.Command{}) {
		return c
	}
	c.Program = name
	if slices.Contains(SubjectCommands, c.Verb) {
		c.Subject = p.SubjectFlags
	}
	if c.Verb == "retest" && p.BuildFlag != "" {
		c.Subject += " " + p.BuildFlag
	}
	return c
}

// Stored adapts a command of a results file. If it starts this program, it then does so as the user did.
func (p Program) Stored(c cmdline.Command) cmdline.Command {
	if c.Verb != "" && (c.Program == p.Recorded || cmp.Or(c.Program, cmdline.DefaultProgram) == cmdline.DefaultProgram) {
		c.Program = p.Typed
	}
	return c
}

// mention matches a command in prose: what precedes the program's name, the word that follows it, and a flag by which
// the command names a subject of its own.
var mention = regexp.MustCompile("(^|[\\s\"'(`])" + cmdline.DefaultProgram + ` ((?:bench|check|completion|docs|exec|` +
	`fuzz|go|help|list|live|merge|mutants|replay|retest|run|schema|server|shrink|spec|sweep|wire)\b|COMMAND|--)( --lab )?`)

// InProse completes the commands that a help text or a message mentions. Prose is written for raftsim, also in packages
// that do not know the program.
func (p Program) InProse(text string) string {
	return mention.ReplaceAllStringFunc(text, func(match string) string {
		parts := mention.FindStringSubmatch(match)
		if parts[3] != "" {
			return parts[1] + cmdline.Command{Program: p.Typed, Verb: parts[2]}.String() + parts[3]
		}
		return parts[1] + p.ForUser(cmdline.Command{Verb: parts[2]})
	})
}

// message completes a diagnostic: the commands that it mentions, and the program's name before an error.
func (p Program) message(text string) string {
	if rest, ok := strings.CutPrefix(text, cmdline.DefaultProgram+": "); ok {
		text = p.Called() + ": " + rest
	}
	return p.InProse(text)
}
