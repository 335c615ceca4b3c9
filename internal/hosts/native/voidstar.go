package native

import (
	"debug/elf"
	"encoding/binary"
	"slices"
)

// voidstarPath is where the Antithesis SDKs look for their native library. They prefer it to the output file, and the
// coverage instrumentation of some languages does not start without it.
const voidstarPath = "/usr/lib/libvoidstar.so"

// export is a function of the library, as x86-64 code that depends on no other library and needs no relocation.
type export struct {
	name string
	code []byte
}

func voidstarExports() []export {
	returnZero := []byte{0x31, 0xc0, 0xc3} // xor eax, eax; ret
	return []export{
		{"fuzz_json_data", appendLineCode()},
		{"fuzz_get_random", []byte{
			0x50,             // push rax
			0x48, 0x89, 0xe7, // mov rdi, rsp
			0xbe, 8, 0, 0, 0, // mov esi, 8
			0x31, 0xd2, //       xor edx, edx
			0xb8, 0x3e, 1, 0, 0, // mov eax, SYS_getrandom, which the kernel model answers from the seed
			0x0f, 0x05, //       syscall
			0x58, //             pop rax
			0xc3, //             ret
		}},
		{"fuzz_flush", returnZero},
		// Coverage is not collected. A false result tells the SDK not to report the edge again.
		{"init_coverage_module", returnZero},
		{"notify_coverage", returnZero},
		{"__sanitizer_cov_trace_pc_guard_init", returnZero},
		{"__sanitizer_cov_trace_pc_guard", returnZero},
		{"__sanitizer_cov_trace_pc_guard_internal", returnZero},
	}
}

// appendLineCode is fuzz_json_data(const char *data, size_t size). It appends the data and a newline to the output
// file in one write. It keeps no descriptor, which the program might close, and traps rather than lose an assertion.
func appendLineCode() []byte {
	open := []byte{
		0x6a, '\n', //       push '\n'
		0x48, 0x89, 0xe0, // mov rax, rsp
		0x6a, 1, //          push 1
		0x50,                         // push rax
		0x56,                         // push rsi
		0x57,                         // push rdi; the stack now holds two iovecs
		0x48, 0x8d, 0x3d, 0, 0, 0, 0, // lea rdi, [rip+path]
	}
	rest := []byte{
		0xbe, 0x41, 0x04, 0x08, 0, // mov esi, O_WRONLY|O_CREAT|O_APPEND|O_CLOEXEC
		0xba, 0xb6, 0x01, 0, 0, //    mov edx, 0666
		0xb8, 2, 0, 0, 0, //          mov eax, SYS_open
		0x0f, 0x05, //                syscall
		0x85, 0xc0, //                test eax, eax
		0x79, 2, //                   jns +2
		0x0f, 0x0b, //                ud2
		0x89, 0xc7, //                mov edi, eax
		0x48, 0x89, 0xe6, //          mov rsi, rsp
		0xba, 2, 0, 0, 0, //          mov edx, 2
		0xb8, 20, 0, 0, 0, //         mov eax, SYS_writev
		0x0f, 0x05, //                syscall
		0x85, 0xc0, //                test eax, eax
		0x79, 2, //                   jns +2
		0x0f, 0x0b, //                ud2
		0xb8, 3, 0, 0, 0, //          mov eax, SYS_close
		0x0f, 0x05, //                syscall
		0x48, 0x83, 0xc4, 40, //      add rsp, 40
		0xc3, //                      ret
	}
	binary.LittleEndian.PutUint32(open[len(open)-4:], uint32(len(rest)))
	return slices.Concat(open, rest, []byte(assertionFile+"\x00"))
}

// voidstar returns a shared object with the functions that the SDKs look up. Its first page holds the headers, symbols
// and code. The second holds the dynamic section, which the loader may modify.
func voidstar() ([]byte, error) {
	const (
		page                    = 4096
		headerSize, programSize = 64, 56
		symbolSize, dynamicSize = 24, 16
		segments                = 4
		codeAt                  = page / 2
	)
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
		Type:  uint16(elf.ET_DYN), Machine: uint16(elf.EM_X86_64), Version: uint32(elf.EV_CURRENT),
		Phoff: headerSize, Ehsize: headerSize, Phentsize: programSize, Phnum: segments,
	}
	file := make([]byte, page+len(dynamic)*dynamicSize)
	programs := [segments]elf.Prog64{
		segment(elf.PT_LOAD, elf.PF_X, 0, page, page),
		segment(elf.PT_LOAD, elf.PF_W, page, uint64(len(file)-page), page),
		segment(elf.PT_DYNAMIC, elf.PF_W, page, uint64(len(file)-page), 8),
		segment(elf.PT_GNU_STACK, elf.PF_W, 0, 0, 16), // without it, the loader asks for an executable stack
	}
	for _, part := range []struct {
		at   int
		data any
	}{
		{0, header}, {headerSize, programs}, {symbolsAt, symbols}, {hashAt, hash}, {namesAt, names}, {codeAt, code},
		{page, dynamic},
	} {
		if _, err := binary.Encode(file[part.at:], binary.LittleEndian, part.data); err != nil {
			return nil, err
		}
	}
	return file, nil
}
