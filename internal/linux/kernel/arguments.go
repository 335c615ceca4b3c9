//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer"
)

var le = binary.LittleEndian

// pageSize is that of memory. Files have blocks of blockSize on every machine.
var pageSize = uint64(os.Getpagesize())

const (
	blockSize = 4096
	// maxTransfer bounds one read or write. Linux has a higher bound, and programs handle short transfers.
	maxTransfer = 256 << 20
)

// abort is a panic value that fails the current system call. Nearly every step of a handler can fail on a bad
// pointer, descriptor or path; runCall recovers the panic and returns the error to the guest.
type abort unix.Errno

// ensure aborts the call unless the condition holds.
func ensure(ok bool, otherwise unix.Errno) {
	if !ok {
		panic(abort(otherwise))
	}
}

// check aborts the call if err is not nil.
func check(err error) {
	if err != nil {
		panic(abort(-status(err)))
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

func errno(e unix.Errno) int64 { return -int64(e) }

// status converts an error to a call's result.
func status(err error) int64 {
	if err == nil {
		return 0
	}
	if e, ok := errors.AsType[unix.Errno](err); ok {
		return errno(e)
	}
	return errno(unix.EIO)
}

// unsupported records a gap in the model and returns the given error.
func (t *thread) unsupported(e unix.Errno, format string, args ...any) int64 {
	if name := fmt.Sprintf(format, args...); !slices.Contains(t.host.unsupported, name) {
		t.host.unsupported = append(t.host.unsupported, name)
	}
	return errno(e)
}

// arg returns an argument of C type int.
func (t *thread) arg(i int) int { return int(int32(t.args[i])) }

// offset returns an argument that is a file offset or length.
func (t *thread) offset(i int) int64 {
	ensure(int64(t.args[i]) >= 0, unix.EINVAL)
	return int64(t.args[i])
}

func (t *thread) read(addr uint64, n int) []byte {
	ensure(n >= 0 && n <= maxTransfer, unix.EINVAL)
	b := make([]byte, n)
	ensure(t.tracee.Read(addr, b), unix.EFAULT)
	return b
}

func (t *thread) write(addr uint64, b []byte) { ensure(t.tracee.Write(addr, b), unix.EFAULT) }

func load[T any](t *thread, addr uint64) (v T) {
	ensure(t.tracee.Read(addr, tracer.Bytes(&v)), unix.EFAULT)
	return v
}

// store ignores a null address, with which a caller declines an optional result.
func store[T any](t *thread, addr uint64, v T) {
	if addr != 0 {
		t.write(addr, tracer.Bytes(&v))
	}
}

func loadSlice[T any](t *thread, addr uint64, n int) []T {
	ensure(n >= 0 && n <= maxDescriptors, unix.EINVAL)
	list := make([]T, n)
	ensure(t.tracee.Read(addr, sliceBytes(list)), unix.EFAULT)
	return list
}

func sliceBytes[T any](list []T) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(list))), len(list)*int(unsafe.Sizeof(list[0])))
}

// readPath is readString for a path, which several steps of one call need.
func (t *thread) readPath(addr uint64) string {
	if addr == 0 || addr != t.pathAddress {
		t.path, t.pathAddress = t.readString(addr), addr
	}
	return t.path
}

func (t *thread) readString(addr uint64) string {
	const chunk, limit = 256, 128 << 10
	var text []byte
	for {
		part, _, found := bytes.Cut(t.read(addr, int(min(chunk, pageSize-addr%pageSize))), []byte{0})
		if text = append(text, part...); found {
			return string(text)
		}
		ensure(len(text) < limit, unix.ENAMETOOLONG)
		addr += uint64(len(part))
	}
}

func (t *thread) readStrings(addr uint64) (list []string) {
	for ; addr != 0; addr += 8 {
		pointer := load[uint64](t, addr)
		if pointer == 0 {
			break
		}
		list = append(list, t.readString(pointer))
	}
	return list
}

type iovec struct{ base, size uint64 }

// buffers is a list of ranges in guest memory.
type buffers []iovec

func (v buffers) size() int {
	var n uint64
	for _, part := range v {
		n += min(part.size, maxTransfer)
	}
	return int(min(n, maxTransfer))
}

// transfer applies move to the guest ranges that correspond to b, which starts skip bytes into the buffers. It
// reports whether all of them were accessible.
func (v buffers) transfer(skip int, b []byte, move func(uint64, []byte) bool) bool {
	for _, part := range v {
		skipped := min(uint64(skip), part.size)
		n := min(part.size-skipped, uint64(len(b)))
		if !move(part.base+skipped, b[:n]) {
			return false
		}
		skip, b = skip-int(skipped), b[n:]
	}
	return true
}

func flagIf(on bool, flag uint32) uint32 {
	if on {
		return flag
	}
	return 0
}
