package subject_test

import (
	"encoding/json"
	"fmt"

	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// tickets hands out increasing numbers.
type tickets struct{ last int }

func (t *tickets) Apply(string) int {
	t.last++
	return t.last
}

func (t *tickets) Snapshot() ([]byte, error) { return json.Marshal(t.last) }

func (t *tickets) Restore(data []byte) error {
	var last int // the bug: t.last is never set
	return json.Unmarshal(data, &last)
}

// Find a state machine's bug, and the few steps that show it. In a test, call suite.Run(t, app.Subject()) instead,
// which runs every built-in scenario.
func ExampleApplication() {
	app := subject.Application[string, int]{
		Name:     "tickets",
		New:      func() subject.StateMachine[string, int] { return &tickets{} },
		Generate: func(subject.Turn[int]) string { return "next" },
	}
	f, err := scenarios.Parse("short.yaml", []byte("name: short\nduration: 1s\nclients: {count: 2}"))
	if err != nil {
		fmt.Println(err)
		return
	}
	result := f.Run(1, scenarios.Options{Subject: app.Subject()})
	fmt.Println(result.Code)
	fmt.Println(result.Fields.Steps)
	// Output:
	// different-after-restore
	// apply "next"  # 1
	// restart
}
