//go:build linux && (amd64 || arm64)

package inproc

import (
	"syscall"
	"time"
	"unsafe"

	"raftsim/internal/linux/abi"
)

// Addresses in the region that every guest maps. The architecture defines RegionAddress, DataAddress and SharedAddress.
const (
	// The first 4 KiB belong to the tracer. The assembly routines follow, and then the code of [Schedule].
	ClockAddress    = RegionAddress + 0x1000
	EntryAddress    = ClockAddress + routineSize
	RecoverAddress  = EntryAddress + routineSize
	SwitchAddress   = RecoverAddress + routineSize
	callerAddress   = SwitchAddress + routineSize
	realCallAddress = callerAddress + routineSize
	ScheduleAddress = realCallAddress + routineSize
	// RealCallReturn follows the routines' own system calls, which the seccomp filter must allow.
	RealCallReturn = realCallAddress + CallSize

	routineSize = 512
	routineEnd  = abi.RoutineEnd
)

// Virtual time that calls take, whether the kernel model or this package answers them.
const (
	// ClockCost is the duration of a clock read.
	ClockCost = 50 * time.Nanosecond
	// CallCost is the duration of a system call.
	CallCost = time.Microsecond
	// TimerSlack is added to every timeout. It is Linux's default.
	TimerSlack = 50 * time.Microsecond
)

const (
	// Never is the deadline of a wait without a timeout.
	Never = time.Duration(1<<63 - 1)
	// SwitchOneIn is the average number of calls after which a running thread may be preempted.
	SwitchOneIn = 8
	// FreePolls is the number of fruitless calls in a row after which a thread counts as busy-waiting. The kernel model
	// then executes its calls, and slows it down.
	FreePolls = 64
	// MaxBudget is the highest [Shared.Budget].
	MaxBudget = 1000
	// MaxThreads and MaxDescriptors bound the tables. Further threads and descriptors are left to the kernel model.
	MaxThreads, MaxDescriptors = 256, 256
	// MaxWatches bounds the epoll registrations. An instance with further ones is left to the kernel model.
	MaxWatches = 256
	// MaxPaths bounds the paths whose status is known, and MaxPath their length.
	MaxPaths, MaxPath = 12, 112
	// Calls is above the number of every system call.
	Calls = 512
	// NoCall in [Context.Call] means that the thread is not in a system call.
	NoCall = 1<<64 - 1

	// ContextSize is the size of a [Context].
	ContextSize = 4096

	inputSize, logSize, windowSize = 32 << 10, 32 << 10, 128 << 10
	// stackSize is several times what [Schedule] needs. It is not recursive.
	stackSize = 2048
)

// State says what a [Thread] is doing.
type State uint8

const (
	// Absent means that only the kernel model can make the thread runnable.
	Absent State = iota
	// Deferred means that the thread has made a call that will probably block. The other threads run first.
	Deferred
	// Waiting means that the thread's call returns 0 at its deadline, unless the kernel model ends it sooner.
	Waiting
	// OnFutex means that the thread waits for a private futex, or for its deadline.
	OnFutex
	// OnEpoll means that the thread waits for the events of a [Listed] epoll instance, or for its deadline.
	OnEpoll
	// Ready means that the thread can continue from its context. This state and the following ones are runnable.
	Ready
	// Calling means that the thread has made a call, which takes effect when the thread is next picked.
	Calling
	// Woken follows OnEpoll once there are events. The thread waits on if they are gone when it is next picked.
	Woken
	// Held means that only the kernel model can continue the thread.
	Held
)

// Thread describes a thread of the running process.
type Thread struct {
	// Context is the guest's address of the thread's registers.
	Context uint64
	// Deadline ends the states Waiting, OnFutex and OnEpoll.
	Deadline time.Duration
	// Futex and Bits say which wake-ups end the state OnFutex. The waiter with the lowest Ticket is woken first.
	Futex, Ticket uint64
	// Mask holds the blocked signals.
	Mask uint64
	// RobustList is the argument of set_robust_list.
	RobustList uint64
	Bits       uint32
	ID         int32
	State      State
	// Changed is set once the thread has left the wait or call in which it was described.
	Changed bool
	// Polls counts the thread's fruitless calls in a row.
	Polls int
}

// Action is a struct sigaction.
type Action struct{ Handler, Flags, Restorer, Mask uint64 }

// transfer holds the arguments of a pread or pwrite for the real kernel.
type transfer struct{ call, fd, buffer, size, offset uint64 }

// WriteRequest is a write that awaits permission, unless its Size is zero.
type WriteRequest struct{ FD, Size uint32 }

// Status is a struct stat.
type Status [unsafe.Sizeof(syscall.Stat_t{}) / 8]uint64

// Path holds the status of a file by its name, which ends with a zero byte.
type Path struct {
	Name   [MaxPath]byte
	Status Status
}

// Shared is the memory that the tracer shares with all its guests.
type Shared struct {
	// Now is the virtual time. The guest advances it.
	Now time.Duration
	// Budget is the number of clock reads and other calls that may still be answered without a stop.
	Budget int64
	// Offsets are added to Now, by clock ID.
	Offsets [8]time.Duration
	// Prompt is the latest time at which a call may still take effect at once. Later ones are ahead of the event loop.
	Prompt time.Duration
	// Horizon is the time before which nothing else happens on the host. If all threads wait, Now may advance that far.
	Horizon time.Duration
	// Idle is the part of Now that has passed in that way.
	Idle time.Duration
	// NextDeadline is no later than the earliest deadline of a thread.
	NextDeadline time.Duration

	// Random is the state of the generator that picks threads. If it is 0, threads run in turn until they wait.
	Random uint64
	// StallOneIn, unless zero, is the average number of thread switches per stall. The process then stops with Stall
	// set.
	StallOneIn uint64
	Stall      bool
	// AllWaiters means that Threads holds every thread that waits for one of the process's private futexes.
	AllWaiters bool
	// NoSignals means that no signal is pending.
	NoSignals bool
	// InFlight means that a loopback packet may not have been delivered yet. Linux delivers it before the write returns,
	// so a call that could observe the packet must stop the process.
	InFlight bool
	// Alone means that no thread outside Threads waits for anything that a call on a descriptor could change.
	Alone bool
	// Signaled is set once the process has made one of its own descriptors ready.
	Signaled bool
	// Tickets is the latest [Thread.Ticket].
	Tickets uint64
	// Current indexes the thread that runs, or that caused the stop.
	Current, ThreadCount, DescriptorCount, WatchCount, PathCount uint32
	// CallCount, InputsUsed and LogUsed are the used lengths of Journal, Inputs and Log.
	CallCount, InputsUsed, LogUsed uint32
	// Shortfall is not zero if a real transfer has moved fewer bytes than the process was told.
	Shortfall int64
	// AskToWrite makes the process pause before it answers a write to a file, and describe the write in Request. If the
	// tracer sets Granted, the process continues exactly as it would have without the pause.
	AskToWrite, Granted bool
	Request             WriteRequest

	// The following fields belong to the tracer and the assembly routines.

	// Live is the context whose vector registers and thread pointer are in the CPU, and Next the one to switch to.
	Live, Next uint64
	// Stop makes the routines stop the process instead of continuing a thread. They set Parked just before.
	Stop, Parked bool
	// Reschedule makes them call [Schedule] after the switch to Next.
	Reschedule bool
	CPU        CPU
	// transfer is made by the routines after [Schedule], unless its call is zero.
	transfer transfer
	// Goroutine stands in for the runtime's g, so that every stack check passes.
	Goroutine [4]uint64
	Stack     [stackSize]byte

	// Direct marks the calls that must be made at a real system call instruction.
	Direct [Calls]bool
	// System is the result of sysinfo, except for the uptime in its first word.
	System [14]uint64
	// Actions holds the signal actions, if HasActions is set. The process sets SetActions when it changes one.
	HasActions, SetActions bool
	Actions                [65]Action
	// Status describes one open file. It is out of date once the process has written to a file.
	Status    Status
	WroteFile bool
	// Journal holds the numbers of the calls that were answered.
	Journal     [MaxBudget]uint16
	Threads     [MaxThreads]Thread
	Descriptors [MaxDescriptors]Descriptor
	Names       [MaxDescriptors]Names
	Watches     [MaxWatches]Watch
	Paths       [MaxPaths]Path
	Inputs      [inputSize]byte
	Log         [logSize]byte
	Window      [windowSize]byte
}

// The assembly routines. They refer only to absolute addresses in the region.
var clockRoutine, entryRoutine, recoverRoutine, switchRoutine, callerRoutine, realCallRoutine abi.Routine

// Install copies the guest's code into the tracer's view of the region.
func Install(region []byte) {
	routines := [...]abi.Routine{clockRoutine, entryRoutine, recoverRoutine, switchRoutine, callerRoutine, realCallRoutine}
	for i, routine := range routines {
		code := routine.Code()
		copy(region[ClockAddress-RegionAddress+i*routineSize:][:len(code):routineSize], code)
	}
	copy(region[ScheduleAddress-RegionAddress:][:len(code):DataAddress-ScheduleAddress], code)
}
