// Package arena hands out memory that is taken back all at once and used again. It spares short simulations from allocating the same again and again.
package arena

import "reflect"

// Arena hands out slices of one block of memory. The block grows to what was asked for between two calls of Reset; the zero value has none yet.
type Arena[T any] struct {
	block []T
	// used is how much of the block was handed out, asked how much was asked for, both since the last Reset.
	used, asked int
}

// mostBytes bounds a block. What is asked for beyond it is left to the garbage collector.
const mostBytes = 4 << 20

// Make returns an empty slice with room for n: an ordinary one when the block has no room left.
func (a *Arena[T]) Make(n int) []T {
	a.asked += n
	from, to := a.used, a.used+n
	if to > len(a.block) {
		return make([]T, 0, n)
	}
	a.used = to
	return a.block[from:from:to]
}

// Reset takes back all that was handed out, which nobody may use any more.
func (a *Arena[T]) Reset() {
	clear(a.block[:a.used])
	if most := mostBytes / int(max(1, reflect.TypeFor[T]().Size())); a.asked > len(a.block) && len(a.block) < most {
		a.block = make([]T, min(a.asked+a.asked/4, most))
	}
	a.used, a.asked = 0, 0
}
