// Package queue tests a replicated FIFO queue on raftsim's built-in Raft.
package queue

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/anishathalye/porcupine"

	"raftsim/scenarios/subject"
	"raftsim/scenarios/suite"
)

// command pushes an item, or pops one if Push is 0. A push returns the new length, and a pop the item or 0.
type command struct{ Push int }

// queue is the state machine under test: a stack for pushes, and a reversed one for pops.
type queue struct{ In, Out []int }

func (q *queue) Apply(c command) int {
	if c.Push != 0 {
		q.In = append(q.In, c.Push)
		return len(q.In) + len(q.Out)
	}
	if len(q.Out) == 0 {
		q.In, q.Out = nil, q.In
		slices.Reverse(q.Out)
	}
	if len(q.Out) == 0 {
		return 0
	}
	item := q.Out[len(q.Out)-1]
	q.Out = q.Out[:len(q.Out)-1]
	return item
}

func (q *queue) Snapshot() ([]byte, error) { return json.Marshal(q) }
func (q *queue) Restore(data []byte) error { return json.Unmarshal(data, q) }

// step is the specification. It must not modify the state.
func step(state, input, output any) (ok bool, next any) {
	items, c, result := state.([]int), input.(command), output.(int)
	switch {
	case c.Push != 0:
		return result == len(items)+1, append(slices.Clip(items), c.Push)
	case len(items) == 0:
		return result == 0, items
	}
	return result == items[0], items[1:]
}

var app = subject.Application[command, int]{
	Name:     "queue",
	New:      func() subject.StateMachine[command, int] { return &queue{} },
	Generate: func(t subject.Turn[int]) command { return command{Push: t.Draw(2) * t.Serial} },
	Model:    porcupine.Model{Init: func() any { return []int{} }, Step: step},
}

// If your package has a TestMain, call suite.AllowChildProcesses() there, before m.Run.
func TestQueue(t *testing.T) { suite.Run(t, app.Subject()) }
func FuzzQueue(f *testing.F) { suite.Fuzz(f, app.Subject()) }
