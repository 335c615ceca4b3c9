//go:build linux

package tracer

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"slices"
	"sync"
)

// A Go loop that polls several channels with a default case never repeats a state, because runtime.selectgo draws
// random numbers to order the cases. So the tracer traps the calls of such selects, and counts them:
//
//  1. After pollsBeforeTest calls without a system call, it steps through one turn. The select polls if it takes the
//     default, which no random number affects, and the rest of the turn leaves memory as it was.
//  2. From then on, the thread is preempted at that select after pollsPerSlice calls.
//  3. Any other select loses its trap after maxSelectTraps calls. The process cannot notice that it had one.
//
// Only counts decide, so runs repeat.
const pollsBeforeTest, pollsPerSlice, maxSelectTraps = 16, 3, 128

const callLength = 5

// selectSite is a call of runtime.selectgo that does not block.
type selectSite struct {
	address, target uint64
	hits            int
	polls           bool
}

// fileSelects caches the sites of a file.
type fileSelects struct {
	find  sync.Once
	sites []selectSite
}

// selectTraps is the state of a process. streak counts the traps since it last made a call or read the clock, which
// either ends [Thread.Run] or changes the budget.
type selectTraps struct {
	sites  []selectSite
	streak int
	budget int64
}

func (s selectTraps) clone() selectTraps { return selectTraps{sites: slices.Clone(s.sites)} }

func (s *selectTraps) at(address uint64) *selectSite {
	if i := slices.IndexFunc(s.sites, func(site selectSite) bool { return site.address == address }); i >= 0 {
		return &s.sites[i]
	}
	return nil
}

// AtSelect reports whether the thread was preempted at a select that polls.
func (t *Thread) AtSelect() bool { return t.selects.at(t.saved.IP) != nil }

// trapSelects patches a Go program. file is its original, and bias the distance by which it has been moved in memory.
func (t *Thread) trapSelects(file *os.File, sites *fileSites, bias uint64) {
	if sites.goAnchor == 0 {
		return
	}
	sites.selects.find.Do(func() { sites.selects.sites = findSelects(file, sites.goAnchor) })
	for _, site := range sites.selects.sites {
		t.selects.sites = append(t.selects.sites, selectSite{address: site.address + bias, target: site.target + bias})
		t.patch(site.address+bias, trapCode)
	}
}

// findSelects returns the calls that closely follow an instruction that sets the argument block to false.
func findSelects(file *os.File, anchor uint64) (sites []selectSite) {
	const clearR8, opCall, reach = "\x45\x31\xc0", 0xe8, 24
	image, err := elf.NewFile(file)
	if err != nil {
		return nil
	}
	target := findGoFunction(image, "runtime.selectgo", anchor)
	if target == 0 {
		return nil
	}
	section := image.Section(".text")
	text, err := section.Data()
	if err != nil {
		return nil
	}
	start := section.Addr
	for part := range bytes.SplitAfterSeq(text, []byte(clearR8)) {
		for i := range min(reach, len(part)-callLength+1) {
			address := start + uint64(i)
			if part[i] == opCall && address+callLength+uint64(int32(binary.LittleEndian.Uint32(part[i+1:]))) == target {
				sites = append(sites, selectSite{address: address, target: target})
			}
		}
		start += uint64(len(part))
	}
	return sites
}

// passSelect reports whether the thread has stopped at a site, and whether it is to be preempted there.
func (t *Thread) passSelect() (trapped, preempt bool) {
	s := &t.selects
	site := s.at(t.regs.IP)
	if site == nil {
		return false, false
	}
	if budget := t.tracer.Shared.Budget; budget != s.budget {
		s.streak, s.budget = 0, budget
	}
	s.streak++
	site.hits++
	switch {
	case site.polls && s.streak >= pollsPerSlice:
		return true, true
	case !site.polls && site.hits > maxSelectTraps:
		t.unpatch(site.address)
		site.address = 0
	case !site.polls && s.streak%pollsBeforeTest == 0:
		site.polls = t.turnIsIdle()
	default:
		return t.callSelect(site), false
	}
	return true, false
}

// callSelect emulates the instruction under the trap.
func (t *Thread) callSelect(site *selectSite) bool {
	if !t.Write(t.regs.SP-8, binary.LittleEndian.AppendUint64(nil, site.address+callLength)) {
		return false
	}
	t.regs.SP, t.regs.IP = t.regs.SP-8, site.target
	t.setRegs(&t.regs)
	return true
}

// turnIsIdle steps from a site until the thread is back, and reports whether nothing has changed. Registers need no
// comparison, because Go keeps no value in one across a call.
func (t *Thread) turnIsIdle() bool {
	start, memory, insideSelect := t.regs, footprint{}, footprint{}
	touched, returnAddress := memory, uint64(0)
	for range 2 * maxLoop {
		if site := t.selects.at(t.regs.IP); site != nil && t.callSelect(site) {
			touched, returnAddress = insideSelect, site.address+callLength
		} else if !t.recordOperands(touched) || !t.step() {
			return false
		}
		if t.regs.IP == returnAddress {
			if int64(t.regs.AX) >= 0 { // the index of the chosen case
				return false
			}
			touched = memory
		}
		if t.regs.IP == start.IP && t.regs.SP == start.SP {
			// The loop's other calls reuse the stack on which selectgo has left its random numbers.
			const deadStack = 1024
			for address := start.SP - deadStack; address < start.SP; address++ {
				delete(memory, address)
			}
			return t.matches(memory)
		}
	}
	return false
}
