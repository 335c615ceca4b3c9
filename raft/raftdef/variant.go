package raftdef

import (
	"fmt"
	"strconv"
	"time"
)

// Variant declares how a Raft departs from the paper. The zero value is the paper. It only informs the checks: the Raft
// implements each departure itself. No declaration turns off the five safety properties, linearizability or progress.
// See docs/reference/variants.md.
type Variant struct {
	// Name appears in every result. It is required if any other field is set.
	Name string
	// Knobs lists the options that a scenario's knobs may set, and that generated scenarios vary.
	Knobs []Knob
	// Counters lists the names that the Raft passes to Count, in lowercase letters and underscores.
	Counters []string
	// Quorums, if set, returns how many of 1 to 99 voters elect a leader, and how many commit an entry. Every election
	// quorum must intersect every other quorum. In a joint configuration, the sizes apply to each set of voters.
	Quorums func(voters int, knobs KnobValues) (elect, commit int)
	// Timers, if set, is called after each event on a node, and must not change it. It returns the range in which the
	// election timer is now due, counted from its last restart, and the longest interval between heartbeats. [Never] as
	// ElectionMax or Heartbeat means that the timer rests. core is the node's *raft.Core, the core that an adapter has
	// created, or else its process.
	Timers func(core any, configured Timeouts) Timeouts
	// CommitMessages lists further messages on which a node may advance its commit index.
	CommitMessages []MessageKind
	// Waive lists single clauses that the Raft breaks by design, each as the "check/code" of its failure. Of the
	// built-in scenarios' expectations, "budgets" waives the counts of messages and bytes, and "expect/NAME" the
	// leaders, counts and deadlines of one scenario. A rule whose breach a waived clause would show is not tested.
	Waive []string
}

// Knob is an option of a [Variant].
type Knob struct {
	// Name consists of lowercase letters and underscores.
	Name string
	// Values lists at least two legal values, the default first.
	Values []string
	// Same is set if all nodes must have the same value.
	Same bool
}

// Counter is the total of one of a variant's Counters.
type Counter struct {
	Name  string `json:"name"`
	Value uint64 `json:"value"`
}

// Defaults returns the first value of each knob, or nil if there are no knobs.
func (v Variant) Defaults() KnobValues {
	if len(v.Knobs) == 0 {
		return nil
	}
	values := make(KnobValues, len(v.Knobs))
	for _, k := range v.Knobs {
		if len(k.Values) > 0 {
			values[k.Name] = k.Values[0]
		}
	}
	return values
}

// KnobValues holds a node's value of every declared knob. Its methods panic if the knob is not declared, or if its
// value has another type, so that a misspelled name cannot silently turn a feature off.
type KnobValues map[string]string

// Text returns a value as it is declared.
func (k KnobValues) Text(name string) string {
	value, declared := k[name]
	if !declared {
		panic(fmt.Sprintf("the knob %q is not declared; add it to the Knobs of the variant", name))
	}
	return value
}

// Bool returns a value such as "true" or "0".
func (k KnobValues) Bool(name string) bool { return parseKnob(k, name, strconv.ParseBool) }

// Int returns a value such as "4".
func (k KnobValues) Int(name string) int { return parseKnob(k, name, strconv.Atoi) }

// Duration returns a value such as "20ms".
func (k KnobValues) Duration(name string) time.Duration {
	return parseKnob(k, name, time.ParseDuration)
}

func parseKnob[T any](k KnobValues, name string, parse func(string) (T, error)) T {
	value, err := parse(k.Text(name))
	if err != nil {
		panic(fmt.Sprintf("the knob %s is read as %T, but has the value %q; correct its Values", name, value, k[name]))
	}
	return value
}
