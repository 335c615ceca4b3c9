//go:build !(linux && (amd64 || arm64))

package kernel

import (
	"fmt"
	"io"
	"net/netip"
	"runtime"
	"time"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/source"
)

// Machine owns the real processes of one simulation. It cannot be created on this platform.
type Machine struct{}

// NewMachine returns an error that wraps [ErrUnavailable].
func NewMachine(Options) (*Machine, error) {
	return nil, fmt.Errorf("%w; this is %s/%s", ErrUnavailable, runtime.GOOS, runtime.GOARCH)
}

// Boot creates a host and loads its disk.
func (*Machine) Boot(Env, Config) (*Host, error) { return nil, ErrUnavailable }

// ASLR reports whether address randomization could not be turned off.
func (*Machine) ASLR() bool { return false }

// TraceCalls starts a detailed trace of system calls.
func (*Machine) TraceCalls(io.Writer) {}

// Work returns the work of all hosts so far.
func (*Machine) Work() Work { return Work{} }

// Close closes all hosts.
func (*Machine) Close() error { return nil }

// Host is one boot of a simulated computer.
type Host struct{}

// Start loads a program, which begins to run at the next Wake.
func (*Host) Start(Command) (*Process, error) { return nil, ErrUnavailable }

// Capture copies the writes to a file to Go code.
func (*Host) Capture(string, []string, func(Job) io.WriteCloser) {}

// Mirror shows a directory of another host's drive.
func (*Host) Mirror(string, vfs.Source) {}

// Caller returns the ID of the process that is running or has run last.
func (*Host) Caller() int { return 0 }

// Storage returns the configuration of the host's stored files.
func (*Host) Storage() Config { return Config{} }

// StoredRoots returns the paths under which the host stores files.
func (*Host) StoredRoots() []string { return nil }

// CreditRequest allows for the work that a request causes.
func (*Host) CreditRequest() {}

// Written returns the contents of stored files.
func (*Host) Written(func(string) bool) (map[string][]byte, error) { return nil, ErrUnavailable }

// Wake runs the timers and threads that are due.
func (*Host) Wake() {}

// NextDeadline returns the first time at which the wait of a thread times out.
func (*Host) NextDeadline(time.Duration) (time.Duration, bool) { return 0, false }

// Deliver handles a packet from the network.
func (*Host) Deliver(*Packet) {}

// Synced handles the completion of a disk sync.
func (*Host) Synced(uint64, error) {}

// After schedules a callback on the host's monotonic clock.
func (*Host) After(time.Duration, func()) (cancel func()) { return func() {} }

// Dial opens a TCP connection from this host.
func (*Host) Dial(netip.AddrPort, func()) *Conn { return nil }

// Listening returns the TCP ports that have a listener.
func (*Host) Listening() []uint16 { return nil }

// Accepts reports whether a TCP listener covers an address.
func (*Host) Accepts(netip.AddrPort) bool { return false }

// AwaitsDatagrams reports whether a UDP socket accepts datagrams from any sender.
func (*Host) AwaitsDatagrams() bool { return false }

// Syncing reports whether a sync is in progress.
func (*Host) Syncing() bool { return false }

// Idle reports whether every thread waits.
func (*Host) Idle() bool { return true }

// SetStalls replaces [Config.Stalls].
func (*Host) SetStalls(Stalls) {}

// WallClockStepped reports a step of [Env.Now] that only the wall clock follows.
func (*Host) WallClockStepped(time.Duration) {}

// Err returns the simulator limit that stopped the host, if any.
func (*Host) Err() error { return ErrUnavailable }

// Unsupported lists the unimplemented system calls that guests have tried.
func (*Host) Unsupported() []string { return nil }

// Unresolved lists the first names whose address guests asked for in vain.
func (*Host) Unresolved() []string { return nil }

// Refused lists the first addresses that refused a connection from this host.
func (*Host) Refused() []netip.AddrPort { return nil }

// Digest returns a hash of the host's packets, output and file writes so far.
func (*Host) Digest() uint64 { return 0 }

// Export copies [DataDir] to a real directory.
func (*Host) Export(string) error { return ErrUnavailable }

// Exists reports whether guests would find a file at an absolute path.
func (*Host) Exists(string) bool { return false }

// Overwrite replaces the start of a generated file.
func (*Host) Overwrite(string, []byte) error { return nil }

// Peek returns the bytes from an offset on of a file that a guest has opened.
func (*Host) Peek(string, int64) []byte { return nil }

// ReadOnlyPaths returns the paths that guests could not write.
func (*Host) ReadOnlyPaths() []string { return nil }

// CrossedMount returns the mount point from which a rename has failed.
func (*Host) CrossedMount() string { return "" }

// WatchFiles reports each operation on the host's disk.
func (*Host) WatchFiles(func(FileEvent)) {}

// WatchLocks reports each acquisition of a mutex.
func (*Host) WatchLocks(func(source.Lock) time.Duration) {}

// Yield returns control to the event loop.
func (*Host) Yield() {}

// Snapshot returns [ErrUnavailable].
func (*Host) Snapshot() (*source.Snapshot, error) { return nil, ErrUnavailable }

// Kill ends all processes as SIGKILL does.
func (*Host) Kill() {}

// Close powers the host off.
func (*Host) Close() error { return nil }

// Process is a program started by [Host.Start].
type Process struct{}

// WriteStdin queues bytes on standard input.
func (*Process) WriteStdin([]byte) {}

// CloseStdin ends standard input.
func (*Process) CloseStdin() {}

// Signal sends a signal to the process.
func (*Process) Signal(int) {}

// KillSession ends the process and its descendants.
func (*Process) KillSession() {}

// Conn is a non-blocking TCP connection for Go code.
type Conn struct{}

// Connected reports whether the handshake has ever completed.
func (*Conn) Connected() bool { return false }

// Receive returns the bytes that have arrived since the last call.
func (*Conn) Receive() ([]byte, error) { return nil, ErrUnavailable }

// Send queues bytes for transmission.
func (*Conn) Send([]byte) {}

// Close closes the connection.
func (*Conn) Close() {}
