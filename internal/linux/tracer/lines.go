//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"os"
	"slices"
	"sync"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

// A line trap replaces the first instruction of a source line by one that faults. The tracer reports the hit, restores
// the instruction and resumes the process, all within [Thread.Run]. The process cannot notice that: no virtual time
// passes, and no other thread runs.

// lineWatch connects a process and its forks to the listener of their program.
type lineWatch struct {
	listener source.Listener
	table    *source.Table
	// bias is the distance by which the program has been moved in memory.
	bias uint64
}

// fileLines caches what package source has read from a file.
type fileLines struct {
	readTable, findInterpreter sync.Once
	table                      *source.Table
	err                        error
	interpreter                source.Interpreter
	isInterpreter              bool
	// extended is the table that includes the Raft library.
	extended     *source.Table
	readExtended sync.Once
}

// lineTable returns the lines of a program's own code, or nil.
func (s *fileSites) lineTable(file *os.File) *source.Table {
	s.lines.readTable.Do(func() { s.lines.table, s.lines.err = source.Read(file, s.machine()) })
	return s.lines.table
}

func (s *fileSites) machine() source.Machine {
	return source.Machine{AnchorName: goAnchorFunction, Anchor: s.goAnchor, Decode: describeInstruction}
}

// lineTableWithLibrary is like lineTable, and adds the lines of the Raft library if it can read them.
func (s *fileSites) lineTableWithLibrary(file *os.File) *source.Table {
	s.lines.readExtended.Do(func() {
		if table, err := source.ReadWithLibrary(file, s.machine()); err == nil {
			s.lines.extended = table
		}
	})
	return cmp.Or(s.lines.extended, s.lineTable(file))
}

// watchLines reports a program to the process's observer. file is its original.
func (p *Process) watchLines(file *os.File, sites *fileSites, bias uint64) {
	lines := &sites.lines
	p.hasLines, p.isGo = sites.lineTable(file) != nil, sites.isGo
	if listener := p.observer(lines.table, lines.err); listener != nil && lines.table != nil {
		p.lines = &lineWatch{listener, lines.table, bias}
		if l, ok := listener.(source.StackListener); ok {
			if lines.table.HasLibrary && l.WantsLibrary() {
				p.lines.table = sites.lineTableWithLibrary(file)
			}
			unwinder := &source.Unwinder{Table: p.lines.table, Bias: bias, Read: p.Read}
			l.Start(p.lines.table, func() []source.Frame { return p.stack(unwinder) })
			if l, ok := l.(source.GoroutineListener); ok && lines.table.Language == source.Go {
				l.StartGo(func() []source.Goroutine { return p.goroutines(unwinder) })
			}
		}
	}
}

// BeginCall marks the thread as the one whose stack a listener sees, until [Thread.EndCall]. Other threads may have run
// since it stopped at its system call.
func (t *Thread) BeginCall() { t.caller = t }

// EndCall undoes [Thread.BeginCall].
func (t *Thread) EndCall() { t.caller = nil }

// grantLiveWrite calls grantWrite on behalf of the thread that has parked the process.
func (t *Thread) grantLiveWrite() bool {
	index, threads := (t.tracer.Shared.Live-t.contexts)/inproc.ContextSize, t.tracer.threads
	if index < uint64(len(threads)) {
		t.caller = threads[index]
	}
	defer t.EndCall()
	return t.tracer.grantWrite()
}

// stack returns the user's frames of the thread that is at a line trap or in a system call, or nil.
func (p *Process) stack(unwinder *source.Unwinder) []source.Frame {
	regs := &p.regs
	if !p.atLine {
		if p.caller == nil {
			return nil
		}
		regs = p.caller.saved
	}
	return unwinder.Stack(p.stackRegisters(regs))
}

// goroutines lists those of a stopped process.
func (p *Process) goroutines(unwinder *source.Unwinder) []source.Goroutine {
	running := map[uint64]source.Registers{}
	for _, t := range p.tracer.threads {
		if t != nil && t.Process == p {
			running[goroutine(t.saved)] = p.stackRegisters(t.saved)
		}
	}
	return unwinder.Goroutines(running)
}

func (p *Process) stackRegisters(regs *inproc.Registers) source.Registers {
	return source.Registers{
		IP: regs.IP, FramePointer: goFramePointer(regs), Return: func() uint64 { return p.framelessReturn(regs) },
	}
}

// setLineTraps brings the traps up to date before the process runs.
func (t *Thread) setLineTraps() {
	pt := t.patches
	round := t.lines.listener.Round()
	if t.setPendingTrap(); round == 0 || round == pt.round {
		return
	}
	if pt.round == 0 {
		t.addLineTraps()
	}
	pt.round = round
	// Nearby traps are written together, since a write costs about as much as copying a page.
	const maxGap, maxBatch = 4 << 10, 256 << 10
	var batch []*patch
	for i := range pt.entries {
		p := &pt.entries[i]
		if p.site == permanent || p.applied == t.lines.listener.Wants(int(p.site)) {
			continue
		}
		if len(batch) > 0 && (p.address-batch[len(batch)-1].address > maxGap || p.address-batch[0].address > maxBatch) {
			t.toggleTraps(batch)
			batch = batch[:0]
		}
		batch = append(batch, p)
	}
	if len(batch) > 0 {
		t.toggleTraps(batch)
	}
}

// addLineTraps enters the sites that the listener wants, unless their bytes are patched already.
func (t *Thread) addLineTraps() {
	pt := t.patches
	var added []patch
	wants := t.lines.listener.Wants
	if l, ok := t.lines.listener.(source.StackListener); ok {
		wants = l.MayWant
	}
	for i := range t.lines.table.Sites {
		if !wants(i) {
			continue
		}
		address := t.lines.table.Sites[i].Address + t.lines.bias
		if _, taken := pt.search(address); !taken && address%uint64(len(trapCode)) == 0 {
			added = append(added, patch{address: address, site: int32(i)})
		}
	}
	for _, p := range pt.entries {
		i, _ := slices.BinarySearchFunc(added, p, func(a, b patch) int { return cmp.Compare(a.address, b.address) })
		added = slices.Insert(added, i, p)
	}
	pt.entries = added
}

// toggleTraps sets the traps of a batch that are not set, and removes the others.
func (t *Thread) toggleTraps(batch []*patch) {
	start := batch[0].address
	code := make([]byte, batch[len(batch)-1].address-start+uint64(len(trapCode)))
	if !t.Read(start, code) {
		return
	}
	for _, p := range batch {
		place := code[p.address-start:][:len(trapCode)]
		if p.applied {
			copy(place, p.original[:])
		} else {
			copy(p.original[:], place)
			copy(place, trapCode)
		}
		p.applied = !p.applied
	}
	t.writeCode(start, code)
}

// writeCode is a faster poke. Some kernels refuse to write to code through the memory file.
func (t *Thread) writeCode(address uint64, code []byte) {
	if !t.transferByFile(true, address, code) {
		t.poke(address, code)
	}
}

func (t *Thread) setPendingTrap() {
	pt := t.patches
	if pt.pending == 0 {
		return
	}
	if i, found := pt.search(pt.pending); found && !pt.entries[i].applied {
		pt.entries[i].applied = true
		t.writeCode(pt.pending, trapCode)
	}
	pt.pending = 0
}

// passLineTrap reports and removes the line trap at the next instruction. It reports whether there was one.
func (t *Thread) passLineTrap() bool {
	if t.lines == nil {
		return false
	}
	i, found := t.patches.search(t.regs.IP)
	if !found || !t.patches.entries[i].applied || t.patches.entries[i].site == permanent {
		return false
	}
	p := &t.patches.entries[i]
	p.applied = false
	t.writeCode(p.address, p.original[:len(trapCode)])
	t.setPendingTrap()
	task := t.tracer.Shared.Live
	if t.lines.table.Language == source.Go {
		task = goroutine(&t.regs)
	}
	t.atLine = true
	if t.lines.listener.Hit(int(p.site), task) {
		t.patches.pending = p.address
	}
	t.atLine = false
	return true
}
