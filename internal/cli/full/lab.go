//go:build !mutated

package full

import (
	"context"
	"fmt"
	"os"
	"time"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/container"
	"raftsim/internal/hosts/lab"
	"raftsim/internal/linux/preempt"
	"raftsim/internal/util/activity"
	"raftsim/internal/util/cachedir"
	"raftsim/scenarios/subject"
)

// labProgramVariable passes the host's build of a solution to the container, which has no Go.
const labProgramVariable = "RAFTSIM_LAB_PROGRAM"

// openLab makes the solution in a directory the subject.
func openLab(ctx context.Context, s console.Streams, dir string, o startupOptions) (console.Streams, error) {
	solution, program, err := buildLab(ctx, s, dir)
	if err != nil {
		return s, err
	}
	s.Activity = new(activity.Meter)
	return openChecked(ctx, s, o, func(ctx context.Context) (*subject.Subject, []string, error) {
		defer s.Busy("checking " + dir)()
		return solution.Open(ctx, program)
	})
}

// buildLab compiles a solution with preemption points.
func buildLab(ctx context.Context, s console.Streams, dir string) (_ *lab.Solution, program string, err error) {
	solution, err := lab.Find(dir)
	if err != nil {
		return nil, "", fmt.Errorf("--lab: %w", err)
	}
	if s.Remote != nil {
		return solution, os.Getenv(labProgramVariable), nil
	}
	if err := preempt.CheckGo(ctx, []string{"-C", solution.Root}, lab.BuildEnv()); err != nil {
		return nil, "", fmt.Errorf("--lab: %w", err)
	}
	self, err := preempt.QuotedSelf()
	if err != nil {
		return nil, "", err
	}
	cache, err := cachedir.Path("lab")
	if err != nil {
		return nil, "", fmt.Errorf("--lab needs a cache directory for its build: %w", err)
	}
	progress, done := showLabBuild(s, dir)
	toolexec := preempt.ToolexecFlag(self, preempt.DefaultMaxStall)
	program, err = solution.Build(ctx, cache, progress, toolexec)
	done()
	return solution, program, startupError(ctx, s, err, false)
}

// showLabBuild shows the progress of a build until done is called.
func showLabBuild(s console.Streams, dir string) (progress func(lab.Progress), done func()) {
	var latest lab.Progress
	begun := time.Now()
	pulse := s.Pulse(func() string {
		took := time.Since(begun).Round(time.Second)
		if latest.Library {
			return fmt.Sprintf("compiling Go's libraries, only this once … %v, package %d", took, latest.Count)
		}
		return fmt.Sprintf("compiling %s … %v", dir, took)
	})
	return func(p lab.Progress) { pulse.Update(func() { latest = p }) }, pulse.Stop
}

// labFiles returns the student's source files.
func labFiles(dir string) []string {
	solution, err := lab.Find(dir)
	if err != nil {
		return nil // building the solution reports the error
	}
	return solution.Files()
}

// addLab builds a solution on the host, and adds the program and its source to a job.
func addLab(ctx context.Context, s console.Streams, job *container.Job, dir string) error {
	solution, program, err := buildLab(ctx, s, dir)
	if err != nil {
		return err
	}
	job.Inputs = append(job.Inputs, dir, solution.Root, program)
	job.PathLists[labProgramVariable] = []string{program}
	return nil
}
