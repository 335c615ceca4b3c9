package source

// Go's table gives the line of each instruction, but does not mark the starts of statements. The compiler scatters the
// loads and spills of a line over paths that do not take it, and jumps into the middle of a line's instructions. This
// file chooses sites that run exactly when their line does, as far as the instructions show that.

// Instruction describes a machine instruction. Its Size is 0 if it is unknown.
type Instruction struct {
	Size int
	// Effect reports that it calls, returns, branches on a condition or stores outside the stack.
	Effect bool
	// Distance, unless it is 0, leads from its start to the target of its jump.
	Distance int64
	// Ends reports that the next instruction is reached only by a jump.
	Ends bool
}

// lineRun is a site and the offsets of its instructions in the function.
type lineRun struct {
	Site
	start, end uint64
}

// Marks for the bytes of a function.
const (
	startsInstruction = 1 << iota
	isTarget
	hasEffect
)

// mark decodes a range that starts and ends between instructions. If that fails, the range counts as one instruction
// with an effect, because a trap inside an instruction would corrupt the program.
func mark(marks, code []byte, start, end uint64, decode func([]byte) Instruction) {
	for at := start; at < end; {
		inst := decode(code[at:end])
		if inst.Size <= 0 {
			for i := start; i < end; i++ {
				marks[i] &= isTarget
			}
			marks[start] |= startsInstruction | hasEffect
			return
		}
		marks[at] |= startsInstruction
		if inst.Effect {
			marks[at] |= hasEffect
		}
		if target := at + uint64(inst.Distance); inst.Distance != 0 && target < uint64(len(marks)) {
			marks[target] |= isTarget
		}
		if at += uint64(inst.Size); inst.Ends && at < end {
			marks[at] |= isTarget
		}
	}
}

// appendStatements splits the runs of one function at the targets of jumps. If a line has parts with an effect, only
// those become sites. The function's first site always stays.
func appendStatements(sites []Site, runs []lineRun, code []byte, decode func([]byte) Instruction) []Site {
	if runs[len(runs)-1].end > uint64(len(code)) {
		return sites
	}
	marks, decoded := make([]byte, len(code)), uint64(0)
	for _, run := range runs {
		mark(marks, code, decoded, run.start, decode) // the code of libraries, inlined
		mark(marks, code, run.start, run.end, decode)
		decoded = run.end
	}
	mark(marks, code, decoded, uint64(len(code)), decode)
	type part struct {
		Site
		effect bool
	}
	parts, linesWithEffect := make([]part, 0, len(runs)), make(map[[2]int32]bool, len(runs))
	for _, run := range runs {
		for at := run.start; at < run.end; at++ {
			if at == run.start || marks[at]&(startsInstruction|isTarget) == startsInstruction|isTarget {
				parts = append(parts, part{Site: run.Site})
				parts[len(parts)-1].Address += at - run.start
			}
			if marks[at]&hasEffect != 0 {
				parts[len(parts)-1].effect, linesWithEffect[[2]int32{run.File, run.Line}] = true, true
			}
		}
	}
	for i, p := range parts {
		if i == 0 || p.effect || !linesWithEffect[[2]int32{p.File, p.Line}] {
			sites = append(sites, p.Site)
		}
	}
	return sites
}
