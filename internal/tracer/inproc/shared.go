//go:build linux && amd64

package inproc

import (
	"time"
	"unsafe"
)

// Addresses in the region that every guest maps. It lies below the usual load addresses.
const (
	RegionAddress = 0x100000

	// The first page belongs to the tracer. The routines of entry_amd64.s follow, and then the code of [Schedule].
	ClockAddress    = RegionAddress + 0x1000
	EntryAddress    = ClockAddress + routineSize
	RecoverAddress  = EntryAddress + routineSize
	SwitchAddress   = RecoverAddress + routineSize
	realCallAddress = SwitchAddress + routineSize
	ScheduleAddress = realCallAddress + routineSize
	// RealCallReturn follows the routines' own system calls, which the seccomp filter must allow.
	RealCallReturn = realCallAddress + 2

	// DataAddress is the end of the code. The tracer may use the bytes from there to SharedAddress.
	DataAddress   = RegionAddress + 0x6000
	SharedAddress = DataAddress + 128

	routineSize = 512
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
	// MaxBudget is the highest [Shared.Budget].
	MaxBudget = 1000
	// MaxThreads and MaxDescriptors bound the tables. Further threads and descriptors are left to the kernel model.
	MaxThreads, MaxDescriptors = 256, 256
	// MaxPaths bounds the paths whose status is known, and MaxPath their length.
	MaxPaths, MaxPath = 8, 112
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

// Context holds the registers of a thread that is not running. It starts like the kernel's struct user_regs_struct.
type Context struct {
	R15, R14, R13, R12, BP, BX, R11, R10, R9, R8, AX, CX, DX, SI, DI uint64
	// Call is the number of the unanswered system call, or [NoCall].
	Call, IP, CS, Flags, SP, SS, FSBase, GSBase, DS, ES, FS, GS uint64
	_                                                           [5]uint64
	// Vector is an XSAVE area. It is out of date while the context is [Shared.Live].
	Vector [ContextSize - 256]byte
}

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
	// Ready means that the thread can continue from its context. This state and the following ones are runnable.
	Ready
	// Calling means that the thread has made a call, which takes effect when the thread is next picked.
	Calling
	// Held means that only the kernel model can continue the thread.
	Held
)

// Thread describes a thread of the running process.
type Thread struct {
	// Context is the guest's address of the thread's registers.
	Context uint64
	// Deadline ends the states Waiting and OnFutex.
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
	// Changed is set once the thread has left the wait or call in which it was described. Progressed is set once it has
	// made a call that is not part of a busy-wait loop.
	Changed, Progressed bool
}

// Abilities are the calls that may be answered for a [Descriptor].
type Abilities uint16

const (
	// Readable is a stream, all of whose unread bytes are the descriptor's input.
	Readable Abilities = 1 << iota
	// Writable takes up to Space bytes.
	Writable
	// Nonblocking is O_NONBLOCK.
	Nonblocking
	// Socket allows the calls of the send and receive families, and means that there is no pending error.
	Socket
	// Local means that a write may wake a thread of this host.
	Local
	// IdleEpoll is an epoll instance without events.
	IdleEpoll
	// File is a file or directory. Its writes must not be made ahead of the event loop.
	File
	// Positioned means that Position is the file's offset.
	Positioned
	// Appending is O_APPEND.
	Appending
	// Fixed is a file or directory that does not change, and whose use nothing observes.
	Fixed
	// Windowed is the file that [Shared.Window] describes.
	Windowed
	// Described is the file whose status is [Shared.Status].
	Described
)

// Descriptor describes an open file of the running process.
type Descriptor struct {
	Position int64
	// Input and InputEnd delimit the unread bytes in [Shared.Inputs]. Taken counts those that have been read.
	Input, InputEnd, Taken uint32
	Space                  uint32
	// Mirror, unless zero, is the real descriptor of the file's backing file, which the process may have mapped. A
	// write goes there too.
	Mirror uint16
	Can    Abilities
	// Used is set once Position or Taken has changed, or the descriptor has been closed.
	Used, Closed bool
}

// Window holds a part of one Fixed file.
type Window struct {
	// Size is the length of the file. Data holds its bytes from Start to End.
	Size, Start, End int64
	Data             [windowSize]byte
}

// Status is a struct stat.
type Status [18]uint64

// Path holds the status of a file by its name, which ends with a zero byte.
type Path struct {
	Name   [MaxPath]byte
	Status Status
}

// Write is the header of an entry in the log of writes. The data follows, padded to 8 bytes.
type Write struct {
	At time.Duration
	// Offset is the offset of a pwrite, or -1.
	Offset   int64
	FD, Size uint32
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
	// Tickets is the latest [Thread.Ticket].
	Tickets uint64
	// Current indexes the thread that runs, or that caused the stop.
	Current, ThreadCount, DescriptorCount, PathCount uint32
	// CallCount and LogUsed are the used lengths of Journal and Log.
	CallCount, LogUsed uint32

	// The following fields belong to the tracer and the assembly routines.

	// Live is the context whose vector registers and segment bases are in the CPU, and Next the one to switch to.
	Live, Next uint64
	// Stop makes the routines stop the process instead of continuing a thread. They set Parked just before.
	Stop, Parked bool
	// HasBaseInstructions reports whether WRFSBASE may be used. VectorMask is the operand of XSAVE, or 0 for FXSAVE.
	HasBaseInstructions bool
	VectorMask          uint32
	// mirrored holds the arguments of a pwrite that the routines make after [Schedule], unless the descriptor is zero.
	mirrored [4]uint64
	Jump     uint64
	XMM      [16][2]uint64
	// Goroutine stands in for the runtime's g, so that every stack check passes.
	Goroutine [4]uint64
	Stack     [stackSize]byte

	// Direct marks the calls that must be made at their own SYSCALL instruction.
	Direct [Calls]bool
	// System is the result of sysinfo, except for the uptime in its first word.
	System [14]uint64
	// Status describes one open file. It is out of date once the process has written to a file.
	Status    Status
	WroteFile bool
	// Journal holds the numbers of the calls that were answered.
	Journal     [MaxBudget]uint16
	Threads     [MaxThreads]Thread
	Descriptors [MaxDescriptors]Descriptor
	Paths       [MaxPaths]Path
	Inputs      [inputSize]byte
	Log         [logSize]byte
	Window      Window
}

const writeHeader = uint32(unsafe.Sizeof(Write{}))

// Writes iterates over a log of writes. The guest can overwrite the log, so its lengths are not trusted.
func Writes(log []byte) func(yield func(Write, []byte) bool) {
	return func(yield func(Write, []byte) bool) {
		for rest := log; len(rest) >= int(writeHeader); {
			w := *(*Write)(unsafe.Pointer(&rest[0]))
			rest = rest[writeHeader:]
			size := min(int(w.Size), len(rest))
			if !yield(w, rest[:size]) {
				return
			}
			rest = rest[min((size+7)&^7, len(rest)):]
		}
	}
}

// Install copies the guest's code into the tracer's view of the region.
func Install(region []byte) {
	clock, entry, recovery, switcher, realCall := routines()
	for i, code := range [...]*[routineSize]byte{clock, entry, recovery, switcher, realCall} {
		copy(region[ClockAddress-RegionAddress+i*routineSize:], code[:])
	}
	copy(region[ScheduleAddress-RegionAddress:DataAddress-RegionAddress], code)
}

// routines returns the code of entry_amd64.s, which refers only to absolute addresses in the region.
func routines() (clock, entry, recovery, switcher, realCall *[routineSize]byte)
