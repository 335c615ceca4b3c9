package wasinode

import (
	"fmt"
	"iter"
	"strings"
	"time"

	protocol "raftsim/internal/hosts/maelstrom"
	"raftsim/internal/hosts/wasi"
	"raftsim/internal/util/accident"
	"raftsim/raft/nodeenv"
	"raftsim/raft/wal"
)

// Timer 0 is the election timer, which scenarios can force, so a program does not use it.
const (
	timerWake nodeenv.TimerID = 1 + iota // ends a sleep
	timerHeld                            // ends a stall
)

const (
	// patience is the number of loop iterations allowed between two host calls: about a second of work.
	patience = 1 << 30
	// room is the capacity of a node's disk in bytes.
	room = 1 << 30
	// aByte is the time it takes to write a byte to stdout or stderr.
	aByte = 10 * time.Nanosecond
)

// doing is the reason why a program is suspended.
type doing uint8

const (
	waiting doing = iota // for input or a deadline
	syncing              // for the disk
	held                 // for virtual time to catch up, or in an injected stall
	ended
)

// node runs a program as a coroutine, which yields to the simulation whenever it has to wait.
type node struct {
	*protocol.Node
	env nodeenv.Env

	next  func() (doing, bool)
	stop  func()
	yield func(doing) bool
	now   doing
	exit  wasi.Exit
	// failed is the protocol violation that ended the program.
	failed error

	clock clock

	// reading is set while the program waits for input, and woken when its deadline has ended the wait.
	reading, woken bool

	// calls counts host calls since the program last waited.
	calls time.Duration
	// ticket identifies the latest sync, and synced holds the results that the program has not collected.
	ticket wal.SyncTicket
	synced map[wal.SyncTicket]error
	// mustYield lets the events that are due precede the next call.
	mustYield bool
}

var _ wasi.World = (*node)(nil)

// process is the simulator's side of a node.
type process struct{ *node }

// boot starts a program and runs it until it first waits.
func boot(program *wasi.Program, args []string, c protocol.Config) (protocol.Process, error) {
	n := &node{env: c.Env, synced: map[wal.SyncTicket]error{}}
	n.clock = clock{env: c.Env, since: c.Env.Now(), back: max(-c.Env.Now(), 0)}
	n.clock.skew = time.Duration(c.Env.Draw("wall clock skew", uint64(time.Millisecond)))
	files, err := n.loadFiles()
	if err != nil {
		return nil, err
	}
	c.Wake, c.BeforeSend = n.inputArrived, n.heldUp
	n.Node = protocol.NewNode(c)
	start := wasi.Start{Args: append([]string{c.ID.String()}, args...), Files: files, Stream: true, Patience: patience}
	n.next, n.stop = iter.Pull(func(yield func(doing) bool) {
		n.yield = yield
		n.exit = program.Run(n, start)
	})
	n.run()
	return &process{n}, nil
}

// Close ends the program and releases its memory.
func (p *process) Close() error {
	p.stop()
	p.now = ended
	return nil
}

// run resumes the program until it waits again.
func (n *node) run() {
	now, running := n.next()
	n.now = now
	if !running {
		err := n.exitError()
		// Rust and C also trap to abort on purpose, but log the reason first.
		if reason := n.ExitReason(); accident.InMessage(reason) || n.exit.Trap != "" && reason == "" {
			err = accident.Mark(err)
		}
		n.halt(err)
	}
}

func (n *node) halt(err error) {
	n.stop()
	n.now = ended
	n.env.Halt(err)
}

func (n *node) exitError() error {
	switch e := &n.exit; {
	case n.failed != nil:
		return n.failed
	case len(e.Spinning) > 0:
		stack := strings.Join(e.Spinning[:min(3, len(e.Spinning))], ", called by ")
		return fmt.Errorf("the program is spinning without waiting, sleeping or reading the clock: in %s", stack)
	case wasi.ThreadsHint(n.ExitReason()) != "":
		return fmt.Errorf("%s (%s)", wasi.ThreadsHint(n.ExitReason()), n.ExitReason())
	case e.Trap != "":
		return n.WithInitAdvice(trapError(e.Trap, n.ExitReason()))
	}
	return n.WithInitAdvice(n.ExitError(int(n.exit.Code)))
}

// trapError describes a trap. Rust and C abort by trapping, after they have logged the reason.
func trapError(trap, logged string) error {
	if strings.HasPrefix(logged, "panic: ") {
		return fmt.Errorf("the program aborted: %s", logged)
	}
	frames := strings.Split(strings.TrimSpace(trap), "\n\t")
	err := fmt.Errorf("the program trapped: %s", strings.Join(frames[:min(6, len(frames))], ", in "))
	if logged != "" {
		return fmt.Errorf("%w; its last log line: %s", err, logged)
	}
	return err
}

func (n *node) inputArrived() {
	if n.now == waiting && n.reading {
		n.run()
	}
}

// Timer implements [nodeenv.Process].
func (p *process) Timer(t nodeenv.TimerID) {
	switch {
	case t == timerWake && p.now == waiting:
		p.woken = true
		p.run()
	case t == timerHeld && p.now == held:
		p.run()
	case t == protocol.TimerInit && p.now != ended:
		if err := p.InitTimer(); err != nil {
			p.halt(err)
		}
	}
}

// Synced implements [nodeenv.Process].
func (p *process) Synced(t wal.SyncTicket, err error) {
	p.synced[t] = err
	if p.now == syncing && t == p.ticket {
		p.run()
	}
}

// ---- the program's world ----

// pause has the program do something else than run, until the node sees to it that it goes on.
func (n *node) pause(how doing) {
	if !n.yield(how) {
		wasi.End()
	}
}

// Worked implements [wasi.World]: work takes time, and the world goes on meanwhile. A program that has been busy for long comes to do less and less, so
// that one without end has it soon.
func (n *node) Worked(loops int64) {
	if n.mustYield {
		n.mustYield = false
		n.hold(time.Microsecond)
	}
	n.calls++
	n.clock.spend(2*time.Duration(loops) + n.calls/5)
	if ahead := n.clock.ahead(); ahead > mostAhead {
		n.hold(ahead)
	}
}

// Clock implements [wasi.World].
func (n *node) Clock(wall bool) time.Duration {
	return n.clock.read(wall)
}

// hold has the program go on a time later.
func (n *node) hold(d time.Duration) {
	n.env.SetTimer(timerHeld, n.env.Now()+d)
	n.pause(held)
}

// heldUp holds the program up now and then, so that a crash can come between any two things it does.
func (n *node) heldUp() {
	if n.env.Draw("held up", 256) >= 255 {
		n.hold(time.Duration(n.env.Draw("held up for", uint64(time.Millisecond))))
	}
}

// takes has the program do something that takes so long, or longer.
func (n *node) takes(d time.Duration) {
	n.clock.spend(d)
	n.heldUp()
}

// Wait implements [wasi.World].
func (n *node) Wait(until time.Duration, reading bool) bool {
	if reading && n.Unread() > 0 {
		n.calls = 0
		return true
	}
	if until <= n.clock.read(false) {
		return false
	}
	n.woken, n.reading, n.calls = false, reading, 0
	if until == wasi.Forever {
		n.env.StopTimer(timerWake)
	} else {
		n.env.SetTimer(timerWake, n.clock.at(until))
	}
	n.pause(waiting)
	n.reading = false
	return reading && !n.woken
}

// Random implements [wasi.World].
func (n *node) Random(p []byte) {
	for len(p) > 0 {
		x := n.env.Draw("program", 1<<32)
		for range min(len(p), 4) {
			p[0], p = byte(x), p[1:]
			x >>= 8
		}
	}
}

// Read implements [wasi.World].
func (n *node) Read(p []byte) (int, wasi.Errno) {
	if n.Unread() == 0 {
		return 0, wasi.Again
	}
	return n.ReadStdin(p), wasi.Success
}

// Write implements [wasi.World].
func (n *node) Write(toError bool, p []byte) wasi.Errno {
	n.clock.spend(time.Duration(len(p)) * aByte)
	if toError {
		n.Stderr(p)
	} else if err := n.Stdout(p); err != nil {
		n.failed = err
		wasi.End()
	}
	return wasi.Success
}
