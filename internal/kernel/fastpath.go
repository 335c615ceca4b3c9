//go:build linux && amd64

package kernel

import (
	"math/bits"

	"raftsim/internal/tracer"
)

// callBudget is the number of clock reads and other calls that a thread may answer itself between two stops.
const callBudget = 1000

// publish tells the thread which calls it may answer itself, without a stop. Nothing else runs until it stops, so the
// answers stay valid. publish returns the descriptors for which it offered input.
func (t *thread) publish(s *tracer.Shared) (offered uint64) {
	h := t.host
	s.Reset(h.now, callBudget)
	for id := range s.Offsets {
		s.Offsets[id] = h.clockOffset(id)
	}
	if h.timers.next() <= h.now { // a loopback packet may be about to arrive
		return 0
	}
	if h.wakeReady(); len(h.runnable) == 1 {
		s.Horizon = min(h.timers.next(), h.outer+lookahead)
	}
	for fd, slot := range t.fds[:min(len(t.fds), tracer.FastDescriptors)] {
		if slot.description == nil {
			continue
		}
		switch o := slot.object.(type) {
		case *epoll:
			if s.IdleEpoll < 0 && o.poll() == 0 {
				s.IdleEpoll = int64(fd)
			}
		case *openFile:
			s.OfferPosition(fd, o.position)
		case *inetSocket:
			// A duplicated socket would offer the same input twice.
			if slot.nonblocking() && slot.refs == 1 {
				if input, space, ok := o.Buffers(); ok {
					s.Offer(fd, input, space)
				}
			}
		}
	}
	return s.Readable
}

// absorb applies the calls that the thread answered itself.
func (t *thread) absorb(s *tracer.Shared, offered uint64) {
	h := t.host
	h.now = max(h.now, s.Now)
	for _, addr := range s.Wakes[:min(s.WakeCount, uint64(len(s.Wakes)))] {
		h.wakeFutex(futexKey{t.memory, addr}, 1, anyBits)
	}
	for taken := offered &^ s.Readable; taken != 0; taken &= taken - 1 {
		_, err := t.descriptor(bits.TrailingZeros64(taken)).read(maxTransfer, false)
		h.fail(err)
	}
	for fd, data := range s.Writes {
		if d := t.descriptor(fd); d != nil {
			_, err := d.write(&message{data: data})
			h.fail(err)
		}
	}
}
