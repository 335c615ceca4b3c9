package commands

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/campaign/worker"
	"raftsim/internal/cli/console"
)

// Go cannot recover from a failed allocation, and a guard that polls misses a single large one. A check that may run
// out of memory is therefore made by a child process, whose crash the parent reports in one line.

// supervisedVariable marks that child.
const supervisedVariable = "RAFTSIM_SUPERVISED"

// mayExhaustMemory reports whether checking one of the histories could exceed a limit in bytes, which is 0 if unknown.
func mayExhaustMemory(found []foundHistory, limit uint64) bool {
	// Both are generous, because a needless child process costs only milliseconds.
	const perInputByte, forSearch = 100, 1 << 30
	for _, h := range found {
		needed := uint64(forSearch)
		for _, name := range h.files() {
			info, err := os.Stat(name)
			if err != nil || !info.Mode().IsRegular() && !info.IsDir() { // a stream has no known size
				return limit > 0
			}
			if userfile.KindOf(name) == userfile.Archive { // nor has a compressed file's content
				return limit > 0
			}
			needed += perInputByte * uint64(info.Size())
		}
		if needed > limit {
			return limit > 0
		}
	}
	return false
}

var outOfMemory = regexp.MustCompile(`out of memory|cannot allocate memory|pthread_create failed`)

// checkInChild runs this process's command line again.
func checkInChild(ctx context.Context) error {
	const remedy = "split it by key and check each part"
	cmd := worker.Self(os.Args[1:]...)
	cmd.Args[0], cmd.Stdin, cmd.Stdout = os.Args[0], os.Stdin, os.Stdout
	cmd.Env = append(os.Environ(), supervisedVariable+"=1")
	code, err := worker.Supervise(ctx, cmd)
	crash, crashed := errors.AsType[*worker.ExitError](err)
	switch {
	case err == nil:
		return console.End(console.Exit(code))
	case ctx.Err() != nil:
		return console.Exit(console.ExitInconclusive)
	case crashed && outOfMemory.MatchString(crash.Crash):
		return errors.New("the history does not fit in memory; " + remedy)
	case crashed && crash.Crash == "":
		return fmt.Errorf("the check ended with %s; if the history does not fit in memory, %s", crash.Status, remedy)
	}
	return err
}
