// This file is compiled into the runtime of an instrumented program. It decides where goroutines are preempted.
//
// PCT spreads a few preemptions over a run of known length. Here the length is unknown, so a run is divided into
// epochs. Each starts with a random probability, which falls with every preemption. Dividing the probability by the
// number of visits to a point keeps hot loops from using up the preemptions.

package runtime

import (
	"internal/runtime/sys"
	"internal/stringslite"
	_ "unsafe" // for go:linkname
)

const (
	raftsimEpochNanos = 1e9
	// raftsimSlice is the number of points between forced yields. Without them, a goroutine that spins on an atomic
	// would starve the stalled goroutine that it waits for.
	raftsimSlice     = 1024
	raftsimTableBits = 13
)

// raftsimMaxStall is an epoch's stall budget in decimal nanoseconds. The linker sets it.
var raftsimMaxStall string

// raftsim needs no lock, because the simulator runs one thread at a time.
var raftsim struct {
	started, shuffle bool
	epochEnd, budget int64
	// stallThirds is the share of preemptions that stall. The others only yield, which keeps goroutines close together.
	stallThirds uint32
	// chance is the probability of a preemption on the first visit to a point, in units of 2^-32.
	chance           uint64
	points, previous uint32
	visits           [1 << raftsimTableBits]uint32
}

//go:linkname raftsimStartEpoch
func raftsimStartEpoch() {
	s := &raftsim
	s.started = true
	s.shuffle = cheaprandn(2) == 0
	s.chance = 1 << 31 >> cheaprandn(1+cheaprandn(12)) // short runs need a high chance, long runs a low one
	s.stallThirds = cheaprandn(4)
	s.epochEnd = nanotime() + raftsimEpochNanos
	s.budget = 0
	for _, digit := range raftsimMaxStall {
		s.budget = 10*s.budget + int64(digit-'0')
	}
	clear(s.visits[:])
}

//go:linkname raftsimPoint
func raftsimPoint() { raftsimPointAt(sys.GetCallerPC()) }

func raftsimPointAt(pc uintptr) {
	s := &raftsim
	if !s.started {
		return
	}
	// Mixing in the previous point distinguishes the callers of a shared helper.
	site := uint32(uint64(pc) * 0x9e3779b97f4a7c15 >> (64 - raftsimTableBits))
	visits := &s.visits[site^s.previous>>1]
	s.previous = site
	*visits++
	s.points++
	chosen := uint64(cheaprand())*uint64(*visits) < s.chance
	if !chosen && s.points < raftsimSlice || !raftsimCanPreempt(pc) {
		return
	}
	if chosen {
		s.chance -= s.chance / 8
		raftsimPreempt()
		return
	}
	s.points = 0
	if nanotime() >= s.epochEnd {
		raftsimStartEpoch()
	}
	Gosched()
}

// raftsimCanPreempt excludes the runtime's own channel operations, such as those that start the GC.
func raftsimCanPreempt(pc uintptr) bool {
	gp := getg()
	return gp == gp.m.curg && canPreemptM(gp.m) && !stringslite.HasPrefix(funcname(findfunc(pc)), "runtime.")
}

func raftsimPreempt() {
	s := &raftsim
	budget := s.budget
	// A sleep in a synctest bubble would advance the bubble's clock and let synctest.Wait return early.
	if budget <= 0 || getg().bubble != nil || cheaprandn(3) >= s.stallThirds {
		Gosched()
		return
	}
	stall := 1 + cheaprand64()%budget>>cheaprandn(10)
	s.budget -= stall
	due := nanotime() + stall
	timeSleep(stall)
	s.budget -= nanotime() - due
}

// raftsimShuffle moves a random goroutine to the head of the run queue. That is safe only if no other P can steal.
func raftsimShuffle(pp *p) {
	n := pp.runqtail - pp.runqhead
	if !raftsim.shuffle || gomaxprocs != 1 || n == 0 {
		return
	}
	const size = uint32(len(pp.runq))
	head := &pp.runq[pp.runqhead%size]
	if pp.runnext != 0 {
		if cheaprandn(n+1) == 0 {
			return
		}
		head = &pp.runnext
	}
	other := &pp.runq[(pp.runqhead+cheaprandn(n))%size]
	*head, *other = *other, *head
}

// raftsimAwait lets other goroutines run while the caller waits for the host.
//
//go:linkname raftsimAwait
func raftsimAwait(nanos int64) {
	if getg().bubble != nil {
		Gosched()
		return
	}
	timeSleep(nanos)
}
