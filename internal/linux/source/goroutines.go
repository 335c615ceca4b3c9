package source

import "slices"

// This file lists the goroutines of a stopped Go process. It needs no symbols, and relies only on the first fields of
// the runtime's type g, which the runtime's assembly shares.

// Offsets in a g. Those from gSavedIP on are in its field sched. Go 1.25 has moved the frame pointer down by a word.
const (
	gStackLow, gStackHigh, gThread, gSavedIP, gSelf = 0, 8, 48, 64, 72
	gFramePointer, gOldFramePointer, gPrefixSize    = 96, 104, 112
)

// maxGoroutines bounds the goroutines that are read, the oldest first.
const maxGoroutines = 1 << 14

// Goroutine is a goroutine that has the user's code on its stack.
type Goroutine struct {
	// Task is as in [Listener].Hit. The runtime reuses it after the goroutine has ended.
	Task uint64
	// Frames holds the user's frames, and Inside names the other functions above them. Both start with the innermost.
	Frames []Frame
	Inside []string
}

// GoroutineListener is a [StackListener] that also reads the stacks of goroutines that are not running.
type GoroutineListener interface {
	StackListener
	// StartGo is called after Start for a Go program. Between events, list returns [Unwinder.Goroutines].
	StartGo(list func() []Goroutine)
}

// Goroutines returns the process's goroutines, or nil if it has ended. running holds the registers of its threads, by
// their goroutines.
func (u *Unwinder) Goroutines(running map[uint64]Registers) (all []Goroutine) {
	if !u.prepare() {
		return nil
	}
	for _, task := range u.allTasks() {
		g := u.readTask(task)
		r, ok := running[task]
		if !ok || numberAt(g, gThread, 8) == 0 {
			r = savedRegisters(g)
		}
		one := Goroutine{Task: task}
		u.walk(r, func(p place) {
			one.Frames = append(one.Frames, p.frames...)
			if len(one.Frames) == 0 {
				one.Inside = append(one.Inside, p.function)
			}
		})
		if len(one.Frames) > 0 && !slices.Contains(one.Inside, "runtime.goexit1") {
			all = append(all, one)
		}
	}
	return all
}

// savedRegisters returns the position of a goroutine that is not on a thread. It has none without a stack.
func savedRegisters(g []byte) Registers {
	r := Registers{Return: func() uint64 { return 0 }}
	for _, offset := range []uint64{gOldFramePointer, gFramePointer} {
		if p := numberAt(g, offset, 8); numberAt(g, gStackLow, 8) <= p && p < numberAt(g, gStackHigh, 8) {
			r.IP, r.FramePointer = numberAt(g, gSavedIP, 8)-1, p
		}
	}
	return r
}

// readTask returns the start of the g at an address, or nil if there is none. A g points to itself.
func (u *Unwinder) readTask(address uint64) []byte {
	g := make([]byte, gPrefixSize)
	if !u.Read(address, g) || numberAt(g, gSelf, 8) != address {
		return nil
	}
	return g
}

// allTasks returns runtime.allgs, which is the longest slice of g among the program's variables.
func (u *Unwinder) allTasks() (tasks []uint64) {
	const maxSection, headerSize = 64 << 20, 24
	section := &u.Table.stacks.variables
	data := make([]byte, min(section.Size, maxSection))
	if !u.Read(section.Addr+u.Bias, data) {
		return nil
	}
	for ; len(data) >= headerSize; data = data[8:] {
		start, length, capacity := numberAt(data, 0, 8), numberAt(data, 8, 8), numberAt(data, 16, 8)
		if start == 0 || length <= uint64(len(tasks)) || length > capacity || capacity >= 1<<22 {
			continue
		}
		elements := make([]byte, 8*min(length, maxGoroutines))
		if !u.Read(start, elements) || u.readTask(numberAt(elements, 0, 8)) == nil {
			continue
		}
		tasks = nil
		for element := range slices.Chunk(elements, 8) {
			tasks = append(tasks, numberAt(element, 0, 8))
		}
	}
	return tasks
}
