package where

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
	"raftsim/internal/util/exception"
)

// maxFrames is the number of an exception's frames that are shown by default.
const maxFrames = 5

// ofException returns the frames of the failure's uncaught exception, or nil. They need no repetition of the run.
func (r *Run) ofException() *Report {
	f := &r.Result.Fields
	e := exception.Parse(f.Traceback)
	if e == nil {
		return nil
	}
	name, _, _ := strings.Cut(e.Message, ":")
	s := Step{
		Node: f.Thrower, Text: fmt.Sprintf("%v did not catch %s", f.Thrower, name), FirstEvent: f.ThrownEvent,
		LastEvent: f.ThrownEvent, Lines: []Line{},
	}
	finder := &source.Finder{Dirs: r.Dirs}
	for i, frame := range e.Own() {
		l := Line{File: frame.File, Number: frame.Line, Function: frame.Function, Task: 1, Role: Calls}
		if frame.Text != "" {
			l.Path, l.Text = frame.File, frame.Text
		} else if text := finder.Find(&source.Table{}, frame.File); text != nil && text.Line(frame.Line) != "" {
			l.Path, l.Text = text.Path, text.Line(frame.Line)
		}
		if i == 0 {
			l.Role, l.Best = Panics, true
		}
		l.Selected = i < maxFrames
		s.Stack = append(s.Stack, l)
	}
	s.shown = s.Stack[:min(len(s.Stack), maxFrames)]
	s.Lines = append(s.Lines, s.shown...)
	slices.Reverse(s.Lines)
	return &Report{Steps: []Step{s}}
}
