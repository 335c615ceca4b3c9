package lab

import "testing"

// WriteCoded writes the solution in testdata/coded, with pairs of old and new text.
var WriteCoded = writeCoded

// WriteSolution writes a correct solution, and returns its directory.
func WriteSolution(t *testing.T) string { return layouts["raft1"].write(t) }
