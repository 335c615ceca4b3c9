package native

import (
	"debug/elf"
	"encoding/binary"
	"os"

	"raftsim/internal/linux/abi"
)

// voidstarPath is where the Antithesis SDKs look for their native library. They prefer it to the output file, and the
// coverage instrumentation of some languages does not start without it.
const voidstarPath = "/usr/lib/libvoidstar.so"

// The assembly routines use these.
const routineEnd, pathOffset = abi.RoutineEnd, 192

// The library's code, which depends on no other library and needs no relocation. It is missing where no native program
// can run.
var (
	// appendLineRoutine is fuzz_json_data(const char *data, size_t size). It appends the data and a newline, in one
	// write, to the file whose path is at pathOffset. It keeps no descriptor, which the program might close, and traps
	// rather than lose an assertion.
	appendLineRoutine abi.Routine
	// randomRoutine calls getrandom, which the kernel model answers from the seed.
	randomRoutine     abi.Routine
	returnZeroRoutine abi.Routine
)

// export is a function of the library.
type export struct {
	name string
	code []byte
}

func voidstarExports() []export {
	appendLine := make([]byte, pathOffset+(len(assertionFile)+4)&^3) // keeps the next function aligned
	copy(appendLine, appendLineRoutine.Code())
	copy(appendLine[pathOffset:], assertionFile)
	returnZero := returnZeroRoutine.Code()
	return []export{
		{"fuzz_json_data", appendLine},
		{"fuzz_get_random", randomRoutine.Code()},
		{"fuzz_flush", returnZero},
		// Coverage is not collected. A false result tells the SDK not to report the edge again.
		{"init_coverage_module", returnZero},
		{"notify_coverage", returnZero},
		{"__sanitizer_cov_trace_pc_guard_init", returnZero},
		{"__sanitizer_cov_trace_pc_guard", returnZero},
		{"__sanitizer_cov_trace_pc_guard_internal", returnZero},
	}
}

// voidstar returns a shared object with the functions that the SDKs look up. Its first page holds the headers, symbols
// and code. The second holds the dynamic section, which the loader may modify.
func voidstar() ([]byte, error) {
	const (
		headerSize, programSize = 64, 56
		symbolSize, dynamicSize = 24, 16
		segments                = 4
		codeAt                  = 2048
	)
	page := uint64(os.Getpagesize())
	names, symbols, code := []byte("\x00libvoidstar.so\x00"), []elf.Sym64{{}}, []byte(nil)
	// The hash table has one bucket, whose chain leads from the last symbol to the first.
	exports := voidstarExports()
	hash := []uint32{1, uint32(len(exports) + 1), uint32(len(exports)), 0}
	for i, e := range exports {
		symbols = append(symbols, elf.Sym64{
			Name: uint32(len(names)), Info: elf.ST_INFO(elf.STB_GLOBAL, elf.STT_FUNC), Shndx: 1,
			Value: uint64(codeAt + len(code)), Size: uint64(len(e.code)),
		})
		names, code, hash = append(names, e.name+"\x00"...), append(code, e.code...), append(hash, uint32(i))
	}
	symbolsAt := headerSize + segments*programSize
	hashAt := symbolsAt + len(symbols)*symbolSize
	namesAt := hashAt + 4*len(hash)
	entry := func(tag elf.DynTag, value int) elf.Dyn64 { return elf.Dyn64{Tag: int64(tag), Val: uint64(value)} }
	dynamic := []elf.Dyn64{
		entry(elf.DT_SONAME, 1), entry(elf.DT_HASH, hashAt), entry(elf.DT_SYMTAB, symbolsAt),
		entry(elf.DT_SYMENT, symbolSize), entry(elf.DT_STRTAB, namesAt), entry(elf.DT_STRSZ, len(names)),
		entry(elf.DT_NULL, 0),
	}
	segment := func(kind elf.ProgType, flags elf.ProgFlag, at, size, align uint64) elf.Prog64 {
		return elf.Prog64{
			Type: uint32(kind), Flags: uint32(elf.PF_R | flags), Off: at, Vaddr: at, Paddr: at, Filesz: size, Memsz: size,
			Align: align,
		}
	}
	header := elf.Header64{
		Ident: [elf.EI_NIDENT]byte{0x7f, 'E', 'L', 'F', byte(elf.ELFCLASS64), byte(elf.ELFDATA2LSB), byte(elf.EV_CURRENT)},
		Type:  uint16(elf.ET_DYN), Machine: uint16(abi.Native().ELF), Version: uint32(elf.EV_CURRENT),
		Phoff: headerSize, Ehsize: headerSize, Phentsize: programSize, Phnum: segments,
	}
	file := make([]byte, int(page)+len(dynamic)*dynamicSize)
	programs := [segments]elf.Prog64{
		segment(elf.PT_LOAD, elf.PF_X, 0, page, page),
		segment(elf.PT_LOAD, elf.PF_W, page, uint64(len(file))-page, page),
		segment(elf.PT_DYNAMIC, elf.PF_W, page, uint64(len(file))-page, 8),
		segment(elf.PT_GNU_STACK, elf.PF_W, 0, 0, 16), // without it, the loader asks for an executable stack
	}
	for _, part := range []struct {
		at   int
		data any
	}{
		{0, header}, {headerSize, programs}, {symbolsAt, symbols}, {hashAt, hash}, {namesAt, names}, {codeAt, code},
		{int(page), dynamic},
	} {
		if _, err := binary.Encode(file[part.at:], binary.LittleEndian, part.data); err != nil {
			return nil, err
		}
	}
	return file, nil
}
