package fault

import (
	"slices"
	"time"
)

// Chance is something that may happen to a message.
type Chance uint8

// The chances of a link.
const (
	Loss Chance = iota
	Duplicate
	Reorder
	chances
)

// Selection selects the messages above a size in bytes that have one of some space-separated names. The zero value
// selects all.
type Selection struct {
	Above uint32
	Names string
}

// Share sets one chance for some of a link's messages.
type Share struct {
	// Fault is nil for the scenario's own network.
	Fault *Fault
	Selection
	// PPM is the probability, in parts per million.
	PPM uint32
}

// Layers holds everything that currently applies to a link, so that each fault acts on its own messages, and is
// credited with its own effects.
type Layers struct {
	// Shares lists the values of each chance, oldest first.
	Shares [chances][]Share
	// Delays lists the faults that act on every message.
	Delays []*Fault
	// Tails lists the extra delays. If there are any, they take the place of the link's own.
	Tails []Tail
	// Milder lists the shares that have replaced a higher one. They act on the messages that they spare. A fault that
	// has had an effect is left out, so that the list does not grow with each new setting.
	Milder []Share
}

// Tail is an extra delay between Min and Max, for a share of the messages in parts per million.
type Tail struct {
	Fault    *Fault
	PPM      uint32
	Min, Max time.Duration
}

// Masked is the reason why a setting has had no effect beside another.
const Masked = "a harsher fault applied at the same time"

// Set adds the newest value of a chance.
func (l *Layers) Set(c Chance, s Share) {
	lowers := func(old Share) bool { return s.PPM < old.PPM && s.replaces(&old) }
	if s.Fault != nil && s.Fault.Effects == 0 && slices.ContainsFunc(l.Shares[c], lowers) {
		l.Milder = append(l.Milder, s)
	}
	l.Shares[c] = slices.DeleteFunc(l.Shares[c], func(old Share) bool {
		return old.Selection == s.Selection && s.replaces(&old) // the list must not grow with each new setting
	})
	l.Shares[c] = append(l.Shares[c], s)
}

// replaces reports whether a share takes the place of an earlier one, for the messages that both select. Otherwise the
// higher one applies, so that adding a fault does not weaken another.
func (s *Share) replaces(old *Share) bool {
	switch {
	case s.PPM == 0:
		return true
	case s.Selection == Selection{} && old.Selection != Selection{}:
		return false
	}
	return old.Fault == nil || s.Fault != nil && !s.Fault.Bounded
}

// inForce calls visit for each share that applies to a message.
func (l *Layers) inForce(c Chance, selects func(Selection) bool, visit func(*Share)) {
	shares := l.Shares[c]
next:
	for i := range shares {
		if !selects(shares[i].Selection) {
			continue
		}
		for k := i + 1; k < len(shares); k++ {
			if shares[k].replaces(&shares[i]) && selects(shares[k].Selection) {
				continue next
			}
		}
		visit(&shares[i])
	}
}

// PPM returns the probability of a chance for a message. selects reports whether a selection includes that message.
func (l *Layers) PPM(c Chance, selects func(Selection) bool) (ppm uint32) {
	l.inForce(c, selects, func(s *Share) { ppm = max(ppm, s.PPM) })
	return ppm
}

// Hit counts a chance that has happened to a message as an effect of the faults that have decided its probability.
func (l *Layers) Hit(c Chance, selects func(Selection) bool) {
	highest := l.PPM(c, selects)
	l.inForce(c, selects, func(s *Share) {
		switch {
		case s.Fault == nil || s.PPM == 0:
		case s.PPM == highest:
			s.Fault.Effects++
		default:
			s.Fault.Futile = Masked
		}
	})
}

// Pass counts a message that was not lost as an effect of the delays, and of the milder shares that select it.
func (l *Layers) Pass(selects func(Selection) bool) {
	Credit(l.Delays)
	for _, s := range l.Milder {
		if selects(s.Selection) {
			s.Fault.Effects++
		}
	}
}

// Credit counts an effect of each of some faults.
func Credit(faults []*Fault) {
	for _, f := range faults {
		f.Effects++
	}
}
