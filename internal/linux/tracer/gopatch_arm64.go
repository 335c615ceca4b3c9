//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

// Go's runtime needs no patch of its own here. It is recognized only to find the function that handles TLS secrets.
const goAnchorFunction = "runtime.gettid"

const unrecognizedGo = "its TLS needs a key log"

// gettidRoutine is a copy of that function. stackCheckRoutine is the first instruction of a Go function, which loads
// the limit of the goroutine's stack.
var gettidRoutine, stackCheckRoutine abi.Routine

func (s *fileSites) addGo(image *elf.File) {
	text, section := goText(image)
	s.isGo = text != nil
	if found := bytes.Index(text, gettidRoutine.Code()); found >= 0 {
		s.goAnchor = section.Addr + uint64(found)
	}
}

// siteInPrologue returns the first instruction. If the stack has to grow, it runs again, and repeats the secret.
func siteInPrologue(code []byte, entry uint64) keyLogSite {
	const stackGuardOffset = 16
	if !bytes.HasPrefix(code, stackCheckRoutine.Code()) {
		return keyLogSite{}
	}
	return keyLogSite{address: entry, length: instructionSize, operand: stackGuardOffset}
}

func (t *Thread) emulatePrologue(site keyLogSite) bool {
	const goroutine, limit = 28, 16
	return t.Read(t.regs.X[goroutine]+site.operand, Bytes(&t.regs.X[limit]))
}

func goFramePointer(r *inproc.Registers) uint64 { return r.X[29] }

func goArguments(r *inproc.Registers) [8]uint64 { return [8]uint64(r.X[:]) }
