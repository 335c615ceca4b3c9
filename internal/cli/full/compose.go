//go:build !mutated

package full

import (
	"context"
	"path/filepath"

	"raftsim/internal/cli/console"
	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/server/project"
	"raftsim/internal/util/activity"
	"raftsim/scenarios/subject"
)

// project returns the project that the flags select. Its build writes to standard error.
func (c *composeFlags) project(s console.Streams) project.Compose {
	project := project.Compose{Files: c.files, Profiles: c.profiles, SkipServices: c.skip}
	if c.build {
		project.Build = s.Err
	}
	return project
}

// busy shows progress. A build shows its own, so the line then stays empty until a simulation runs.
func (c *composeFlags) busy(s console.Streams, text string) (done func()) {
	if c.build {
		return s.Pulse(func() string { return "" }).Stop
	}
	return s.Busy(text)
}

// openCompose makes a compose project the subject.
func openCompose(ctx context.Context, s console.Streams, c *composeFlags, o startupOptions) (console.Streams, error) {
	s.Activity = new(activity.Meter)
	return openChecked(ctx, s, o, func(ctx context.Context) (*subject.Subject, []string, error) {
		defer c.busy(s, "checking "+filepath.Base(c.files[0]))()
		return c.project(s).Open(ctx)
	})
}

// inputs returns the files of the project that no output may overwrite.
func (c *composeFlags) inputs(ctx context.Context) []string {
	p, err := compose.Read(ctx, compose.Options{Files: c.files, Profiles: c.profiles, Skip: c.skip})
	if err != nil {
		return c.files // opening the project reports the error
	}
	return p.Inputs()
}

// printDerived prints the server file that a compose project becomes.
func printDerived(ctx context.Context, s console.Streams, c *composeFlags, printLog bool) error {
	if err := checkNative(s); err != nil {
		return err
	}
	s.Activity = new(activity.Meter)
	done := c.busy(s, "checking "+filepath.Base(c.files[0]))
	text, err := c.project(s).ServerFile(activity.With(ctx, s.Activity))
	done()
	if err != nil {
		s.Out = s.Err // standard output is meant for the file
		return startupError(ctx, s, err, printLog)
	}
	_, err = s.Out.Write(text)
	return err
}
