package wasi

import "time"

// World is a program's environment. Its methods run on the goroutine that called [Program.Run], and may terminate the
// program with [End].
type World interface {
	// Worked is called before every host call with the number of loop iterations since the previous one, a
	// machine-independent measure of work.
	Worked(loops int64)
	// Clock returns the monotonic clock, which is always positive, or the wall clock since the Unix epoch. It must
	// advance even if the program only polls it.
	Clock(wall bool) time.Duration
	// Wait blocks until the monotonic clock reaches until or, if reading is set, input is available. It reports whether
	// there is input.
	Wait(until time.Duration, reading bool) (input bool)
	// Random fills p with random numbers.
	Random(p []byte)
	// Read reads from stdin. It returns 0 at end of file, and [Again] if no data is available yet.
	Read(p []byte) (int, Errno)
	// Write writes to stdout or stderr. It must not retain p.
	Write(toError bool, p []byte) Errno
}

// Forever is the deadline of a [World.Wait] without a timeout.
const Forever = time.Duration(1<<63 - 1)

// ended is what End and EndSpinning unwind a program with.
type ended struct{ spinning bool }

func (ended) Error() string { return "stopped by the simulation" }

// End terminates the calling program. [Program.Run] returns with [Exit].Ended set.
func End() { panic(ended{}) }

// EndSpinning terminates a program that busy-loops on host calls. [Exit].Spinning holds its call stack.
func EndSpinning() { panic(ended{spinning: true}) }
