package inspect

// Batcher is the view of a node that may handle several inputs before it shows their effects.
type Batcher interface {
	// InBatch reports whether the node waits for a further input, and whether a batch that has ended has effects that
	// show only once a snapshot is durable.
	InBatch() (open, hidden bool)
}
