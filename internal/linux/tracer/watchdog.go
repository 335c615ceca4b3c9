//go:build linux && (amd64 || arm64)

package tracer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// tickInterval is the CPU time between two checks of a process's limits.
const tickInterval = 20 * time.Millisecond

// ErrSpinLimit is wrapped by the error of a thread that has exceeded [Limits.Spin].
var ErrSpinLimit = errors.New("CPU time without a system call")

// startWatchdog arms a CPU-time timer that stops the process periodically. The process never sees the signal, so real
// time can end a run but cannot change it. The ticks also prompt the search for spin loops.
func (t *Thread) startWatchdog() {
	event := struct {
		_      uint64
		signal int32
		_      [13]int32
	}{signal: int32(stopTick)}
	addr := t.tracer.scratch(Bytes(&event))
	t.require("timer_create", t.Inject(unix.SYS_TIMER_CREATE, unix.CLOCK_PROCESS_CPUTIME_ID, addr, addr))
	id := binary.LittleEndian.Uint32(t.tracer.region[scratchOffset:])
	period := unix.NsecToTimespec(int64(tickInterval))
	addr = t.tracer.scratch(Bytes(&unix.ItimerSpec{Interval: period, Value: period}))
	t.require("timer_settime", t.Inject(unix.SYS_TIMER_SETTIME, uint64(id), 0, addr))
}

// TakeBusy returns the approximate CPU time that threads have run for since the previous call.
func (tr *Tracer) TakeBusy() time.Duration {
	busy := tr.busy
	tr.busy = 0
	return busy
}

func (t *Thread) checkLimits(busy time.Duration) {
	limits := t.tracer.limits
	if busy > limits.Spin {
		t.fail(fmt.Errorf("a thread used %v of %w, %s", limits.Spin, ErrSpinLimit, t.traceSpin()))
	}
	var size, resident int64
	statm, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", t.pid))
	if err == nil {
		_, err = fmt.Sscan(string(statm), &size, &resident)
	}
	t.check("reading memory use", err)
	if resident*int64(pageSize) > limits.Memory {
		t.fail(fmt.Errorf("the process exceeded the memory limit of %d MiB", limits.Memory>>20))
	}
}
