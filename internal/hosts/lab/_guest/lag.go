package main

import (
	"math/rand"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"
)

// maxSenderDelay bounds the wait before a send, during which the sender may hold a lock.
const maxSenderDelay = 300 * time.Millisecond

// lag slows the apply channel down when raftsim asks for that. The lab allows a service to take any time over a
// message, and Go may deschedule any goroutine before its send.
type lag struct {
	// file has a number that changes with the pace, and is 0 at full speed, and the latest delay in nanoseconds.
	file *os.File
	// latest is the reader's latest delay.
	latest atomic.Int64
	// waiting counts the goroutines that are being delayed.
	waiting atomic.Int32
}

func (l *lag) read() (pace string, delay time.Duration) {
	var text [applyPaceSize]byte
	must(l.file.ReadAt(text[:], 0))
	fields := strings.Fields(string(text[:]))
	return fields[0], time.Duration(must(strconv.ParseInt(fields[1], 10, 64)))
}

// delayReader runs between the receipt of a message and its effect, so calls such as Snapshot are late too. A change
// of the pace ends the wait.
func (l *lag) delayReader() {
	const poll = 50 * time.Millisecond
	if pace, _ := l.read(); pace == "0" {
		l.latest.Store(0)
		return
	}
	must(reports.WriteString("\n" + applyPaceRequest + "\n"))
	pace, left := l.read()
	l.latest.Store(int64(left))
	for now := pace; now == pace && left > 0; left -= poll {
		l.sleep(min(left, poll))
		now, _ = l.read()
	}
}

// delaySender runs before each send on the apply channel, so that one sender can overtake another.
func (l *lag) delaySender() {
	if latest := l.latest.Load(); latest > 0 && rand.Intn(2) == 0 {
		l.sleep(time.Duration(rand.Int63n(min(latest, int64(maxSenderDelay)))))
	}
}

func (l *lag) sleep(d time.Duration) {
	l.waiting.Add(1)
	defer l.waiting.Add(-1)
	time.Sleep(d)
}
