package server

import (
	"context"

	"raftsim/internal/hosts/lab/intest"
	"raftsim/internal/util/testcache"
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
func OpenLab(ctx context.Context, dir string) (*subject.Subject, error) {
	testcache.Disable()
	return intest.Open(ctx, dir)
}
