package replay

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"raftsim/internal/cli/console"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timers"
	"raftsim/internal/util/phrase"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// logFlag is --log of `raftsim replay`, which is given alone or with a value.
type logFlag struct {
	folded, all, timers, messages bool
}

func (f *logFlag) add(cmd *cobra.Command) {
	cmd.Flags().Var(f, "log", "print the logs; =all adds heartbeats, =messages all message fields, =timers timers")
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
	case "timers":
		*f = logFlag{folded: true, timers: true}
	case "messages":
		*f = logFlag{all: true, messages: true}
	case "true":
		*f = logFlag{folded: true}
	case "false":
		*f = logFlag{}
	default:
		return errors.New("want --log, or --log=all for every heartbeat, --log=messages or --log=timers")
	}
	return nil
}

// addMessages makes a run log the fields of each message, if the flag asks for that.
func (f *logFlag) addMessages(o scenarios.Options) scenarios.Options {
	if !f.messages {
		return o
	}
	return onMessages(o, 1, func(e *sim.Event, fields string) {
		fate := "delivered"
		if e.Kind == sim.EventDrop {
			fate = "dropped (" + e.Drop.String() + ")"
		}
		o.Log(e.At, e.Node, fmt.Sprintf("#%d %s to %s, %s: %s", e.ID, e.From, e.Node, fate, fields))
	})
}

// addTimers makes a run log each timer when it ends, if the flag asks for that.
func (f *logFlag) addTimers(o scenarios.Options) scenarios.Options {
	if !f.timers {
		return o
	}
	var flush func()
	each, atEnd, log := o.Each, o.AtEnd, o.Log
	o.Each = func(r *scenarios.Run, e *sim.Event) {
		if flush == nil {
			flush = observe.RecordTimers(r.Watch(), func(s timers.Span) {
				if !s.Routine() {
					log(s.End, s.Node, s.String())
				}
			})
		}
		if each != nil {
			each(r, e)
		}
	}
	o.AtEnd = func(r *scenarios.Run) {
		if flush != nil {
			flush()
		}
		if atEnd != nil {
			atEnd(r)
		}
	}
	return o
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

func (l *logger) line(at time.Duration, id raftdef.NodeID, line string) {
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
func logColor(id raftdef.NodeID, line string) string {
	switch {
	case id == raftdef.None:
		return console.Magenta
	case strings.Contains(line, " becomes leader"):
		return console.Green
	case strings.Contains(line, " timed out, starting election"), strings.Contains(line, " becomes candidate"):
		return console.Yellow
	}
	return ""
}
