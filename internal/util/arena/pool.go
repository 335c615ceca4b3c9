package arena

// Pool holds released values. Its users reset them, because they know which fields have been written.
type Pool[T any] struct {
	Free []*T
	// Blank is the state of a free value.
	Blank T
}
