package meter

import "slices"

// A function is written anew with its loops counted, and with shorter jumps.
//
// WebAssembly can leave blocks and go back to the beginning of a loop, and jump nowhere else. Go's compiler makes its jumps of that:
//
//	loop
//	  block block … block
//	    local.get $place
//	    br_table …          ;; leaves as many blocks as the place has before it
//	  end …
//	  i32.const 7
//	  local.set $place
//	  br $loop
//
// Every if jumps like this, and that takes a good part of a program's time. Where such a jump goes forward, the blocks to leave are still open, and
// it can leave them at once.
type function struct {
	ofGo    bool
	count   []byte // the instructions at the head of a loop
	lasting bool   // this function or an earlier one may change a table, or give up data

	index   uint32 // of this function in the module
	code    reader
	blocks  []block  // all of them, in the order in which they begin; the first is the function itself
	open    []int    // the blocks around the current instruction, innermost last
	before  [2]int   // where the two instructions before the current one are, 0 for none
	table   table    // the first of the function
	returns []uint32 // where calls return to
	edits   []edit   // in the order of the code
	text    []byte   // what the edits were written in
}

type block struct {
	at, end int // of the instruction that begins it
	loop    bool
	edit    int  // that of a loop
	entered bool // the table has to lead behind its end
}

// table is a br_table that leads to places by their numbers.
type table struct {
	loop     int // the block that it begins, or 0
	variable uint32
	leaves   []uint32 // how many blocks, for each place
	blocks   []int    // the last of them
	edit     int      // the first of its two
}

// place is the block behind whose end a place is. A table's last entry stands for all greater numbers.
func (t *table) place(n uint32) int { return t.blocks[min(uint64(n), uint64(len(t.blocks)-1))] }

// edit replaces a piece of the code.
type edit struct {
	at, end int
	text    []byte
}

// read takes in a function, whose instructions come next in the code. What is kept of the function before gives its memory to this one.
func (f *function) read(code reader) error {
	f.code, f.before = code, [2]int{}
	f.blocks, f.open = append(f.blocks[:0], block{}), append(f.open[:0], 0)
	f.table = table{leaves: f.table.leaves[:0], blocks: f.table.blocks[:0]}
	f.returns, f.edits, f.text = f.returns[:0], f.edits[:0], f.text[:0]
	f.edits = append(f.edits, edit{at: code.at, end: code.at}) // filled in if the function may recurse
	r := &f.code
	for !r.done() {
		at := r.at
		switch op := r.instruction(); op {
		case opBlock, opLoop, opIf, opTry, opTryTable, opEnd, opDelegate, opBr, opBrIf, opBrTable, opI64Const, opTableSet, opBulk:
			if r.err == nil {
				f.see(op, at)
			}
		case opCall, opReturnCall, opCallIndirect, opReturnCallIndirect:
			f.call(op, at)
		}
		f.before = [2]int{f.before[1], at}
	}
	if f.ofGo && len(f.table.blocks) > 0 {
		f.enterAt(append(f.returns, 0))
	}
	return r.err
}

// appendTo adds the function as it has become, with its length before it.
func (f *function) appendTo(out []byte) []byte {
	size, from := len(f.code.data), 0
	for k := range f.edits {
		e := &f.edits[k]
		size += len(e.text) - (e.end - e.at)
	}
	out = appendU32(out, uint32(size))
	for k := range f.edits {
		e := &f.edits[k]
		out = append(append(out, f.code.data[from:e.at]...), e.text...)
		from = e.end
	}
	return append(out, f.code.data[from:]...)
}

// see takes in an instruction that matters.
func (f *function) see(op byte, at int) {
	operand := reader{data: f.code.data, at: at + 1}
	switch op {
	case opBlock, opLoop, opIf, opTry, opTryTable:
		if op == opTryTable { // it may go back to any loop around it
			for _, b := range f.open {
				f.again(b)
			}
		}
		f.open = append(f.open, len(f.blocks))
		f.blocks = append(f.blocks, block{at: at, end: f.code.at, loop: op == opLoop, edit: len(f.edits)})
		if op == opLoop {
			f.edits = append(f.edits, edit{at, at + 1, justBlock}) // as long as nothing goes back to its beginning
		}
	case opEnd, opDelegate:
		f.open = f.open[:max(len(f.open)-1, 1)]
	case opBrIf:
		f.again(f.around(operand.u32()))
	case opBr:
		f.jump(operand.u32(), at)
	case opBrTable:
		f.lookUp(&operand, at)
	case opI64Const:
		if f.ofGo {
			f.returnTo(&operand)
		}
	case opTableSet:
		f.lasting = true
	case opBulk:
		switch operand.u32() {
		case bulkDataDrop, bulkTableInit, bulkElemDrop, bulkTableCopy, bulkTableGrow, bulkTableFill:
			f.lasting = true
		}
	}
}

// call makes the function take fuel on entry if this call could close a cycle. Every cycle in the call graph has an
// indirect call or a call to a function of the same or a higher index, so other functions can stay unmetered.
func (f *function) call(op byte, at int) {
	callee := reader{data: f.code.data, at: at + 1}
	if op == opCallIndirect || op == opReturnCallIndirect || callee.u32() >= f.index {
		f.edits[0].text = f.count
	}
}

var justBlock = []byte{opBlock}

// around is the block that a jump out of so many more leaves, or begins again.
func (f *function) around(out uint32) int {
	return f.open[max(len(f.open)-1-int(out), 0)]
}

// again takes in that something goes to a block: to the beginning of one that is a loop, which has to count then.
func (f *function) again(b int) {
	if b := &f.blocks[b]; b.loop {
		f.edits[b.edit] = edit{b.end, b.end, f.count}
	}
}

// step returns one of the two instructions before the current one, with its operand if it is a constant or a local variable.
func (f *function) step(k int) (op byte, n uint32) {
	at := f.before[k]
	if at == 0 {
		return opUnreachable, 0
	}
	operand := reader{data: f.code.data, at: at + 1}
	switch op = f.code.data[at]; op {
	case opI32Const:
		n = uint32(operand.i32())
	case opLocalGet, opLocalSet:
		n = operand.u32()
	}
	return op, n
}

// fresh is the loop that has just begun, with nothing but blocks since, or 0.
func (f *function) fresh(at int) int {
	for _, k := range slices.Backward(f.open) {
		b := &f.blocks[k]
		if op := f.code.data[b.at]; b.end != at || op != opBlock && op != opLoop || f.code.data[at-1] != empty {
			return 0
		}
		if b.loop {
			return k
		}
		at = b.at
	}
	return 0
}

// lookUp takes in a table.
func (f *function) lookUp(operand *reader, at int) {
	t, wanted := &f.table, false
	if op, n := f.step(1); op == opLocalGet && len(t.blocks) == 0 {
		begin, _ := f.step(0)
		t.loop, t.variable = f.fresh(f.before[1]), n
		wanted = f.ofGo && begin == opBlock && n == 0 || !f.ofGo && t.loop > 0
	}
	for range operand.u32() + 1 {
		out := operand.u32()
		b := f.around(out)
		f.again(b)
		if wanted {
			t.leaves, t.blocks = append(t.leaves, out), append(t.blocks, b)
		}
	}
	if wanted && f.ofGo {
		get := f.before[1]
		t.edit = len(f.edits)
		f.edits = append(f.edits, edit{at: get, end: get}, edit{at: at, end: f.code.at})
	}
}

// jump takes in a br, and makes it shorter if it goes forward by way of the table.
func (f *function) jump(out uint32, at int) {
	to, t := f.around(out), &f.table
	if len(t.blocks) > 0 && t.loop > 0 && to == t.loop {
		constant, n := f.step(0)
		set, variable := f.step(1)
		if constant == opI32Const && set == opLocalSet && variable == t.variable {
			place := t.place(n)
			if k, open := slices.BinarySearch(f.open, place); open {
				f.edits = append(f.edits, edit{at, f.code.at, f.write(opBr, uint32(len(f.open)-1-k))})
				return
			}
			f.blocks[place].entered = true
		}
	}
	f.again(to)
}

// write returns the text of an instruction.
func (f *function) write(op byte, n uint32) []byte {
	from := len(f.text)
	f.text = appendU32(append(f.text, op), n)
	return f.text[from:]
}

// Functions of Go are called with the place to begin at: 0, or where a call returns to when its goroutine goes on, or the place before that, if it is
// the call of deferred functions after a panic.

// returnTo takes in a constant. It may be an address that a call returns to: the number of the function, from 4096 on, and of the place.
func (f *function) returnTo(constant *reader) {
	if address := constant.i64(); address>>16 >= 1<<12 {
		place := uint32(address & 0xffff)
		f.returns = append(f.returns, place, max(place, 1)-1)
	}
}

// enterAt takes out of the table what is neither among the places nor jumped to. For the compiler it can then be come to from fewer places, and fewer
// variables have to be kept for it. And place 0, where nearly all calls begin, is come to without the table.
func (f *function) enterAt(places []uint32) {
	t := &f.table
	for _, p := range places {
		f.blocks[t.place(p)].entered = true
	}
	f.edits[t.edit].text = []byte{opBlock, empty}
	text := appendU32([]byte{opIf, empty, opLocalGet, 0, opBrTable}, uint32(len(t.blocks)-1))
	for k, out := range t.leaves {
		if f.blocks[t.blocks[k]].entered {
			text = appendU32(text, out+2)
		} else {
			text = appendU32(text, 1)
		}
	}
	text = appendU32(append(text, opEnd, opBr), t.leaves[0]+1)
	f.edits[t.edit+1].text = append(text, opEnd, opUnreachable)
}
