package scripted

import (
	"errors"
	"fmt"

	"go.starlark.net/starlark"

	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/record"
)

// The interpreter counts steps, but one step can double a value or search a long list. A budget therefore also counts
// the bytes that operations allocate and scan. All counts are deterministic.

const (
	// maxSteps, maxAllocated and maxScanned bound one call of decode. The interpreter charges ten steps for each call
	// and loop iteration, and [meter] turns most operators into calls.
	maxSteps     = 25_000_000
	maxAllocated = 4 * framing.MaxMessage
	maxScanned   = 32 * framing.MaxMessage
	// maxState bounds the dicts that a decoder keeps between calls.
	maxState = 16 << 20
	// maxIntBits bounds an integer, because multiplication and formatting take more than linear time.
	maxIntBits = 1 << 16
	// valueSize is charged for each element of a collection, and dictSize for a new dict.
	valueSize, dictSize = 32, 448
	// pollSteps and pollBytes are the intervals at which a call checks for an interrupt.
	pollSteps, pollBytes = 1 << 15, 1 << 22
)

var (
	errInterrupted = errors.New("interrupted")
	errMemory      = fmt.Errorf("more than %d MiB of memory for one message", maxAllocated>>20)
	errLargeInt    = fmt.Errorf("an integer has more than %d bits; does a loop not end?", maxIntBits)
)

type budget struct {
	thread *starlark.Thread
	// interrupted may be nil.
	interrupted        func() bool
	allocated, scanned int
	// unmeasured estimates what the calls since the last measurement of the state may have added to it.
	unmeasured int
}

func newBudget(print func(string)) *budget {
	b := &budget{thread: &starlark.Thread{}}
	b.thread.Print = func(_ *starlark.Thread, line string) {
		if print != nil {
			print(line)
		}
	}
	b.thread.OnMaxSteps = func(t *starlark.Thread) {
		if err := b.poll(); err != nil {
			t.Cancel(err.Error())
		} else if t.Steps >= maxSteps {
			t.Cancel(fmt.Sprintf("more than %d steps for one message; does a loop not end?", maxSteps))
		}
		t.SetMaxExecutionSteps(min(t.Steps+pollSteps, maxSteps))
	}
	b.thread.SetLocal("budget", b)
	b.reset()
	return b
}

func budgetOf(t *starlark.Thread) *budget { return t.Local("budget").(*budget) }

func (b *budget) reset() {
	b.thread.Steps, b.allocated, b.scanned = 0, 0, 0
	b.thread.SetMaxExecutionSteps(pollSteps)
	b.thread.Uncancel()
}

func (b *budget) poll() error {
	if b.interrupted != nil && b.interrupted() {
		return errInterrupted
	}
	return nil
}

// afford returns an error unless the call may still allocate the bytes.
func (b *budget) afford(bytes int) error {
	if bytes > maxAllocated-b.allocated {
		return errMemory
	}
	return nil
}

// spend counts allocated bytes.
func (b *budget) spend(bytes int) error {
	err := b.afford(bytes)
	if err == nil {
		b.allocated += bytes
	}
	return err
}

// scan counts bytes that are compared, hashed or searched.
func (b *budget) scan(bytes int) error {
	before := b.scanned
	b.scanned += bytes
	switch {
	case b.scanned > maxScanned:
		return fmt.Errorf("more than %d MiB compared or searched for one message; does a loop not end?", maxScanned>>20)
	case b.scanned/pollBytes != before/pollBytes:
		return b.poll()
	}
	return nil
}

// scanValue counts one pass over a value and everything in it.
func (b *budget) scanValue(v starlark.Value) error { return b.scan(size(v, 0, maxScanned-b.scanned)) }

// made counts a new value, whose elements existed before.
func (b *budget) made(v starlark.Value) error {
	switch v := v.(type) {
	case starlark.Int:
		if intSize(v) > maxIntBits/8 {
			return errLargeInt
		}
	case *starlark.Dict, *starlark.Set:
		return b.spend(dictSize + shallowSize(v))
	}
	return b.spend(shallowSize(v))
}

// checkState measures the state whenever it may have grown by a good part of its limit.
func (b *budget) checkState(dicts ...starlark.Value) error {
	b.unmeasured += b.allocated + int(b.thread.Steps)*valueSize/4
	if b.unmeasured < maxState/4 {
		return nil
	}
	b.unmeasured = 0
	if size(starlark.Tuple(dicts), 0, maxState) > maxState {
		return fmt.Errorf("the decoder keeps more than %d MiB in state, connection and cluster", maxState>>20)
	}
	return nil
}

// product multiplies two sizes. It returns some number above every limit instead of overflowing.
func product(a, b int) int {
	if b > 0 && a > maxScanned/b {
		return maxScanned + 1
	}
	return a * b
}

func intSize(n starlark.Int) int {
	if _, small := n.Int64(); small {
		return 0
	}
	return n.BigInt().BitLen() / 8
}

// shallowSize returns the bytes that a copy of a value takes if it shares the value's elements.
func shallowSize(v starlark.Value) int {
	switch v := v.(type) {
	case starlark.String:
		return len(v)
	case starlark.Bytes:
		return len(v)
	case starlark.Int:
		return intSize(v)
	case starlark.Sequence:
		if v.Len() < 0 { // the length of a range has overflowed
			return maxScanned + 1
		}
		return product(v.Len(), valueSize)
	case starlark.Iterable:
		return size(v, 0, maxAllocated)
	}
	return 0
}

// size returns the bytes that a value takes if none of its parts are shared, or some number above the limit.
func size(v starlark.Value, depth, limit int) int {
	if depth > record.MaxDepth {
		return limit + 1
	}
	total := 0
	switch v := v.(type) {
	case starlark.String, starlark.Bytes, starlark.Int:
		return shallowSize(v)
	case *reader:
		return len(v.data)
	case starlark.Tuple:
		for i := 0; i < len(v) && total <= limit; i++ {
			total += valueSize + size(v[i], depth+1, limit-total)
		}
	case starlark.IterableMapping:
		for _, item := range v.Items() {
			if total <= limit {
				total += size(item, depth, limit-total)
			}
		}
	case starlark.Iterable:
		if v.Type() == "range" { // it stores no elements
			return 0
		}
		elements := v.Iterate()
		defer elements.Done()
		for element := starlark.Value(nil); total <= limit && elements.Next(&element); {
			total += valueSize + size(element, depth+1, limit-total)
		}
	}
	return total
}
