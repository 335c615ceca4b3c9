//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// A thread that waits for another by spinning on memory makes no system call, and must be preempted. Real time decides
// when the tracer looks for such a loop, but not the outcome:
//
//  1. A loop counts only if the registers and all memory that it touches return to the same values. Nothing else runs
//     meanwhile, so the loop is endless and every run finds it sooner or later.
//  2. The thread is then stepped to a state that depends only on the loop, not on the number of turns it has made.
//
// A loop that counts its turns never repeats a state, and runs into [Limits.Spin].

// maxLoop is the number of instructions in the longest loop that is recognized.
const maxLoop = 2048

// footprint holds the value that each byte had when a loop first touched it.
type footprint map[uint64]byte

// preemptSpin steps through at most limit instructions. If they form an endless loop, it leaves the thread at a
// reproducible point in it and returns its length. Otherwise it returns 0.
func (t *Thread) preemptSpin(limit int) int {
	states := t.findLoop(limit)
	anchor := anchorOf(states)
	if anchor < 0 {
		return 0
	}
	t.noteLive()
	t.live.turn = states
	// The point varies, because the loop may hold a lock in part of each turn, or be unable to take a signal there.
	t.live.preemptions++
	const goldenRatio = 0x9e3779b9
	shift := int(uint64(t.live.preemptions*goldenRatio) * uint64(len(states)) >> 32)
	for range t.preemptionPoint(states, (anchor+shift)%len(states)) {
		if !t.step() {
			return 0
		}
	}
	return len(states)
}

// findLoop returns the registers before each instruction of one turn, or nil if the state does not repeat.
func (t *Thread) findLoop(limit int) (states []inproc.Registers) {
	memory, vectors := footprint{}, t.vectorRegisters()
	for len(states) < limit && t.recordOperands(memory) {
		states = append(states, t.state())
		if !t.step() {
			break
		}
		if t.state() == states[0] && t.matches(memory) && bytes.Equal(vectors, t.vectorRegisters()) {
			return states
		}
	}
	return nil
}

// anchorOf returns the index of the least state that occurs only once, or -1.
func anchorOf(states []inproc.Registers) int {
	counts := map[inproc.Registers]int{}
	for _, state := range states {
		counts[state]++
	}
	anchor := -1
	for i := range states {
		if counts[states[i]] == 1 && (anchor < 0 || bytes.Compare(Bytes(&states[i]), Bytes(&states[anchor])) < 0) {
			anchor = i
		}
	}
	return anchor
}

// step executes one instruction, and reports whether it completed. One that faults does so again when resumed.
func (t *Thread) step() bool {
	t.passLineTrap()
	if t.emulateStep() {
		return true
	}
	s := t.resume(unix.PTRACE_SINGLESTEP, 0)
	for s == stopTick {
		s = t.resume(unix.PTRACE_SINGLESTEP, 0)
	}
	t.loadRegs(&t.regs)
	return s == stopTrap
}

// record adds the readable bytes of a range, and reports whether there are any. If not, the instruction either faults
// or has an operand that was misunderstood.
func (t *Thread) record(memory footprint, start uint64, size int) bool {
	addr := start
	for end := start + uint64(size); addr < end; {
		part := make([]byte, min(end-addr, pageSize-addr%pageSize))
		if !t.Read(addr, part) {
			break
		}
		for _, b := range part {
			if _, seen := memory[addr]; !seen {
				memory[addr] = b
			}
			addr++
		}
	}
	return addr > start
}

// matches reports whether all recorded bytes have their first values again.
func (t *Thread) matches(memory footprint) bool {
	type word [8]byte
	words := map[uint64]*word{}
	// determinism: any changed byte gives the same answer
	for addr, want := range memory {
		aligned := addr &^ 7
		if words[aligned] == nil {
			words[aligned] = new(word)
			if !t.Read(aligned, words[aligned][:]) {
				return false
			}
		}
		if words[aligned][addr-aligned] != want {
			return false
		}
	}
	return true
}
