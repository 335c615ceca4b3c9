//go:build linux && (amd64 || arm64)

package inproc

import (
	"time"
	"unsafe"
)

// Entry is the header of a logged call, which the process has acknowledged and the kernel model has yet to execute. The
// call's data follows, padded to 8 bytes.
type Entry struct {
	At time.Duration
	// Argument is the offset of a write or -1, or the level and name of a socket option in its high and low half.
	Argument int64
	// Call is write, setsockopt, shutdown or close.
	Call, FD uint16
	Size     uint32
}

const entryHeader = uint32(unsafe.Sizeof(Entry{}))

// Entries iterates over a log. The guest can overwrite the log, so its lengths are not trusted.
func Entries(log []byte) func(yield func(Entry, []byte) bool) {
	return func(yield func(Entry, []byte) bool) {
		for rest := log; len(rest) >= int(entryHeader); {
			e := *(*Entry)(unsafe.Pointer(&rest[0]))
			rest = rest[entryHeader:]
			size := min(int(e.Size), len(rest))
			if !yield(e, rest[:size]) {
				return
			}
			rest = rest[min((size+7)&^7, len(rest)):]
		}
	}
}

// Filter removes the entries for which keep returns false, in place, and returns the shortened log.
func Filter(log []byte, keep func(Entry, []byte) bool) []byte {
	kept, next := log[:0], 0
	for e, data := range Entries(log) {
		entry := log[next:min(next+int(entryHeader)+(len(data)+7)&^7, len(log))]
		if next += len(entry); keep(e, data) {
			kept = append(kept, entry...)
		}
	}
	return kept
}

// record appends a call to the log, and returns the address of its data, or 0 if it does not fit.
func (s *Shared) record(call uint16, fd uint32, argument int64, data []iovec) uint64 {
	size := sizeOf(data)
	end := uint64(s.LogUsed+entryHeader) + (size+7)&^7
	if end > logSize {
		return 0
	}
	header := addressOf(&s.Log[s.LogUsed])
	next := header + uint64(entryHeader)
	for i := range data {
		move(next, data[i].base, data[i].size)
		next += data[i].size
	}
	e := at[Entry](header)
	e.At, e.Argument, e.Call, e.FD, e.Size = s.Now, argument, call, uint16(fd), uint32(size)
	s.LogUsed = uint32(end)
	return header + uint64(entryHeader)
}
