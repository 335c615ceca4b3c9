package wasi

import (
	"encoding/binary"
	"time"

	"github.com/tetratelabs/wazero/sys"
)

func (i *instance) argsGet(a []uint64) Errno         { return i.strings(i.start.Args, a[0], a[1]) }
func (i *instance) argsSizesGet(a []uint64) Errno    { return i.sizes(i.start.Args, a[0], a[1]) }
func (i *instance) environGet(a []uint64) Errno      { return i.strings(i.start.Env, a[0], a[1]) }
func (i *instance) environSizesGet(a []uint64) Errno { return i.sizes(i.start.Env, a[0], a[1]) }

// strings writes a list as C has it: where each begins, and all of them with a zero byte after each.
func (i *instance) strings(list []string, pointers, text uint64) Errno {
	for _, s := range list {
		to := i.at(text, uint32(len(s))+1)
		if to == nil || i.put32(pointers, uint32(text)) != Success {
			return Fault
		}
		to[copy(to, s)] = 0
		pointers, text = pointers+4, text+uint64(len(to))
	}
	return Success
}

func (i *instance) sizes(list []string, count, bytes uint64) Errno {
	n := 0
	for _, s := range list {
		n += len(s) + 1
	}
	if e := i.put32(count, uint32(len(list))); e != Success {
		return e
	}
	return i.put32(bytes, uint32(n))
}

// Clocks, as WASI numbers them. The others measure the time that a processor has spent.
const (
	clockWall      = 0
	clockMonotonic = 1
	clocks         = 4
)

func (i *instance) clockResGet(a []uint64) Errno {
	if uint32(a[0]) >= clocks {
		return Invalid
	}
	return i.put64(a[1], 1)
}

func (i *instance) clockTimeGet(a []uint64) Errno {
	if uint32(a[0]) >= clocks {
		return Invalid
	}
	now := i.world.Clock(uint32(a[0]) == clockWall)
	return i.put64(a[2], uint64(now))
}

func (i *instance) randomGet(a []uint64) Errno {
	p := i.at(a[0], uint32(a[1]))
	if p == nil {
		return Fault
	}
	i.world.Random(p)
	return Success
}

func procExit(_ *instance, a []uint64) Errno { panic(sys.NewExitError(uint32(a[0]))) }

// What a program waits for in poll_oneoff, and the sizes of such a wish and of its fulfilment.
const (
	pollClock, pollRead, pollWrite = 0, 1, 2
	subscriptionSize, eventSize    = 48, 32
)

// pollOneoff waits until one of the things has come that the program names. Files are always ready, and so is output.
func (i *instance) pollOneoff(a []uint64) Errno {
	n := uint32(a[2])
	if n == 0 {
		return Invalid
	}
	if n > 1<<16 {
		return TooBig
	}
	in, out := i.at(a[0], n*subscriptionSize), i.at(a[1], n*eventSize)
	if in == nil || out == nil {
		return Fault
	}
	now, until, reading, ready := i.world.Clock(false), Forever, false, false
	i.deadlines = i.deadlines[:0]
	for k := range n {
		s, at := in[k*subscriptionSize:], Forever
		switch s[8] {
		case pollClock:
			at = i.deadline(s, now)
			until = min(until, at)
		case pollRead:
			if d := i.descriptor(fileOf(s)); d != nil && d.kind == stdin {
				reading = true
			} else {
				ready = true
			}
		case pollWrite:
			ready = true
		default:
			return Invalid
		}
		i.deadlines = append(i.deadlines, at)
	}
	input := false
	if ready {
		input = reading && i.world.Wait(now, true) // does not block
	} else {
		input = i.world.Wait(until, reading)
		if now = i.world.Clock(false); !input {
			now = max(now, until) // it was woken for that, whatever the clock says
		}
	}
	events := uint32(0)
	for k := range n {
		s, e := in[k*subscriptionSize:], Success
		switch s[8] {
		case pollClock:
			if i.deadlines[k] > now {
				continue
			}
		default:
			if d := i.descriptor(fileOf(s)); d == nil {
				e = BadFile
			} else if s[8] == pollRead && d.kind == stdin && !input {
				continue
			}
		}
		event := out[events*eventSize:][:eventSize]
		clear(event)
		copy(event, s[:8])
		event[8], event[10] = byte(e), s[8]
		events++
	}
	return i.put32(a[3], events)
}

// fileOf is the descriptor that a wish is about.
func fileOf(subscription []byte) uint64 { return uint64(binary.LittleEndian.Uint32(subscription[16:])) }

// deadline is when the monotonic clock will have come to what a wish says, which is made now.
func (i *instance) deadline(s []byte, now time.Duration) time.Duration {
	t := binary.LittleEndian.Uint64(s[24:])
	if t > uint64(Forever) {
		return Forever
	}
	at := time.Duration(t)
	switch absolute := s[40]&1 != 0; {
	case absolute && binary.LittleEndian.Uint32(s[16:]) == clockWall:
		return now + max(at-i.world.Clock(true), 0)
	case absolute:
		return at
	case at > Forever-now:
		return Forever
	}
	return now + at
}
