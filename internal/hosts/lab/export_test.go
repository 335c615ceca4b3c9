package lab

import "testing"

// WriteSolution writes a correct solution, and returns its directory.
func WriteSolution(t *testing.T) string { return layouts["raft1"].write(t) }
