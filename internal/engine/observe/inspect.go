package observe

import "raftsim/checker"

// The integration tests use these accessors. They are not methods, because the methods of Node are public API.

// Shown returns the latest observation of a node that the checker received.
func Shown(n *Node) *checker.Observation { return &n.shown }

// Remembered returns the state by which a node's behavior is classified.
func Remembered(n *Node) any { return n.classes }
