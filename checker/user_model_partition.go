package checker

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

// partOperation is an operation as the model's partition function has returned it.
type partOperation struct {
	ModelOperation
	// origin is the index of the operation in the history from which it was derived.
	origin int
}

// historyIndex is the Metadata by which an operation is recognized in a partition.
type historyIndex int

// due returns the time by which an operation has taken effect, if it ever does.
func (o *ModelOperation) due() time.Duration {
	if o.Unknown {
		return math.MaxInt64
	}
	return o.Return
}

// partitionHistory returns the non-empty partitions, each by call time. The partitions are sorted too, because the
// model may return them in map order.
func partitionHistory(m *porcupine.Model, history []ModelOperation) (parts [][]partOperation, err error) {
	for i, o := range history {
		if o.due() < o.Call {
			return nil, fmt.Errorf("operation %d returns at %v, before its call at %v", i, o.Return, o.Call)
		}
	}
	switch {
	case len(history) == 0:
	case m.Partition != nil:
		parts, err = partitionOperations(m, history)
	case m.PartitionEvent != nil:
		parts, err = partitionEvents(m, history)
	default:
		parts = [][]partOperation{make([]partOperation, len(history))}
		for i, o := range history {
			o.Return = o.due()
			parts[0][i] = partOperation{o, i}
		}
	}
	if err != nil {
		return nil, err
	}
	byOrigin := func(a, b partOperation) int { return cmp.Compare(a.origin, b.origin) }
	byText := func(a, b partOperation) int { return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) }
	parts = slices.DeleteFunc(parts, func(part []partOperation) bool { return len(part) == 0 })
	for _, part := range parts {
		slices.SortStableFunc(part, func(a, b partOperation) int {
			return cmp.Or(cmp.Compare(a.Call, b.Call), byOrigin(a, b))
		})
		for i := range part { // an operation to which the model has given a deadline is no longer optional
			part[i].Unknown = part[i].Unknown && part[i].Return >= part[len(part)-1].Call
		}
	}
	slices.SortFunc(parts, func(a, b []partOperation) int {
		if order := slices.CompareFunc(a, b, byOrigin); order != 0 {
			return order
		}
		return slices.CompareFunc(a, b, byText)
	})
	return parts, nil
}

func partitionOperations(m *porcupine.Model, history []ModelOperation) (parts [][]partOperation, err error) {
	all := make([]porcupine.Operation, len(history))
	for i, o := range history {
		all[i] = porcupine.Operation{
			ClientId: int(o.Client), Input: o.Input, Output: o.Output, Call: int64(o.Call), Return: int64(o.due()),
			Metadata: historyIndex(i),
		}
	}
	origins := originFinder{history: history}
	for _, returned := range m.Partition(all) {
		part := make([]partOperation, len(returned))
		for i, o := range returned {
			if o.Return < o.Call {
				return nil, fmt.Errorf("the model's Partition made %+v return before its call", o.Input)
			}
			origin, certain := origins.find(&o)
			part[i] = derive(history, origin, certain)
			part[i].Input, part[i].Output = o.Input, o.Output
			part[i].Call, part[i].Return = time.Duration(o.Call), time.Duration(o.Return)
		}
		parts = append(parts, part)
	}
	return parts, nil
}

// derive returns a copy of an operation. If the origin is a guess, the copy must take effect, as in porcupine.
func derive(history []ModelOperation, origin int, certain bool) partOperation {
	o := partOperation{history[origin], origin}
	o.Unknown = o.Unknown && certain
	return o
}

// originFinder traces the results of Partition back to the history.
type originFinder struct {
	history []ModelOperation
	// byTime holds the history's indexes by call and return. It is built on first use.
	byTime []int
}

// find returns the index of an operation's origin, and reports whether that origin's Unknown certainly applies to it.
func (f *originFinder) find(o *porcupine.Operation) (origin int, certain bool) {
	if i, ok := o.Metadata.(historyIndex); ok {
		return int(i), true
	}
	compare := func(i int, to *ModelOperation) int {
		return cmp.Or(cmp.Compare(f.history[i].Call, to.Call), cmp.Compare(f.history[i].due(), to.due()))
	}
	if f.byTime == nil {
		for i := range f.history {
			f.byTime = append(f.byTime, i)
		}
		slices.SortStableFunc(f.byTime, func(i, j int) int { return compare(i, &f.history[j]) })
	}
	times := &ModelOperation{Call: time.Duration(o.Call), Return: time.Duration(o.Return)}
	at, certain := slices.BinarySearchFunc(f.byTime, times, compare)
	origin, best := f.byTime[min(at, len(f.byTime)-1)], 0
	for ; at < len(f.byTime) && compare(f.byTime[at], times) == 0; at++ {
		candidate, score := &f.history[f.byTime[at]], 0
		certain = certain && candidate.Unknown == f.history[origin].Unknown
		for _, same := range []bool{
			int(candidate.Client) == o.ClientId,
			reflect.DeepEqual(candidate.Input, o.Input), reflect.DeepEqual(candidate.Output, o.Output),
		} {
			if same {
				score++
			}
		}
		if score > best {
			origin, best = f.byTime[at], score
		}
	}
	return origin, certain
}

// eventsOf returns a history's events in order. Times are inclusive, so calls precede the returns of the same instant.
func eventsOf(history []ModelOperation) []porcupine.Event {
	events := make([]porcupine.Event, 2*len(history))
	for i, o := range history {
		e := porcupine.Event{ClientId: int(o.Client), Id: i, Metadata: historyIndex(i)}
		e.Kind, e.Value = porcupine.CallEvent, o.Input
		events[i] = e
		e.Kind, e.Value = porcupine.ReturnEvent, o.Output
		events[len(history)+i] = e
	}
	at := func(e porcupine.Event) time.Duration {
		if e.Kind == porcupine.CallEvent {
			return history[e.Id].Call
		}
		return history[e.Id].due()
	}
	slices.SortStableFunc(events, func(a, b porcupine.Event) int { return cmp.Compare(at(a), at(b)) })
	return events
}

// partitionEvents uses an event's position in its partition as its time.
func partitionEvents(m *porcupine.Model, history []ModelOperation) (parts [][]partOperation, err error) {
	for _, events := range m.PartitionEvent(eventsOf(history)) {
		var part []partOperation
		inFlight := map[int]int{} // from an event's ID to an index into part
		for at, e := range events {
			i, called := inFlight[e.Id]
			switch {
			case called != (e.Kind == porcupine.ReturnEvent):
				return nil, fmt.Errorf("the model's PartitionEvent did not pair the events with the ID %d", e.Id)
			case called:
				part[i].Output, part[i].Return = e.Value, time.Duration(at)
				delete(inFlight, e.Id)
			default:
				origin, certain := e.Metadata.(historyIndex)
				if !certain {
					origin = historyIndex(min(max(e.Id, 0), len(history)-1))
				}
				o := derive(history, int(origin), certain)
				o.Input, o.Call = e.Value, time.Duration(at)
				inFlight[e.Id] = len(part)
				part = append(part, o)
			}
		}
		if len(inFlight) > 0 {
			return nil, errors.New("the model's PartitionEvent separated a call from its return")
		}
		parts = append(parts, part)
	}
	return parts, nil
}
