//go:build linux && amd64

package tracer

import (
	"bytes"
	"cmp"
	"debug/elf"
	"debug/gosym"
	"encoding/binary"
	"os"
	"sync"
)

// Go's crypto/tls passes every session secret to one function, whether or not the program has asked for a key log.
// The tracer replaces the instruction that makes room for that function's frame by one that faults, reads the arguments
// from the registers, and emulates the instruction. The process cannot notice that: no time passes, and no other thread
// runs.

const keyLogFunction = "crypto/tls.(*Config).writeKeyLog"

// keyLogSite is the instruction SUB RSP, frame. Its address is 0 if the program has none.
type keyLogSite struct{ address, length, frame uint64 }

// keyLogHook is a site in a process, and the function that receives its secrets.
type keyLogHook struct {
	keyLogSite
	report func(label string, clientRandom, secret []byte)
}

// keyLogSites maps a fileVersion to its keyLogSite, for all simulations.
var keyLogSites sync.Map

// hookKeyLog patches a Go program. file is its original, and bias the distance by which it has been moved in memory.
func (t *Thread) hookKeyLog(program *Program, file *os.File, sites *fileSites, bias uint64) {
	version, lasting, err := versionOf(file)
	if program.TLSSecret == nil || sites.cputicks == 0 || err != nil {
		return
	}
	cached, ok := keyLogSites.Load(version)
	if !ok {
		cached = findKeyLog(file, sites.cputicks)
	}
	if lasting {
		keyLogSites.Store(version, cached)
	}
	if site := cached.(keyLogSite); site.address != 0 {
		site.address += bias
		t.keyLog = keyLogHook{site, program.TLSSecret}
		t.poke(site.address, []byte{opCLI})
	}
}

// findKeyLog looks the function up in the table that Go keeps for stack traces, which survives stripping. The table's
// addresses are relative to a base that depends on the linker, so they are compared with that of runtime.cputicks.
func findKeyLog(file *os.File, inCputicks uint64) keyLogSite {
	const functionAlignment = 32
	image, err := elf.NewFile(file)
	if err != nil {
		return keyLogSite{}
	}
	section, text := cmp.Or(image.Section(".gopclntab"), image.Section(".data.rel.ro.gopclntab")), image.Section(".text")
	if section == nil || text == nil {
		return keyLogSite{}
	}
	data, err := section.Data()
	if err != nil || !bytes.Contains(data, []byte(keyLogFunction)) {
		return keyLogSite{}
	}
	table, err := gosym.NewTable(nil, gosym.NewLineTable(data, text.Addr))
	if err != nil {
		return keyLogSite{}
	}
	function, anchor := table.LookupFunc(keyLogFunction), table.LookupFunc("runtime.cputicks")
	if function == nil || anchor == nil {
		return keyLogSite{}
	}
	entry := function.Entry - anchor.Entry + inCputicks&^(functionAlignment-1)
	prologue := make([]byte, 32)
	if _, err := text.ReadAt(prologue, int64(entry-text.Addr)); err != nil {
		return keyLogSite{}
	}
	return siteInPrologue(prologue, entry)
}

// siteInPrologue requires the stack check of the convention that passes arguments in registers, as since Go 1.17.
func siteInPrologue(code []byte, entry uint64) keyLogSite {
	const compareWithStackGuard, subByte, subWord = "\x3b\x66\x10", "\x48\x83\xec", "\x48\x81\xec"
	checked := false
	for at := 0; at < len(code); {
		inst, ok := decode(code[at:])
		if !ok {
			break
		}
		b := code[at : at+inst.Len]
		site := keyLogSite{address: entry + uint64(at), length: uint64(len(b))}
		switch {
		case bytes.HasSuffix(b, []byte(compareWithStackGuard)):
			checked = true
		case checked && bytes.HasPrefix(b, []byte(subByte)):
			site.frame = uint64(int8(b[len(subByte)]))
			return site
		case checked && bytes.HasPrefix(b, []byte(subWord)):
			site.frame = uint64(int32(binary.LittleEndian.Uint32(b[len(subWord):])))
			return site
		}
		at += inst.Len
	}
	return keyLogSite{}
}

// emulateKeyLog reports a secret if the thread has stopped at the site, and reports whether it has.
func (t *Thread) emulateKeyLog() bool {
	const maxArgument = 64
	r, hook := &t.regs, &t.keyLog
	if hook.address == 0 || r.Rip != hook.address {
		return false
	}
	if max(r.Rcx, r.Rsi, r.R10) <= maxArgument {
		label, random, secret := make([]byte, r.Rcx), make([]byte, r.Rsi), make([]byte, r.R10)
		if t.Read(r.Rbx, label) && t.Read(r.Rdi, random) && t.Read(r.R9, secret) {
			hook.report(string(label), random, secret)
		}
	}
	r.Rsp, r.Rip = r.Rsp-hook.frame, r.Rip+hook.length
	t.setRegs(r)
	return true
}
