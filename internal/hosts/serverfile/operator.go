package serverfile

import (
	"maps"
	"slices"
	"strings"

	"raftsim/internal/util/glob"
)

// The groups that the steps of a digest capture.
const (
	DigestIndex = "index"
	DigestHash  = "hash"
)

// Operator holds what an operator can do to a running server.
type Operator struct {
	Actions map[string][]Step `key:"actions" doc:"Named lists of steps for the scenario action run, such as defrag."`
	Digest  []Step            `key:"digest" doc:"Steps that capture the hash of a node's data, and the index it is for."`
	Upgrade []Template        `key:"upgrade" doc:"Replaces the command of a node that is upgraded."`
	Rot     []Text            `key:"rot" doc:"Patterns of the files in which the server detects a flipped bit."`
}

// ActionNames returns the sorted names of the actions.
func (o *Operator) ActionNames() []string { return slices.Sorted(maps.Keys(o.Actions)) }

// commands returns the command lines of the operator's keys, including nil ones.
func (o *Operator) commands() []*[]Template {
	commands := []*[]Template{&o.Upgrade}
	lists := [][]Step{o.Digest}
	for _, name := range o.ActionNames() {
		lists = append(lists, o.Actions[name])
	}
	for _, steps := range lists {
		for i := range steps {
			commands = append(commands, &steps[i].Command)
		}
	}
	return commands
}

func (v validator) operator(o *Operator) {
	for _, name := range o.ActionNames() {
		v.operatorSteps(o.Actions[name])
	}
	if o.Digest != nil && !slices.Contains(v.operatorSteps(o.Digest), DigestHash) {
		v.errorf(o.Digest[0].Position, `digest needs a step that captures the hash, and if possible the applied index, `+
			`as in capture: '(?P<index>\d+) (?P<hash>\w+)'`)
	}
	v.templates(nodeVars, o.Upgrade...)
	for _, pattern := range o.Rot {
		if err := glob.Check(pattern.Text); err != nil {
			v.errorf(pattern.Position, "rot: %v", err)
		}
	}
}

// operatorSteps checks a list of steps, and returns the placeholders that they capture.
func (v validator) operatorSteps(steps []Step) (captured []string) {
	for i := range steps {
		captured = append(captured, v.step(&steps[i], nodeVars+" number "+strings.Join(captured, " "))...)
	}
	return captured
}
