package main

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync/atomic"
)

// disk saves to two files in turn, so a power failure can tear only the newer copy. A copy has a checksum of the rest,
// its version and the lengths of the state and the snapshot, as 32-bit words, and then these two.
type disk struct {
	files   [2]*os.File
	sizes   [2]int
	version uint32
	saving  atomic.Bool
	// shrinks counts the saves that have made the state smaller.
	shrinks atomic.Int64
	// hasSnapshot and stateSize describe the newest copy.
	hasSnapshot bool
	stateSize   int
	// forbidsSnapshots is set if the service has a maxraftstate of -1.
	forbidsSnapshots bool
}

const headerSize = 16

// open returns the newest intact copy.
func (d *disk) open(path, name string) (state, snapshot []byte) {
	for i := range d.files {
		d.files[i] = must(os.OpenFile(fmt.Sprint(path, "/", name, ".", i), os.O_RDWR|os.O_CREATE|os.O_SYNC, 0o644))
		data := must(io.ReadAll(d.files[i]))
		d.sizes[i] = len(data)
		if len(data) < headerSize {
			continue
		}
		word := func(n int) uint32 { return binary.BigEndian.Uint32(data[4*n:]) }
		middle := headerSize + int(word(2))
		end := middle + int(word(3))
		if end <= len(data) && word(0) == crc32.ChecksumIEEE(data[4:end]) && word(1) > d.version {
			d.version = word(1)
			state, snapshot = append([]byte(nil), data[headerSize:middle]...), append([]byte(nil), data[middle:end]...)
		}
	}
	// A process that was killed during a save leaves a copy that is visible but not yet durable.
	check(d.files[d.version%2].Sync())
	if d.version == 0 {
		dir := must(os.Open(path))
		check(dir.Sync())
		check(dir.Close())
	}
	d.hasSnapshot, d.stateSize = len(snapshot) > 0, len(state)
	return state, snapshot
}

// save is called with the persister's lock held.
func (d *disk) save(state, snapshot []byte) {
	d.saving.Store(true)
	defer d.saving.Store(false)
	if d.hasSnapshot && len(snapshot) == 0 {
		report("erasing the saved snapshot")
	}
	if d.forbidsSnapshots && len(snapshot) > 0 {
		reportGoroutines(goroutineID())
		report("unwanted snapshot of %d bytes", len(snapshot))
	}
	if len(state) < d.stateSize {
		d.shrinks.Add(1)
	}
	d.hasSnapshot, d.stateSize = len(snapshot) > 0, len(state)
	d.version++
	data := make([]byte, 4, headerSize+len(state)+len(snapshot))
	for _, word := range []uint32{d.version, uint32(len(state)), uint32(len(snapshot))} {
		data = binary.BigEndian.AppendUint32(data, word)
	}
	data = append(append(data, state...), snapshot...)
	binary.BigEndian.PutUint32(data, crc32.ChecksumIEEE(data[4:]))
	older := d.version % 2
	if len(data) < d.sizes[older] { // a file that shrinks shows raftsim that the log was compacted
		check(d.files[older].Truncate(int64(len(data))))
	}
	d.sizes[older] = len(data)
	must(d.files[older].WriteAt(data, 0))
}
