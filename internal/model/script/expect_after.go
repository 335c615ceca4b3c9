package script

import (
	"cmp"
	"reflect"
	"strings"
	"time"
)

// After is an expectation whose times count from the completion of an [Await], in each round of a repeat. A count or a
// measurement without a window lasts from then to the end of the duration.
type After struct {
	Await string
	Want  Want
}

// Key implements [Want].
func (a After) Key() string { return a.Want.Key() }

// Unwrap returns the expectation within an [After], and any other as it is.
func Unwrap(want Want) Want {
	if a, relative := want.(After); relative {
		return a.Want
	}
	return want
}

// Rewrap returns want with the result of [Unwrap] replaced.
func Rewrap(want, inner Want) Want {
	if a, relative := want.(After); relative {
		return After{a.Await, inner}
	}
	return inner
}

// relative reads the key `after` of an expectation.
func (r *reader) relative(n *node, want Want) (Want, bool) {
	name, ok := r.scalar(n, "the name of an await")
	if !ok {
		return nil, false
	}
	r.awaits.uses = append(r.awaits.uses, awaitUse{name, n})
	r.checkAwaitUses()
	a := After{name, want}
	if absolute, _ := a.From(0, r.to.Duration); absolute == nil {
		r.on(n, "%s needs a time that counts from the await, as in by: 1s", want.Key())
		return nil, false
	}
	return a, true
}

// From returns the expectation for an await that completes at start, and its last moment, which may exceed the
// duration. It returns nil for an expectation that has no time to move.
func (a After) From(start, duration time.Duration) (absolute Want, last time.Duration) {
	p := PeriodOf(a.Want)
	switch {
	case p.To == 0 && !p.By.End:
		p.By.At += start
		last = p.By.At
	case p.To != 0, p.hasWindow && !p.hasDeadline:
		last = start + cmp.Or(p.To, max(duration-start, 1))
		p.From, p.To = start+p.From, last
	default:
		return nil, 0
	}
	return WithPeriod(a.Want, p), last
}

// Rounds returns the expectation once for each round of its await, with node(NAME) referring to the same round. It
// goes by the awaits' names, which a formatted scenario keeps.
func (a After) Rounds(timeline []Entry) (rounds []After) {
	defined, suffixes := map[string]bool{}, []string(nil)
	for _, e := range timeline {
		await, _ := e.Action.(Await)
		defined[await.Name] = true
		if number, found := strings.CutPrefix(await.Name, a.Await+roundInfix); found && decimal(number) {
			suffixes = append(suffixes, roundInfix+number)
		}
	}
	for _, suffix := range suffixes {
		round := After{a.Await + suffix, a.Want}
		editSelectors(reflect.ValueOf(&round).Elem(), func(s *Selector) {
			if s.Kind == SelAwaited && defined[s.Name+suffix] {
				s.Name += suffix
			}
		})
		if leader, is := round.Want.(LeaderIs); is && defined[leader.Await+suffix] {
			leader.Await += suffix
			round.Want = leader
		}
		rounds = append(rounds, round)
	}
	return append(rounds, a)
}
