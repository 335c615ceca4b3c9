package sim

import (
	"iter"
	"math"
	"math/bits"
	"slices"

	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// DiskState lists the durable files on a disk, sorted by name.
type DiskState []FileState

// NoteName is the reserved name of the [wal.Noter] end marker in a DiskState.
const NoteName = "/note"

// FileState holds a file's name and read-only contents.
type FileState struct {
	Name string
	Data []byte
}

// CrashStates lazily enumerates the distinct states in which a crash can leave a disk. The order is fixed, and the
// first state loses nothing.
type CrashStates struct {
	folders []crashFolder
	total   uint64
	note    []byte // nil for none
}

// crashFolder is a folder that a crash may leave: its names, and for each file what may be left of its bytes.
type crashFolder struct {
	names []name
	ways  [][][]byte
	count uint64
}

// CrashStates returns the disk states that a crash of the node could produce now, within the disk's [Fate]. Later
// events do not affect the result. It is empty if the node does not exist. The states combine:
//
//   - any prefix of the unsynced directory operations;
//   - for each file, any of its unsynced truncations, then any prefix of its unsynced bytes, whose last sector may be
//     zeroed or corrupt;
//   - all unsynced bytes with any subset of sectors zeroed (for long writes: one sector missing, or only one present);
//   - sectors written after an undone truncation, in place of the old ones.
//
// Corruption is represented by flipping the first bit, the last bit or all bits. The end marker is always the latest,
// which is the strictest.
func (w *World) CrashStates(id raftdef.NodeID) *CrashStates {
	s := &CrashStates{}
	n := w.node(id)
	if n == nil {
		return s
	}
	d := &n.disk
	if d.noted > 0 {
		s.note = slices.Clone(d.notes[0][:])
	}
	ways := map[*file][][]byte{}
	for undone := range len(d.ops) + 1 {
		switch {
		case (d.spec.Unsynced == FateKept || d.spec.Unsynced == FateTorn) && undone > 0,
			d.spec.Unsynced == FateLost && undone < len(d.ops):
			continue
		}
		c := crashFolder{names: slices.Clone(d.durable), count: 1}
		for i := range d.ops[:len(d.ops)-undone] {
			c.names = d.ops[i].apply(c.names)
		}
		if slices.ContainsFunc(s.folders, func(f crashFolder) bool { return slices.Equal(f.names, c.names) }) {
			continue
		}
		for _, n := range c.names {
			if ways[n.file] == nil {
				ways[n.file] = n.file.crashWays(d.spec.Unsynced)
			}
			c.ways = append(c.ways, ways[n.file])
			c.count = times(c.count, uint64(len(ways[n.file])))
		}
		s.folders = append(s.folders, c)
		s.total = plus(s.total, c.count)
	}
	return s
}

// crashWays are the different bytes that a crash may leave of a file.
func (f *file) crashWays(fate Fate) [][]byte {
	var ways [][]byte
	known := map[string]bool{}
	add := func(data []byte) {
		if !known[string(data)] {
			known[string(data)] = true
			ways = append(ways, data)
		}
	}
	for back := range len(f.past) + 1 {
		if (fate == FateKept || fate == FateTorn) && back > 0 || fate == FateLost && back < len(f.past) {
			continue
		}
		data, durable := f.data, f.durable
		if back > 0 {
			p := &f.past[len(f.past)-back]
			data, durable = p.data, p.durable
		}
		f.read = max(f.read, len(data)) // some ways are these very bytes
		if fate == FateLost {
			add(data[:durable:durable])
			continue
		}
		if back > 0 {
			eachMix(data, f.rewritten(back), add)
		}
		if fate != FateTorn || len(data) == durable {
			add(data[:len(data):len(data)])
		}
		if fate == FateKept {
			continue
		}
		if fate == FateDrawn {
			eachScatter(data, durable, add)
		}
		for kept := len(data); kept >= durable; kept-- {
			if fate == FateDrawn || kept == durable {
				add(data[:kept:kept])
			}
			if kept > durable {
				eachTear(data[:kept], kept-max(durable, (kept-1)/sector*sector), add)
			}
		}
	}
	return ways
}

// mostScattered is up to how many sectors all ways are listed in which some are missing, or there.
const mostScattered = 6

// eachScatter makes sectors zeros that are not durable.
func eachScatter(data []byte, durable int, add func([]byte)) {
	var parts [][2]int
	for from, to := range sectors(data, durable) {
		parts = append(parts, [2]int{from, to})
	}
	eachChoice(len(parts), func(gone func(k int) bool) {
		data := slices.Clone(data)
		for k, p := range parts {
			if gone(k) {
				clear(data[p[0]:p[1]])
			}
		}
		add(data)
	})
}

// eachChoice chooses some of so many sectors in all ways; where they are many, one alone, and all but one.
func eachChoice(sectors int, use func(chosen func(k int) bool)) {
	if sectors <= mostScattered {
		for which := range 1 << sectors {
			use(func(k int) bool { return which>>k&1 == 1 })
		}
		return
	}
	for one := range sectors {
		use(func(k int) bool { return k == one })
		use(func(k int) bool { return k != one })
	}
}

// eachMix puts sectors that were written since over what a file was before it was cut.
func eachMix(was []byte, over []piece, add func([]byte)) {
	eachChoice(len(over), func(there func(k int) bool) {
		data := slices.Clone(was)
		for k, p := range over {
			if there(k) {
				copy(data[p.at:], p.data)
			}
		}
		add(data)
	})
}

// eachTear makes the last bytes zeros, and noise.
func eachTear(data []byte, torn int, add func([]byte)) {
	from := len(data) - torn
	tear := func(how func(torn []byte)) {
		data := slices.Clone(data)
		how(data[from:])
		add(data)
	}
	tear(func(t []byte) { clear(t) })
	tear(func(t []byte) { t[0] ^= 1 })
	tear(func(t []byte) { t[len(t)-1] ^= 0x80 })
	tear(func(t []byte) {
		for i := range t {
			t[i] ^= 0xff
		}
	})
}

// Len returns the number of states, saturating on overflow.
func (s *CrashStates) Len() uint64 { return s.total }

// At returns state i, which must be less than Len.
func (s *CrashStates) At(i uint64) DiskState {
	k := 0
	for ; i >= s.folders[k].count; k++ {
		i -= s.folders[k].count
	}
	c := &s.folders[k]
	state := make(DiskState, len(c.names))
	for k := len(c.names) - 1; k >= 0; k-- {
		n := uint64(len(c.ways[k]))
		state[k] = FileState{c.names[k].name, c.ways[k][i%n]}
		i /= n
	}
	if s.note != nil {
		state = append(state, FileState{NoteName, s.note})
	}
	return state
}

// All yields all states, or an evenly spaced sample of most states that includes the first and last. most must be at
// least 2, or 0 for no limit.
func (s *CrashStates) All(most uint64) iter.Seq[DiskState] {
	return func(yield func(DiskState) bool) {
		n := s.total
		if most >= 2 && n > most {
			n = most
		}
		for i := range n {
			at := i
			if n < s.total {
				high, low := bits.Mul64(i, s.total-1)
				at, _ = bits.Div64(high, low, n-1)
			}
			if !yield(s.At(at)) {
				return
			}
		}
	}
}

func times(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	if high != 0 {
		return math.MaxUint64
	}
	return low
}

func plus(a, b uint64) uint64 {
	sum, over := bits.Add64(a, b, 0)
	if over != 0 {
		return math.MaxUint64
	}
	return sum
}

// Furnish sets the initial disk contents of a node that has never booted and is not scheduled to. It returns false for
// other nodes, and for empty or duplicate file names. It retains the contents without modifying them.
func (w *World) Furnish(id raftdef.NodeID, state DiskState) bool {
	n := w.node(id)
	if n == nil || n.boots > 0 || n.state != down || len(n.disk.names) > 0 {
		return false
	}
	d := &n.disk
	var names []name
	for _, f := range state {
		if f.Name == NoteName && len(f.Data) == wal.NoteBytes && d.noted == 0 {
			d.Note(f.Data)
			continue
		}
		if d.check("furnish", f.Name) != nil || find(names, f.Name) != nil {
			return false
		}
		op := nameOp{name: f.Name, file: &file{data: f.Data[:len(f.Data):len(f.Data)], durable: len(f.Data), read: len(f.Data)}}
		names = op.apply(names)
		w.Mix(uint64(len(f.Data)))
	}
	d.names, d.durable = names, slices.Clone(names)
	return true
}
