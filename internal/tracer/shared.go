//go:build linux && amd64

package tracer

import (
	"debug/elf"
	"encoding/binary"
	"errors"
	"os"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Layout of the region that every process maps. It lies below the usual load addresses, within reach of a 32-bit
// call from a Go program's code.
const (
	pageSize      = 4096
	regionAddress = 0x100000
	regionSize    = (sharedOffset + int64(unsafe.Sizeof(Shared{})) + pageSize) &^ (pageSize - 1)

	// The first page is read-only code. It starts with the vDSO's headers.
	clockOffset    = 512
	injectOffset   = 768
	thunkOffset    = 800
	fastCallOffset = 1024
	filterOffset   = 2048

	scratchOffset = pageSize // arguments of injected calls
	sharedOffset  = scratchOffset + 128
	sharedAddress = regionAddress + sharedOffset
)

// Virtual time that calls take, whether the tracer's caller or the in-process code answers them.
const (
	// ClockCost is the duration of a clock read.
	ClockCost = 50 * time.Nanosecond
	// CallCost is the duration of a system call.
	CallCost = time.Microsecond
	// TimerSlack is added to every timeout. It is Linux's default.
	TimerSlack = 50 * time.Microsecond
)

const maxWakes, inputSize, outputSize = 8, 2048, 8192

// Shared lets a thread read the clock, and a Go program make its most frequent system calls, without stopping. The
// caller fills it before [Thread.Run] and reads it afterwards.
type Shared struct {
	// Now is the virtual time. The thread advances it.
	Now time.Duration
	// Budget is the number of calls left that may be answered without a stop.
	Budget int64
	// Offsets are added to Now, by clock ID.
	Offsets [8]time.Duration
	// Horizon is the time before which nothing else happens. A sleep that ends earlier only advances Now.
	Horizon time.Duration
	// IdleEpoll is an epoll descriptor without events, or -1.
	IdleEpoll int64
	// These have one bit per descriptor. Reading a Readable one returns its input and makes it Drained; reading a
	// Drained one fails with EAGAIN; writing to a Writable one appends to output.
	Readable, Drained, Writable uint64
	// Wakes holds the addresses of WakeCount private futexes. The caller must wake one waiter of each.
	Wakes     [maxWakes]uint64
	WakeCount uint64

	seekable   uint64
	positions  [FastDescriptors]int64
	outputUsed uint64
	output     [outputSize]byte // per write: descriptor (2 bytes), length (2), data
	inputSizes [FastDescriptors]uint16
	inputs     [FastDescriptors][inputSize]byte
}

// FastDescriptors is the number of descriptors, from 0, that [Shared.Offer] accepts.
const FastDescriptors = 64

// Reset withdraws all offers and discards the recorded calls.
func (s *Shared) Reset(now time.Duration, budget int64) {
	s.Now, s.Budget, s.Horizon, s.IdleEpoll = now, budget, 0, -1
	s.Readable, s.Drained, s.Writable, s.seekable = 0, 0, 0, 0
	s.WakeCount, s.outputUsed = 0, 0
}

// Offer describes a non-blocking stream by all its unread bytes and its free space for writes.
func (s *Shared) Offer(fd int, unread []byte, space int) {
	if len(unread) == 0 {
		s.Drained |= 1 << fd
	} else if len(unread) <= inputSize {
		s.Readable |= 1 << fd
		s.inputSizes[fd] = uint16(copy(s.inputs[fd][:], unread))
	}
	if space >= outputSize {
		s.Writable |= 1 << fd
	}
}

// OfferPosition sets the result of lseek(fd, 0, SEEK_CUR).
func (s *Shared) OfferPosition(fd int, position int64) {
	s.seekable |= 1 << fd
	s.positions[fd] = position
}

// Writes iterates over the recorded writes, which the caller must apply in order.
func (s *Shared) Writes(yield func(fd int, data []byte) bool) {
	for rest := s.output[:min(s.outputUsed, outputSize)]; len(rest) >= 4; {
		end := min(4+int(binary.LittleEndian.Uint16(rest[2:])), len(rest))
		if !yield(int(binary.LittleEndian.Uint16(rest)), rest[4:end]) {
			return
		}
		rest = rest[end:]
	}
}

// guestCode returns the position-independent routines of guest_amd64.s.
func guestCode() (clock *[injectOffset - clockOffset]byte, fastCall *[filterOffset - fastCallOffset]byte)

// injectCode makes the call in rax, and stops with its result in rdi.
var injectCode = []byte{
	0x0f, 0x05, // syscall, which the filter allows at this address
	0x48, 0x89, 0xc7, // mov rdi, rax
	0xb8, unix.SYS_GETPID, 0, 0, 0, 0x0f, 0x05, // a call that the filter stops
	0xcc, // int3, reached only before the filter is installed
}

func (tr *Tracer) mapRegion() error {
	fd, err := unix.MemfdCreate("raftsim", unix.MFD_CLOEXEC)
	if err != nil {
		return err
	}
	tr.file = os.NewFile(uintptr(fd), "shared memory")
	if err = tr.file.Truncate(regionSize); err == nil {
		tr.region, err = unix.Mmap(fd, 0, int(regionSize), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	}
	if err != nil {
		return errors.Join(err, tr.file.Close())
	}
	clock, fastCall := guestCode()
	filter := seccompFilter(tr.addressCap != "")
	writeVDSO(tr.region)
	writeThunks(tr.region)
	copy(tr.region[clockOffset:], clock[:])
	copy(tr.region[injectOffset:], injectCode)
	copy(tr.region[fastCallOffset:], fastCall[:])
	copy(tr.region[filterOffset:], Bytes(&[2]uint64{uint64(len(filter) / 8), regionAddress + filterOffset + 16}))
	copy(tr.region[filterOffset+16:], filter)
	tr.Shared = (*Shared)(unsafe.Pointer(&tr.region[sharedOffset]))
	return nil
}

// scratch places an argument of an injected call in guest memory and returns its address.
func (tr *Tracer) scratch(b []byte) uint64 {
	copy(tr.region[scratchOffset:sharedOffset], b)
	return regionAddress + scratchOffset
}

// writeVDSO writes the smallest ELF image that Go, glibc and musl accept as a vDSO.
func writeVDSO(image []byte) {
	const headers, dynamic, symbols, table, names, versions = 64, 192, 320, 384, 416, 448
	const name = "\x00__vdso_clock_gettime\x00"
	copy(image, Bytes(&elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1},
		Type:  uint16(elf.ET_DYN), Machine: uint16(elf.EM_X86_64), Version: 1,
		Phoff: headers, Ehsize: 64, Phentsize: 56, Phnum: 2,
	}))
	copy(image[headers:], Bytes(&[2]elf.Prog64{
		{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Filesz: pageSize, Memsz: pageSize, Align: pageSize},
		{Type: uint32(elf.PT_DYNAMIC), Flags: uint32(elf.PF_R), Off: dynamic, Vaddr: dynamic, Filesz: 112, Memsz: 112},
	}))
	copy(image[dynamic:], Bytes(&[...]elf.Dyn64{
		{Tag: int64(elf.DT_HASH), Val: table},
		{Tag: int64(elf.DT_SYMTAB), Val: symbols},
		{Tag: int64(elf.DT_VERDEF), Val: versions},
		{Tag: int64(elf.DT_STRTAB), Val: names},
		{Tag: int64(elf.DT_STRSZ), Val: uint64(len(name))},
		{Tag: int64(elf.DT_SYMENT), Val: elf.Sym64Size},
	}))
	copy(image[symbols+elf.Sym64Size:], Bytes(&elf.Sym64{
		Name: 1, Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1, Value: clockOffset,
	}))
	copy(image[table:], Bytes(&[5]uint32{1, 2, 1})) // one bucket, two symbols; the bucket holds symbol 1
	copy(image[names:], name)
	copy(image[versions:], Bytes(&[8]uint16{1, 1, 0, 1, 6: 20})) // Go needs a base version; glibc ignores index 0
}
