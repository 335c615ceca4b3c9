// Package where finds the lines of the user's code that a node ran in the steps of a failure. It repeats the run with
// line traps, which change nothing. It reports what ran, and never which line is wrong.
package where

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/recording"
	"raftsim/internal/failure"
	"raftsim/internal/linux/source"
	"raftsim/raft"
)

// Report holds the source lines of a failure or an event.
type Report struct {
	// Steps starts with the step of the wrong action. The others are earlier, or the sender's reaction to it.
	Steps []Step `json:"steps,omitempty"`
	// Waiting replaces the steps of a node that is blocked. It has a line for each distinct stack of its goroutines.
	Waiting []string `json:"waiting,omitempty"`
	// Missing is a clause that says why there are no steps.
	Missing string `json:"missing,omitempty"`

	// programFiles lists all source files of the programs that ran in the steps.
	programFiles []string
}

// Step is the work of one node on one message, request or timer.
type Step struct {
	Node raft.NodeID `json:"node"`
	// Text says what the node did, such as "n2 handled AppendEntries from n1".
	Text       string `json:"text"`
	FirstEvent uint64 `json:"first_event"`
	LastEvent  uint64 `json:"last_event"`
	// Compared counts the other steps of this kind, at any node, that [Line].Unusual refers to.
	Compared int `json:"compared"`
	// Lines is the path, in order. Truncated reports that it omits turns of loops, or its end.
	Lines     []Line `json:"lines"`
	Truncated bool   `json:"truncated,omitempty"`
}

// Line is one execution of a source line.
type Line struct {
	// File is the path that the compiler recorded. Path and Text are set if this machine has the file.
	File     string `json:"file"`
	Path     string `json:"path,omitempty"`
	Number   int    `json:"line"`
	Text     string `json:"text,omitempty"`
	Function string `json:"function"`
	// Task numbers the goroutines or threads of the step from 1. Depth counts the user's functions on the task's stack
	// that were seen to call this one.
	Task  int `json:"task"`
	Depth int `json:"depth"`
	// Concurrent marks a task that began when another message or request arrived, and so may belong to that one.
	Concurrent bool `json:"concurrent,omitempty"`
	// Unusual marks a line that ran in none of the compared steps. It is never set together with Concurrent.
	Unusual bool `json:"unusual,omitempty"`
	// Selected marks the few lines that are shown by default.
	Selected bool `json:"selected,omitempty"`

	// file is the text of the whole file, or nil.
	file *source.Text
}

func (l *Line) position() source.Line { return source.Line{File: l.File, Number: l.Number} }

// Run is a finished run that can be repeated.
type Run struct {
	Recording *recording.Run
	Result    *verdict.Result
	// Options are those of the run, without callbacks. Repeat runs it again.
	Options verdict.Options
	Repeat  func(verdict.Options) verdict.Result
	// Dirs are searched for source files.
	Dirs []string
}

// Unavailable returns the report for a subject that cannot have source lines, or nil.
func Unavailable(o *verdict.Options) *Report {
	if o.Subject.Capabilities().Architecture != "" && o.Boot == nil {
		return nil
	}
	return &Report{Missing: "only native programs (--server, --compose or --node) have source lines"}
}

// OfFailure returns the lines of the steps that a diagnosis points to.
func (r *Run) OfFailure(d *narrative.Diagnosis) *Report {
	if r.Result.Fields.LibraryBug != "" {
		return &Report{Missing: "the bug is in the Raft library; --source --event ID shows any event"}
	}
	if failure.Lookup(r.Result.Property, r.Result.Code) == failure.CallBlocked {
		return &Report{Waiting: strings.Split(r.Result.Stack, "\n"), Missing: "the node is blocked"}
	}
	all, about := findSteps(r.Recording), topicOf(r.Result.Property, r.Result.Code, d.Statements)
	focus := all.ofFailure(d, r.Result, about)
	if about.symptom != nil && all.decidedBeforeRequest(d, focus) {
		about = about.symptom
		focus = all.ofFailure(d, r.Result, about)
	}
	if len(focus) == 0 {
		return &Report{Missing: "the failure points to no step of one node; --source --event ID shows any event"}
	}
	report := r.trace(all, focus, about)
	for len(focus) < len(report.Steps) {
		focus = append(focus, &step{kind: kind{activity: assigning}})
	}
	selectLines(report.Steps, about, focus)
	return report
}

// OfEvent returns the lines of the step that an event belongs to.
func (r *Run) OfEvent(id uint64) *Report {
	event := r.Recording.Place(id)
	if event < 0 {
		return &Report{Missing: fmt.Sprintf("the run ended at event %d", r.Recording.Last)}
	}
	node := r.Recording.Events[event].Node
	if e := &r.Recording.Events[event]; e.Kind == recording.Answer {
		node = e.From
	}
	if node == raft.None || int(node) > len(r.Recording.Nodes) {
		return &Report{Missing: fmt.Sprintf("no node runs in event %d: %s", id, r.Recording.Sentence(event))}
	}
	all := findSteps(r.Recording)
	return r.trace(all, []*step{all.around(node, event)}, &topic{})
}

// trace repeats the run, and describes some steps, followed by the last other assignments to the watched fields. If no
// step has lines, the report says why.
func (r *Run) trace(all *steps, focus []*step, about *topic) *Report {
	var windows []*window
	for _, one := range focus {
		windows = append(windows, all.windowOf(one))
	}
	t, mismatch := r.repeat(windows, pathCollector{})
	if mismatch != "" {
		return &Report{Missing: mismatch}
	}
	report, finder := &Report{}, &source.Finder{Dirs: r.Dirs}
	for _, w := range windows {
		if len(w.hits) > 0 {
			report.programFiles = append(report.programFiles, w.hits[0].table.Files...)
		}
		report.Steps = append(report.Steps, Step{
			Node: w.node, Text: w.text(), FirstEvent: w.firstID, LastEvent: w.lastID, Truncated: w.truncated,
			Lines: pathOf(w.hits, all.otherInputs(w.step), finder),
		})
	}
	if !slices.ContainsFunc(report.Steps, func(s Step) bool { return len(s.Lines) > 0 }) {
		return &Report{Missing: t.whyEmpty(&report.Steps[0])}
	}
	others := all.compare(report.Steps, focus)
	watch := all.watchAssignments(focus[0], r.Result.Fields.Events, about, report.Steps, finder)
	second := both{others, watch}
	if second.finished(0) {
		return report
	}
	_, mismatch = r.repeat(slices.Concat(others.windows, watch.windows), second)
	if mismatch == "" {
		others.markUnusual(report.Steps, focus)
		report.Steps = append(report.Steps, watch.steps()...)
	}
	return report
}
