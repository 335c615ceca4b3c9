//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"
	"os"
	"sync"
)

// Go's crypto/tls passes every session secret to one function, whether or not the program has asked for a key log.
// The tracer replaces an instruction of that function's prologue by one that faults, reads the arguments from the
// registers, and emulates the instruction. The process cannot notice that: no time passes, and no other thread runs.

const keyLogFunction = "crypto/tls.(*Config).writeKeyLog"

// keyLogSite is that instruction, with its immediate operand. Its address is 0 if the program has none.
type keyLogSite struct{ address, length, operand uint64 }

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
	if program.TLSSecret == nil || sites.goAnchor == 0 || err != nil {
		return
	}
	cached, ok := keyLogSites.Load(version)
	if !ok {
		cached = findKeyLog(file, sites.goAnchor)
	}
	if lasting {
		keyLogSites.Store(version, cached)
	}
	if site := cached.(keyLogSite); site.address != 0 {
		site.address += bias
		t.keyLog = keyLogHook{site, program.TLSSecret}
		t.patch(site.address, trapCode)
	}
}

// findGoFunction returns the address of a function, or 0. It uses the table that Go keeps for stack traces, which
// survives stripping. The table's addresses are relative to a base that depends on the linker, so they are compared
// with that of goAnchorFunction.
func findGoFunction(image *elf.File, name string, anchorAddress uint64) uint64 {
	table := goTable(image, name)
	if table == nil {
		return 0
	}
	function, anchor := table.LookupFunc(name), table.LookupFunc(goAnchorFunction)
	if function == nil || anchor == nil {
		return 0
	}
	return function.Entry - anchor.Entry + anchorAddress
}

func findKeyLog(file *os.File, anchorAddress uint64) keyLogSite {
	image, err := elf.NewFile(file)
	if err != nil {
		return keyLogSite{}
	}
	entry, text := findGoFunction(image, keyLogFunction, anchorAddress), image.Section(".text")
	if entry == 0 {
		return keyLogSite{}
	}
	prologue := make([]byte, 32)
	if _, err := text.ReadAt(prologue, int64(entry-text.Addr)); err != nil {
		return keyLogSite{}
	}
	return siteInPrologue(prologue, entry)
}

// emulateKeyLog reports a secret if the thread has stopped at the site, and reports whether it has.
func (t *Thread) emulateKeyLog() bool {
	const maxArgument = 64
	r, hook := &t.regs, &t.keyLog
	if hook.address == 0 || r.IP != hook.address {
		return false
	}
	a := goArguments(r) // the receiver, a string and two slices
	if max(a[2], a[4], a[7]) <= maxArgument {
		label, random, secret := make([]byte, a[2]), make([]byte, a[4]), make([]byte, a[7])
		if t.Read(a[1], label) && t.Read(a[3], random) && t.Read(a[6], secret) {
			hook.report(string(label), random, secret)
		}
	}
	if !t.emulatePrologue(hook.keyLogSite) {
		return false
	}
	r.IP += hook.length
	t.setRegs(r)
	return true
}
