package source

// Program is a program that has just been started.
type Program struct {
	// Path is the guest's path of the executable.
	Path string
	// Table is nil if Err says why the program has no lines. A Python interpreter is reported twice: without a table,
	// and then with that of its scripts.
	Table *Table
	Err   error
}

// Listener receives the lines that a process and its forks execute. Its methods are called while the process is
// stopped. Listening to a compiled program takes no virtual time and draws no random number.
type Listener interface {
	// Wants reports whether a site needs a trap. It is asked before a trap is set, and a no is final.
	Wants(site int) bool
	// Round is polled before the process runs. Whenever it changes to a value other than 0, the wanted traps are set,
	// and the others are removed. While it is 0, traps that are still set may be hit.
	Round() uint64
	// Hit reports that a site is about to execute, and removes its trap. task identifies the goroutine or thread. If the
	// result is true, the trap is set again once another has been hit.
	Hit(site int, task uint64) (again bool)
}

// StackListener is a [Listener] that reads call stacks, and may want a site that it did not want before.
type StackListener interface {
	Listener
	// MayWant reports whether a site can ever need a trap. Its no is final, instead of that of Wants.
	MayWant(site int) bool
	// WantsLibrary reports whether the lines of the program's Raft library are wanted too.
	WantsLibrary() bool
	// Start is called when a compiled program starts, with the table that numbers its sites. During a hit or a system
	// call of that process, stack returns the result of [Unwinder.Stack] for the current thread. At other times,
	// it returns nil.
	Start(table *Table, stack func() []Frame)
}

// Observer returns the listener for a program of a simulated computer, or nil. The caller numbers the computers.
type Observer func(computer int, p Program) Listener

// Store holds values that last for one simulation.
type Store interface {
	Shared(key any, create func() any) any
}

type observerKey struct{}

// Attach sets the observer of a simulation, unless it has one or [ObserverOf] has been called.
func Attach(s Store, o Observer) { s.Shared(observerKey{}, func() any { return o }) }

// ObserverOf returns the observer of a simulation, or nil.
func ObserverOf(s Store) Observer {
	return s.Shared(observerKey{}, func() any { return Observer(nil) }).(Observer)
}
