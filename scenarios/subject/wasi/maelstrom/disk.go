package maelstrom

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io/fs"
	"net/url"
	"strconv"
	"strings"
	"time"

	"raftsim/raft/wal"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subject/wasi"
	"raftsim/sim"
)

// How long a good solid-state drive takes for a change of a name, and for a write that is not synced.
const (
	nameTime  = 100 * time.Microsecond
	writeTime = 10 * time.Microsecond
)

// disk keeps a program's files on the node's disk, which has one folder, of files that are only appended to.
//
// Folders are numbered, the root is 0. A file is called by the number of the folder it is in and its name, "0:log"; a folder has its own
// number behind that, "0:snapshots:1", so that whatever is in it moves along when it is renamed. The name changes on the disk in one step,
// and in the order in which the program had them change, as a file system with a journal does it.
//
// The bytes of a file on the disk are the writes to it, one after the other: see appendWrite. So what a crash tears is the latest writes and
// nothing that was synced, wherever in the file they went.
type disk struct {
	node *node
	fs   wal.FS
	last uint64
}

var _ wasi.Store = (*disk)(nil)

// kept is where a file is on the disk.
type kept struct {
	name string
	// folder is the number of a folder, as text.
	folder string
	file   wal.File
	size   int64
}

func keptOf(f *wasi.File) *kept { return f.Tag.(*kept) }

// load reads what the disk holds. It is for booting only.
func (d *disk) load(from wal.FS) (*wasi.Tree, error) {
	d.fs = from
	t := wasi.NewTree(room)
	t.TempDir = "tmp"
	t.Root.Tag = &kept{folder: "0"}
	names, err := from.List()
	if err != nil {
		return nil, err
	}
	folders := map[string]*wasi.File{"0": t.Root}
	for _, name := range names {
		if part := strings.Split(name, ":"); len(part) == 3 {
			f := t.Folder(nil)
			f.Tag = &kept{name: name, folder: part[2]}
			folders[part[2]] = f
			number, _ := strconv.ParseUint(part[2], 10, 64)
			d.last = max(d.last, number)
		}
	}
	for _, name := range names {
		part := strings.Split(name, ":")
		in := folders[part[0]]
		if in == nil || len(part) < 2 {
			continue // a folder was lost in a crash, and all that was in it
		}
		own, err := url.PathUnescape(part[1])
		if err != nil {
			continue
		}
		if len(part) == 3 {
			in.Put(own, folders[part[2]])
			continue
		}
		f := t.Regular(0, nil)
		if err := d.read(f, name); err != nil {
			return nil, err
		}
		in.Put(own, f)
		t.Room -= int64(len(f.Bytes()))
	}
	t.Store = d
	return t, nil
}

// read has a file be as its writes made it. After a crash the last of them may be torn.
func (d *disk) read(f *wasi.File, name string) error {
	// What a program finds when it starts is on the disk, also after a sync that has failed. There is no other way for it to mend its files.
	data, err := subject.ReadDurable(d.fs, name)
	if err != nil {
		return err
	}
	k := &kept{name: name}
	f.Tag = k
	var content []byte
	for rest := data; len(rest) > 0; {
		w, size := readWrite(rest)
		if size == 0 {
			break // the beginning of a write, and not enough to tell of what
		}
		if content = w.apply(content); size > len(rest) {
			// A part of its bytes are there. They count as a write of their own, so that others can follow.
			f.Share(content)
			return d.mend(k, int64(len(data)-len(rest)), w)
		}
		rest = rest[size:]
		k.size = int64(len(data) - len(rest))
	}
	f.Share(content)
	if k.size < int64(len(data)) {
		return d.mend(k, k.size, write{})
	}
	return nil
}

// mend cuts what a crash has torn off a file's writes, and puts one in its place.
func (d *disk) mend(k *kept, size int64, w write) error {
	if err := d.open(k); err != nil {
		return err
	}
	if err := k.file.Truncate(size); err != nil {
		return err
	}
	k.size = size
	if len(w.data) == 0 {
		return nil
	}
	return d.append(k, w)
}

func (d *disk) open(k *kept) (err error) {
	if k.file == nil {
		k.file, err = d.fs.Open(k.name)
	}
	return err
}

// write is one change of a file's bytes.
type write struct {
	// at is where data goes. Without any the file is cut there.
	at   uint64
	data []byte
}

func (w *write) apply(content []byte) []byte {
	end := w.at + uint64(len(w.data))
	if len(w.data) == 0 {
		return content[:min(w.at, uint64(len(content)))]
	}
	if grown := int(end) - len(content); grown > 0 {
		content = append(content, make([]byte, grown)...)
	}
	copy(content[w.at:], w.data)
	return content
}

// appendWrite adds a write as the disk has it: its place, its length, a checksum of both, and its data, which has none, as a disk's sectors
// have none that a program would know of.
func appendWrite(to []byte, w write) []byte {
	head := len(to)
	to = binary.AppendUvarint(to, w.at)
	to = binary.AppendUvarint(to, uint64(len(w.data)))
	to = binary.LittleEndian.AppendUint32(to, crc32.ChecksumIEEE(to[head:]))
	return append(to, w.data...)
}

// readWrite reads a write and returns how many bytes it should have; there may be fewer. 0 is for what is no write.
func readWrite(from []byte) (w write, size int) {
	at, a := binary.Uvarint(from)
	if a <= 0 {
		return w, 0
	}
	n, b := binary.Uvarint(from[a:])
	head := a + b
	if b <= 0 || len(from) < head+4 || binary.LittleEndian.Uint32(from[head:]) != crc32.ChecksumIEEE(from[:head]) || at > room || n > room {
		return w, 0
	}
	size = head + 4 + int(n)
	return write{at, from[head+4 : min(size, len(from))]}, size
}

func (d *disk) append(k *kept, w write) error {
	if err := d.open(k); err != nil {
		return err
	}
	d.node.scratch = appendWrite(d.node.scratch[:0], w)
	if err := k.file.Append(d.node.scratch); err != nil {
		_ = k.file.Truncate(k.size) // a full disk takes a part of it
		return err
	}
	k.size += int64(len(d.node.scratch))
	return nil
}

func (d *disk) name(dir *wasi.File, name, folder string) string {
	whole := keptOf(dir).folder + ":" + strings.ReplaceAll(url.PathEscape(name), ":", "%3A")
	if folder != "" {
		whole += ":" + folder
	}
	return whole
}

// Make implements [wasi.Store].
func (d *disk) Make(dir *wasi.File, name string, f *wasi.File) wasi.Errno {
	if f.IsLink() {
		return wasi.NotSupported
	}
	d.node.takes(nameTime)
	k := &kept{}
	if f.IsDir() {
		d.last++
		k.folder = strconv.FormatUint(d.last, 10)
	}
	k.name = d.name(dir, name, k.folder)
	file, err := d.fs.Create(k.name)
	if err != nil {
		return errnoOf(err)
	}
	k.file = file
	f.Tag = k
	return wasi.Success
}

// Write implements [wasi.Store].
func (d *disk) Write(f *wasi.File, p []byte, at int64) wasi.Errno {
	if len(p) == 0 {
		return wasi.Success
	}
	d.node.takes(writeTime + time.Duration(len(p)))
	return errnoOf(d.append(keptOf(f), write{uint64(at), p}))
}

// Cut implements [wasi.Store].
func (d *disk) Cut(f *wasi.File, size int64) wasi.Errno {
	d.node.takes(writeTime)
	k := keptOf(f)
	if size > 0 {
		return errnoOf(d.append(k, write{at: uint64(size)}))
	}
	if err := d.open(k); err != nil {
		return errnoOf(err)
	}
	k.size = 0
	return errnoOf(k.file.Truncate(0))
}

// Remove implements [wasi.Store].
func (d *disk) Remove(_ *wasi.File, _ string, f *wasi.File) wasi.Errno {
	d.node.takes(nameTime)
	return errnoOf(d.fs.Remove(keptOf(f).name))
}

// Rename implements [wasi.Store].
func (d *disk) Rename(_ *wasi.File, _ string, dir *wasi.File, name string, f, gone *wasi.File) wasi.Errno {
	d.node.takes(nameTime)
	k := keptOf(f)
	to := d.name(dir, name, k.folder)
	if gone != nil && gone.IsDir() {
		if err := d.fs.Remove(keptOf(gone).name); err != nil {
			return errnoOf(err)
		}
	}
	if err := d.fs.Rename(k.name, to); err != nil {
		return errnoOf(err)
	}
	k.name = to
	return wasi.Success
}

// Sync implements [wasi.Store]: the program waits until the disk is done.
func (d *disk) Sync(f *wasi.File) wasi.Errno {
	poll := d.StartSync(f)
	if e := poll(); e != wasi.Again {
		return e
	}
	d.node.pause(syncing)
	return poll()
}

// StartSync starts a sync that does not block the program.
func (d *disk) StartSync(f *wasi.File) (poll func() wasi.Errno) {
	n, k := d.node, keptOf(f)
	n.ticket++
	if f.IsDir() {
		d.fs.SyncDir(n.ticket)
	} else {
		if err := d.open(k); err != nil {
			return func() wasi.Errno { return errnoOf(err) }
		}
		k.file.Sync(n.ticket)
	}
	ticket := n.ticket
	return func() wasi.Errno {
		err, done := n.synced[ticket]
		if !done {
			return wasi.Again
		}
		delete(n.synced, ticket)
		return errnoOf(err)
	}
}

func errnoOf(err error) wasi.Errno {
	switch {
	case err == nil:
		return wasi.Success
	case errors.Is(err, sim.ErrDiskFull):
		return wasi.NoSpace
	case errors.Is(err, fs.ErrNotExist):
		return wasi.NoEntry
	}
	return wasi.IO
}
