package observe

import "raftsim/checker"

// Shown is what the checker was shown of a node last.
func Shown(n *Node) *checker.Observation { return &n.shown }

// Remembered is what tells the classes of behaviour of a node apart.
func Remembered(n *Node) any { return n.classes }
