//go:build linux

package tracer

import (
	"cmp"
	"debug/gosym"
	"slices"
	"strings"
	"time"

	"golang.org/x/arch/x86/x86asm"

	"raftsim/internal/linux/source"
)

// This file stalls a goroutine after an unlock or before a send, where it may still use data that a mutex has guarded.
//
// The goroutine enters time.Sleep where the unlock or the marker would return, so the mutex's waiters have been woken.
// These functions take a word and return nothing, so the caller's frame suits time.Sleep too. An inlined Mutex.Unlock
// is made to call its slow path, which does nothing if the mutex has no waiters.

// windowsOf returns such sites of a function. After a deferred unlock, the function has nothing left to do.
func (g goCode) windowsOf(f *gosym.Func) (sites []lockSite) {
	if strings.Contains(f.Name, ".deferwrap") {
		return nil
	}
	add := func(kind lockKind, window source.Window, address uint64, callee string) {
		if opener := g.detour(callee); opener != nil {
			lock := source.Lock{Function: source.ShortName(f.Name), Address: address, Window: window}
			sites = append(sites, lockSite{Lock: lock, kind: kind, opener: opener[0]})
		}
	}
	var slowCall uint64
	var unlockSlow string
	for address, inst := range g.instructions(f) {
		distance, direct := inst.Args[0].(x86asm.Rel)
		if inst.Op != x86asm.CALL || !direct {
			continue
		}
		switch name := cmp.Or(g.table.PCToFunc(address+uint64(inst.Len)+uint64(distance)-g.shift), f).Name; {
		case name == "sync.(*Mutex).Unlock", name == "sync.(*RWMutex).Unlock", name == "sync.(*RWMutex).RUnlock":
			add(windowCall, source.AfterUnlock, address, name)
		case strings.HasSuffix(name, "."+source.SendMarker):
			add(windowCall, source.BeforeSend, address, name)
		case isMutexMethod(name, unlockSlowName):
			slowCall, unlockSlow = address, name
		}
	}
	for _, path := range g.fastPaths(f, addsToLockWord, slowCall) {
		add(windowBranch, source.AfterUnlock, path.branch, unlockSlow)
	}
	return sites
}

func (t *Thread) sleepInWindow(site lockSite, d time.Duration) {
	if site.kind == windowBranch {
		t.regs.Flags &^= zeroFlag
		t.setRegs(&t.regs)
	}
	if t.stepOverTrap() {
		t.awaitReturn(lockCall{stall: d, detour: slices.Concat([]detourCall{site.opener}, t.sites.locks.detour)})
	}
}
