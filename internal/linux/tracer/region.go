//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"errors"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

// Layout of the region that every process maps. Package inproc defines all but its first 4 KiB.
const (
	regionAddress = inproc.RegionAddress
	regionSize    = (sharedOffset + int64(unsafe.Sizeof(inproc.Shared{})) + maxPageSize) &^ (maxPageSize - 1)
	// regionEnd includes the thunk area that follows the region on amd64.
	regionEnd = regionAddress + uint64(regionSize) + thunkAreaSize

	// The region starts with the vDSO's headers. Everything before scratchOffset is read-only code.
	injectOffset   = 768
	restorerOffset = 1024
	filterOffset   = 2048

	scratchOffset = inproc.DataAddress - regionAddress // arguments of injected calls
	sharedOffset  = inproc.SharedAddress - regionAddress
)

var pageSize = uint64(os.Getpagesize())

// injectRoutine makes a system call, which the filter allows at its address. With the result as the second argument, it
// then makes a call that the filter stops. It ends with a breakpoint, which stops a process that has no filter yet.
var (
	injectRoutine abi.Routine
	injectCode    = injectRoutine.Code()
)

func (tr *Tracer) mapRegion() error {
	fd, err := unix.MemfdCreate("raftsim", unix.MFD_CLOEXEC)
	if err != nil {
		return err
	}
	tr.file = os.NewFile(uintptr(fd), "shared memory")
	if err = tr.file.Truncate(regionSize + contextsSize); err == nil {
		tr.region, err = unix.Mmap(fd, 0, int(regionSize+contextsSize), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
	}
	if err != nil {
		return errors.Join(err, tr.file.Close())
	}
	filter := seccompFilter(tr.addressCap != "")
	writeVDSO(tr.region)
	inproc.Install(tr.region)
	copy(tr.region[injectOffset:], injectCode)
	copy(tr.region[restorerOffset:], restorerCode())
	copy(tr.region[filterOffset:], Bytes(&[2]uint64{uint64(len(filter) / 8), regionAddress + filterOffset + 16}))
	copy(tr.region[filterOffset+16:], filter)
	tr.Shared = (*inproc.Shared)(unsafe.Pointer(&tr.region[sharedOffset]))
	tr.Shared.Direct = direct
	describeCPU(&tr.Shared.CPU)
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
	const size = scratchOffset
	const name = "\x00" + vdsoClock + "\x00"
	copy(image, Bytes(&elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1},
		Type:  uint16(elf.ET_DYN), Machine: uint16(abi.Native().ELF), Version: 1,
		Phoff: headers, Ehsize: 64, Phentsize: 56, Phnum: 2,
	}))
	copy(image[headers:], Bytes(&[2]elf.Prog64{
		{Type: uint32(elf.PT_LOAD), Flags: uint32(elf.PF_R | elf.PF_X), Filesz: size, Memsz: size, Align: pageSize},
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
		Name: 1, Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1, Value: inproc.ClockAddress - regionAddress,
	}))
	copy(image[table:], Bytes(&[5]uint32{1, 2, 1})) // one bucket, two symbols; the bucket holds symbol 1
	copy(image[names:], name)
	copy(image[versions:], Bytes(&[8]uint16{1, 1, 0, 1, 6: 20})) // Go needs a base version; glibc ignores index 0
}
