package server

import (
	"context"

	"raftsim/internal/hosts/lab/intest"
	"raftsim/scenarios/subject"
)

// OpenLab returns the subject for the solution of MIT's 6.5840 (6.824) lab in or below a directory, as raftsim's flag
// --lab does. It compiles the solution with the go command, which takes a minute the first time.
//
//	func TestLab(t *testing.T) {
//		under, err := server.OpenLab(t.Context(), "../6.5840/src/raft1")
//		if err != nil {
//			t.Fatal(err)
//		}
//		suite.Default(t, under)
//	}
//
// Go's test cache does not see edits outside the test's module, so run such a test with -count=1.
func OpenLab(ctx context.Context, dir string) (*subject.Subject, error) { return intest.Open(ctx, dir) }
