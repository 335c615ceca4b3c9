package coverage

// levels are how many numbers of times a case can be covered that Go's fuzzer tells apart: powers of two up to what a byte holds.
const levels = 8

// Show covers a state's switch case, with a hit count that distinguishes it from other states in that case. Call it at
// most once per fuzz input.
func Show(state uint64) {
	k := uint(state % Cases)
	for range 1 << (state / Cases % levels) {
		show(k)
	}
}
