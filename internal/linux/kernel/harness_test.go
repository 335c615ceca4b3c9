//go:build linux && (amd64 || arm64)

package kernel_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/kernel"
)

// world is a minimal event loop. A packet takes 0.2 to 1 ms and a sync 0.5 to 2 ms.
type world struct {
	testing.TB
	machine *kernel.Machine
	random  *rand.Rand
	now     time.Duration
	events  []*event
	nodes   []*node
}

type event struct {
	at time.Duration
	do func()
}

// node is a host's environment, which outlives its boots.
type node struct {
	*kernel.Host
	drive   *drive.Drive
	world   *world
	config  kernel.Config
	jump    time.Duration
	timer   *event
	arrival time.Duration // of the newest packet, which keeps packets in order
	output  bytes.Buffer
	syncErr error
	// observed is the [kernel.Command.Observed] of all commands.
	observed bool
}

// skipUnavailable skips the test, unless the environment promises that all native tests can run.
func skipUnavailable(tb testing.TB, err error) {
	tb.Helper()
	if err != nil && os.Getenv("RAFTSIM_REQUIRE_NATIVE") == "" {
		tb.Skip(err)
	}
	require.NoError(tb, err)
}

// tool finds a system program. Version managers' wrappers on PATH would not work in a guest's environment.
func tool(tb testing.TB, name string) string {
	tb.Helper()
	found, err := exec.LookPath("/usr/bin/" + name)
	if err != nil {
		found, err = exec.LookPath(name)
	}
	skipUnavailable(tb, err)
	return found
}

func newWorld(tb testing.TB, seed uint64, options kernel.Options) *world {
	m, err := kernel.NewMachine(options)
	skipUnavailable(tb, err)
	tb.Cleanup(func() { assert.NoError(tb, m.Close()) })
	return &world{TB: tb, machine: m, random: rand.New(rand.NewPCG(seed, 1))}
}

func (w *world) at(at time.Duration, do func()) *event {
	e := &event{max(at, w.now), do}
	i, _ := slices.BinarySearchFunc(w.events, e.at+1, func(e *event, at time.Duration) int {
		return cmp.Compare(e.at, at)
	})
	w.events = slices.Insert(w.events, i, e)
	return e
}

func (w *world) between(low, high time.Duration) time.Duration {
	return w.now + low + time.Duration(w.random.Int64N(int64(high-low)))
}

// runUntil reports whether the condition came to hold within d.
func (w *world) runUntil(d time.Duration, done func() bool) bool {
	for end := w.now + d; !done(); {
		if len(w.events) == 0 || w.events[0].at > end {
			w.now = end
			return false
		}
		e := w.events[0]
		w.events, w.now = slices.Delete(w.events, 0, 1), e.at
		e.do()
	}
	return true
}

func (w *world) sleep(d time.Duration) { w.runUntil(d, func() bool { return false }) }

func (w *world) add(config kernel.Config) *node {
	n := &node{world: w, config: config}
	w.nodes = append(w.nodes, n)
	n.drive = drive.New(n)
	n.config.Disk, n.config.Name = n, fmt.Sprint("n", len(w.nodes))
	n.config.Addr = netip.AddrFrom4([4]byte{127, 0, 1, byte(len(w.nodes))})
	n.boot()
	return n
}

func (n *node) boot() {
	var err error
	n.Host, err = n.world.machine.Boot(n, n.config)
	require.NoError(n.world, err)
}

func (n *node) port(p uint16) netip.AddrPort       { return netip.AddrPortFrom(n.config.Addr, p) }
func (n *node) Now() time.Duration                 { return n.world.now + n.jump }
func (n *node) Draw(_ string, bound uint64) uint64 { return n.world.random.Uint64N(bound) }

func (n *node) Drive() *drive.Drive { return n.drive }
func (*node) Refused()              {}

func (n *node) StartSync(ticket uint64, finish func(bool)) {
	host, w := n.Host, n.world
	w.at(w.between(500*time.Microsecond, 2*time.Millisecond), func() {
		if host == n.Host {
			finish(n.syncErr == nil)
		}
		host.Synced(ticket, n.syncErr)
	})
}

func (n *node) SetTimer(at time.Duration) {
	w := n.world
	w.events = slices.DeleteFunc(w.events, func(e *event) bool { return e == n.timer })
	n.timer = w.at(at-n.jump, func() { n.Wake() })
}

func (n *node) Send(p *kernel.Packet) {
	for _, to := range n.world.nodes {
		if to.config.Addr == p.To.Addr() {
			to.arrival = max(to.arrival, n.world.between(200*time.Microsecond, time.Millisecond))
			n.world.at(to.arrival, func() { to.Deliver(p) })
		}
	}
}

func (n *node) start(c kernel.Command) *kernel.Process {
	c.Path, c.Observed = c.Args[0], n.observed
	c.Stdout = func(p []byte) { n.output.Write(p) }
	c.Stderr = c.Stdout
	p, err := n.Start(c)
	if errors.Is(err, kernel.ErrUnavailable) {
		skipUnavailable(n.world, err)
	}
	require.NoError(n.world, err)
	return p
}

// run returns the output of a program that must succeed.
func (n *node) run(args ...string) string {
	n.world.Helper()
	var exit *kernel.Exit
	n.output.Reset()
	n.start(kernel.Command{Args: args, Exited: func(e kernel.Exit) { exit = &e }})
	n.world.runUntil(10*time.Minute, func() bool { return exit != nil || n.Err() != nil })
	require.NoError(n.world, n.Err(), n.output.String())
	require.Equal(n.world, &kernel.Exit{}, exit, "%s\nunsupported: %v", &n.output, n.Unsupported())
	return n.output.String()
}

func (n *node) awaitOutput(text string) {
	n.world.Helper()
	found := n.world.runUntil(time.Minute, func() bool { return bytes.Contains(n.output.Bytes(), []byte(text)) })
	require.True(n.world, found, "no %q in:\n%s\nerror: %v", text, &n.output, n.Err())
}
