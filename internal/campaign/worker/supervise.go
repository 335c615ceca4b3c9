package worker

import (
	"context"
	"errors"
	"os"
	"os/exec"
)

// Supervise runs a Go program until it exits or ctx is done, and returns its exit code. It forwards the program's
// stderr, except for a crash report. After a crash or a signal, the error is an [ExitError].
func Supervise(ctx context.Context, cmd *exec.Cmd) (code int, err error) {
	stderr := &crashFilter{to: os.Stderr}
	cmd.Stderr = stderr
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	stop := killIf(ctx.Err, cmd.Process)
	defer stop()
	err = cmd.Wait()
	exit, failed := errors.AsType[*exec.ExitError](err)
	switch {
	case !failed:
		return 0, err
	case exit.Exited() && stderr.crash == nil:
		return exit.ExitCode(), nil
	}
	return 0, &ExitError{Status: exit.Error(), Crash: stderr.report()}
}
