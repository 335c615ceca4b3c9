package etcd

import (
	"context"
	"crypto/rand"
	"io"
	"runtime"
	"runtime/pprof"
	"sync"
	"unsafe"
	"weak"

	"raftsim/scenarios/subject"
)

// The library draws its election timeouts from crypto/rand.Reader, and accepts no other source. This file replaces that
// reader, so that the library's own draw is tested and still depends only on the seed.
//
// Simulations run in parallel, so the reader has to know which node is calling. Go's only goroutine-local value is the
// profiler's label set, whose accessors the runtime keeps for such uses (go.dev/issue/67401). Outside a call into the
// library, the reader returns real random bytes.

//go:linkname currentLabels runtime/pprof.runtime_getProfLabel
func currentLabels() unsafe.Pointer

//go:linkname setLabels runtime/pprof.runtime_setProfLabel
func setLabels(unsafe.Pointer)

// sources maps a label set to its source. The pointers are weak, because a core is not told when its run ends.
var sources sync.Map

func init() { rand.Reader = seededReader{system: rand.Reader} }

// source is the randomness of one node.
type source struct {
	host   *subject.Host
	labels unsafe.Pointer
}

func newSource(host *subject.Host) *source {
	defer setLabels(currentLabels())
	pprof.SetGoroutineLabels(pprof.WithLabels(context.Background(), pprof.Labels("library", "etcd")))
	s := &source{host: host, labels: currentLabels()}
	sources.Store(s.labels, weak.Make(s))
	runtime.AddCleanup(s, func(labels unsafe.Pointer) { sources.Delete(labels) }, s.labels)
	return s
}

// enter makes this goroutine draw from the source, until it passes the result to [source.leave].
func (s *source) enter() (previous unsafe.Pointer) {
	previous = currentLabels()
	setLabels(s.labels)
	return previous
}

func (s *source) leave(previous unsafe.Pointer) {
	setLabels(previous)
	runtime.KeepAlive(s)
}

type seededReader struct{ system io.Reader }

func (r seededReader) Read(p []byte) (int, error) {
	found, ok := sources.Load(currentLabels())
	if !ok {
		return r.system.Read(p)
	}
	host := found.(weak.Pointer[source]).Value().host
	for i := range p {
		p[i] = byte(host.Draw("crypto/rand", 1<<8))
	}
	return len(p), nil
}

// Tick implements [subject.Core]. Like every call that can change the node's role, it may draw a timeout.
func (c *core) Tick() {
	defer c.random.leave(c.random.enter())
	c.RawNode.Tick()
}

// Campaign implements [subject.Core].
func (c *core) Campaign() error {
	defer c.random.leave(c.random.enter())
	return c.RawNode.Campaign()
}

// TransferLeader implements [subject.Transferer].
func (c *core) TransferLeader(to uint64) {
	defer c.random.leave(c.random.enter())
	c.RawNode.TransferLeader(to)
}
