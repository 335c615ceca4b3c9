//go:build linux && (amd64 || arm64)

package inproc

// Abilities are the calls that may be answered for a [Descriptor].
type Abilities uint32

const (
	// Readable is a stream, all of whose unread bytes are the descriptor's input.
	Readable Abilities = 1 << iota
	// Writable takes up to Space bytes.
	Writable
	// Flagged means that Flags is valid. Only one descriptor of an open file has it.
	Flagged
	// Closable has no other reference, and its close cannot block or fail.
	Closable
	// Pollable means that Ready is valid.
	Pollable

	// TCP is a socket of that protocol, in any state.
	TCP
	// Connected is a TCP connection that is open in both directions, has no pending error, and has [Shared.Names].
	Connected
	// Listening is a TCP socket that accepts connections.
	Listening
	// Local means that a packet from the socket may wake a thread of this host.
	Local
	// Linked means that a write arrives at once, at the descriptor Peer.
	Linked
	// Counter is an eventfd that is no semaphore. Position holds its value.
	Counter
	// Timer is a timerfd. Once it has been set, Position holds the time of its only expiration, or [Never].
	Timer

	// IdleEpoll is an epoll instance that had no events when it was described.
	IdleEpoll
	// Listed is an epoll instance all of whose registrations are in [Shared.Watches].
	Listed

	// File is a file or directory. Its writes must not be made ahead of the event loop.
	File
	// Positioned means that Position is the file's offset.
	Positioned
	// Fixed is a file or directory that does not change, and whose use nothing observes. Size is its length.
	Fixed
	// Windowed is the file whose contents are in [Shared.Window].
	Windowed
	// Described is the file whose status is [Shared.Status].
	Described
)

// Descriptor describes an open file of the running process.
type Descriptor struct {
	Position, Size int64
	// Input and InputEnd delimit the unread bytes in [Shared.Inputs]. Taken counts those that have been read.
	Input, InputEnd, Taken uint32
	Space                  uint32
	// Flags is the result of F_GETFL.
	Flags uint32
	Can   Abilities
	// Ready holds the epoll events that apply now.
	Ready uint16
	Peer  uint16
	// Mirror, unless zero, is the real descriptor of the file's backing file. A Fixed file is read from there. A write
	// goes there too, because the process may have mapped it.
	Mirror uint16
	// Used is set once Position, Taken or Flags has changed, and Wrote once a Counter has been increased or a Timer set.
	Used, Wrote bool
}

// Address is a struct sockaddr.
type Address struct {
	Size  uint32
	Bytes [28]byte
}

// Names holds the results of getsockname and getpeername.
type Names struct{ Local, Peer Address }

// Watch is the registration of a descriptor in an epoll instance.
type Watch struct {
	Data   uint64
	Events uint32
	Epoll  uint16
	FD     uint16
	// Fresh means that the descriptor has signaled since the latest report, as an edge-triggered event requires.
	Fresh bool
	// Changed is set with any change to the registration.
	Changed, Removed bool
}
