//go:build linux && (amd64 || arm64)

package tracer

import (
	"maps"
	"math"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

// A system call instruction at which a process stops repeatedly is redirected to package inproc, through a thunk.

const (
	// redirectAfter is the number of stops at one instruction after which it is redirected. If that fails, it is reported
	// after reportAfter stops.
	redirectAfter, reportAfter = 3, 2000
)

// thunkArea is the free part of a mapping for thunks.
type thunkArea struct{ next, end uint64 }

// codeMapping is a private mapping of a file's code. It may have been unmapped since.
type codeMapping struct {
	address, offset, size uint64
	sites                 *fileSites
}

// redirects is the state of an address space's redirections.
type redirects struct {
	// areas lie near the program and among its libraries, since a jump has a limited reach.
	areas    []thunkArea
	mappings []codeMapping
	// stops counts the stops at each address.
	stops map[uint64]int
}

func (r *redirects) clone() *redirects {
	return &redirects{slices.Clone(r.areas), slices.Clone(r.mappings), maps.Clone(r.stops)}
}

// noteCode records a mapping, in place of those that it overlaps.
func (r *redirects) noteCode(m codeMapping) {
	r.mappings = slices.DeleteFunc(r.mappings, func(old codeMapping) bool {
		return old.address < m.address+m.size && m.address < old.address+old.size
	})
	r.mappings = append(r.mappings, m)
}

// mappingAt returns nil for code that is not from a file.
func (r *redirects) mappingAt(address uint64) *codeMapping {
	for i := range r.mappings {
		if m := &r.mappings[i]; address-m.address < m.size {
			return m
		}
	}
	return nil
}

// countStop redirects the instruction at which the thread has stopped, once that has happened often enough.
func (t *Thread) countStop() {
	r, address, call := t.redirects, t.saved.IP-inproc.CallSize, t.saved.Call
	if call >= inproc.Calls || direct[call] || t.tracer.NoRedirects {
		return
	}
	r.stops[address]++
	stops := r.stops[address]
	if stops != redirectAfter && (stops < reportAfter || t.unrecognized == nil || !usuallyAnswered(call)) {
		return
	}
	switch m := r.mappingAt(address); {
	case m == nil:
	case stops != redirectAfter:
		t.warn("the system calls in " + m.sites.name + " are not recognized for patching, so each stops the process; " +
			"results are valid, but runs can take twice as long")
	case t.redirect(m, address):
		r.stops[address] = math.MinInt
	}
}

// usuallyAnswered reports whether redirecting a call would save most of its stops.
func usuallyAnswered(call uint64) bool {
	switch call {
	case unix.SYS_FUTEX, unix.SYS_NANOSLEEP, unix.SYS_CLOCK_NANOSLEEP, unix.SYS_EPOLL_PWAIT, abi.SysEpollWait,
		unix.SYS_READ, unix.SYS_WRITE, unix.SYS_RECVFROM, unix.SYS_SENDTO:
		return true
	}
	return false
}

// mapThunks adds an area. A failure only costs speed.
func (t *Thread) mapThunks(address, placement uint64) {
	const protection, flags = unix.PROT_READ | unix.PROT_EXEC, unix.MAP_PRIVATE | unix.MAP_ANONYMOUS
	if start := t.Inject(unix.SYS_MMAP, address, thunkAreaSize, protection, flags|placement); start > 0 {
		t.redirects.areas = append(t.redirects.areas, thunkArea{uint64(start), uint64(start) + thunkAreaSize})
	}
}
