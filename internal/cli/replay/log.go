package replay

import (
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/util/phrase"
	"raftsim/raft"
)

// logFlag is --log of `raftsim replay`, which is given alone or as --log=all.
type logFlag struct {
	folded, all bool
}

func (f *logFlag) add(cmd *cobra.Command) {
	cmd.Flags().Var(f, "log", "print the node and scenario logs; --log=all includes every heartbeat")
	cmd.Flags().Lookup("log").NoOptDefVal = "true"
}

// wanted says whether anything is to be printed.
func (f *logFlag) wanted() bool { return f.folded || f.all }

// String is empty, so that help shows no default.
func (f *logFlag) String() string { return "" }

// Type makes help show the flag as one that needs no value.
func (f *logFlag) Type() string { return "bool" }

func (f *logFlag) Set(text string) error {
	switch text {
	case "all":
		*f = logFlag{all: true}
	case "true":
		*f = logFlag{folded: true}
	case "false":
		*f = logFlag{}
	default:
		return errors.New("want --log, or --log=all for every heartbeat")
	}
	return nil
}

// logger prints what is logged in a run. Unless it is to print all, it counts the AppendEntries between other lines.
type logger struct {
	s   console.Streams
	all bool
	// many is how many AppendEntries have not been told of.
	many uint64
}

// appends is in the line of a node that sends entries or a heartbeat.
const appends = " sends RPC AppendEntries "

func (l *logger) line(at time.Duration, id raft.NodeID, line string) {
	if !l.all && strings.Contains(line, appends) {
		l.many++
		return
	}
	l.fold()
	l.s.Printf("%s  %s\n", clock(at), l.s.Paint(logColor(id, line), logLine(id, line)))
}

// fold tells how many lines were left out.
func (l *logger) fold() {
	if l.many > 0 {
		l.s.Printf("%15s… %s AppendEntries\n", "", phrase.Grouped(l.many))
		l.many = 0
	}
}

// logColor is that of a line: by the role that a node takes, or for what the scenario does.
func logColor(id raft.NodeID, line string) string {
	switch {
	case id == raft.None:
		return console.Magenta
	case strings.Contains(line, " becomes leader"):
		return console.Green
	case strings.Contains(line, " timed out, starting election"), strings.Contains(line, " becomes candidate"):
		return console.Yellow
	}
	return ""
}
