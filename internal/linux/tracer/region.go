//go:build linux && amd64

package tracer

import (
	"debug/elf"
	"errors"
	"os"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// Layout of the region that every process maps. Package inproc defines all but its first page.
const (
	pageSize      = 4096
	regionAddress = inproc.RegionAddress
	regionSize    = (sharedOffset + int64(unsafe.Sizeof(inproc.Shared{})) + pageSize) &^ (pageSize - 1)
	// regionEnd includes the thunk area behind the region.
	regionEnd = regionAddress + uint64(regionSize) + thunkAreaSize

	// The first page starts with the vDSO's headers. Everything before scratchOffset is read-only code.
	injectOffset = 768
	filterOffset = 2048

	scratchOffset = inproc.DataAddress - regionAddress // arguments of injected calls
	sharedOffset  = inproc.SharedAddress - regionAddress
)

// injectCode makes the call in rax, and stops with its result in rdi.
var injectCode = []byte{
	0x0f, 0x05, // syscall, which the filter allows at this address
	0x48, 0x89, 0xc7, // mov rdi, rax
	0xb8, unix.SYS_GETPID, 0, 0, 0, 0x0f, 0x05, // a call that the filter stops
	0xcc, // int3, which stops a process that has no filter yet
}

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
	copy(tr.region[filterOffset:], Bytes(&[2]uint64{uint64(len(filter) / 8), regionAddress + filterOffset + 16}))
	copy(tr.region[filterOffset+16:], filter)
	tr.Shared = (*inproc.Shared)(unsafe.Pointer(&tr.region[sharedOffset]))
	tr.Shared.Direct, tr.Shared.VectorMask, tr.Shared.HasBaseInstructions = direct, vectorMask(), hasBaseInstructions()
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
	const name = "\x00__vdso_clock_gettime\x00"
	copy(image, Bytes(&elf.Header64{
		Ident: [16]byte{0x7f, 'E', 'L', 'F', 2, 1, 1},
		Type:  uint16(elf.ET_DYN), Machine: uint16(elf.EM_X86_64), Version: 1,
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
