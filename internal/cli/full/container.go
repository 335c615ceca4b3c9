//go:build !mutated

package full

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/mutation"
	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/container"
	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/native"
	"raftsim/internal/linux/image"
)

// This file hands the command lines that run native programs to package container, and serves them inside.

// containerized returns the delegate for a command line. flags are its subject flags, if it is of a command with them.
func containerized(args []string, flags nodeFlags) func(console.Streams, console.Invocation) error {
	return func(s console.Streams, inv console.Invocation) error {
		ctx := inv.Command.Context()
		forced := flags.container
		if f := inv.Command.Flag(containerFlag); f != nil {
			forced = forced || f.Value.String() == "true"
		}
		if !needsContainer(forced) {
			return nil
		}
		job := container.Job{
			Args: args, Caller: container.Caller(s.Caller()), Inputs: inv.Inputs, Outputs: inv.Outputs,
			In: s.In, Out: s.Out, Err: s.Err, Docker: image.Docker, Browse: console.Browse, Busy: s.Busy, Source: sourceDir,
		}
		switch found, err := addNativeParts(ctx, s, &job, inv, flags); {
		case err != nil:
			return err
		case !found && forced:
			return errors.New("--container needs --compose, --server or a native program")
		case !found:
			return nil
		}
		ctx, stop := watchGoTimeout(ctx, s, args)
		defer stop()
		code, err := container.Run(ctx, job)
		if err != nil && ctx.Err() != nil {
			return console.Exit(console.ExitInconclusive)
		} else if err != nil {
			return err
		}
		return console.Exit(code)
	}
}

func sourceDir() (string, error) {
	checkout, err := mutation.Open(".")
	if err != nil {
		return "", err
	}
	return checkout.Root, nil
}

// addNativeParts adds to a job what its native programs need, and reports whether it has any.
func addNativeParts(
	ctx context.Context, s console.Streams, job *container.Job, inv console.Invocation, flags nodeFlags,
) (bool, error) {
	switch name := inv.Command.Name(); {
	case name == "exec":
		return addProgram(job, inv.Positional)
	case name == "testexec":
		return addProgram(job, inv.Positional[3:])
	case name == "wire" && len(inv.Positional) == 1:
		flags.server = inv.Positional[0]
	case name == "server":
		if _, err := flags.take(job.Args); err != nil {
			return false, err
		}
	case name == "fuzz" && flags.native():
		// The host creates the file that Bazel expects, because the container cannot.
		if err := errors.Join(fuzz.Acknowledge(os.Getenv), os.Unsetenv(fuzz.StatusFileVariable)); err != nil {
			return false, err
		}
	}
	if !flags.native() {
		return false, nil
	}
	options, err := image.FromEnvironment(image.WithSources(ctx, flags.compose.images))
	if err != nil {
		return false, err
	}
	job.PathLists = map[string][]string{image.SourcesVariable: options.Sources, image.CacheVariable: nil}
	job.Inputs = slices.Concat(job.Inputs, options.Sources, flags.compose.files, []string{flags.path})
	if flags.server != "" {
		addServer(job, serverWords(flags.server)[0])
	}
	if flags.lab != "" {
		return true, addLab(ctx, s, job, flags.lab)
	}
	if flags.compose.files == nil {
		return true, nil
	}
	return true, addCompose(ctx, s, job, &flags.compose, options.Sources)
}

// addProgram adds the files on the command line of exec, and the outputs of a Go test.
func addProgram(job *container.Job, args []string) (bool, error) {
	dir, err := os.Getwd()
	if err == nil {
		dir, err = filepath.EvalSymlinks(dir)
	}
	job.Inputs, job.Outputs = nil, testFiles(dir, args[1:])
	for _, arg := range args {
		if _, value, ok := strings.Cut(arg, "="); ok && strings.HasPrefix(arg, "-") {
			arg = value
		}
		if info, err := os.Stat(arg); err == nil && (info.IsDir() || info.Mode().IsRegular()) {
			job.Inputs = append(job.Inputs, arg)
		}
	}
	return isNative(args[0]), err
}

// addServer adds a server file and its relative paths. An absolute one may be a path in the server's image.
func addServer(job *container.Job, name string) {
	if name == "raftd" {
		job.Programs = []string{name}
	}
	job.Inputs = append(job.Inputs, name)
	for _, word := range serverFileWords(name) {
		if source, _, _ := strings.Cut(word, ":"); strings.HasPrefix(source, ".") {
			job.Mounts = append(job.Mounts, filepath.Join(filepath.Dir(name), source))
		}
	}
}

// addCompose adds a project's files. It also runs the project's build, which needs the host's Docker.
func addCompose(ctx context.Context, s console.Streams, job *container.Job, c *composeFlags, sources []string) error {
	p, err := compose.Read(ctx, compose.Options{Files: c.files, Profiles: c.profiles, Skip: c.skip})
	if err != nil {
		return err
	}
	job.Inputs, job.Mounts = append(job.Inputs, p.Inputs()...), append(job.Mounts, p.HostPaths()...)
	// The default name is that of the directory as the shell spells it, and the container has its links resolved.
	job.Env = append(job.Env, "COMPOSE_PROJECT_NAME="+p.Name())
	if !c.build || len(sources) > 0 { // the container refuses that combination
		return nil
	}
	job.Args = slices.DeleteFunc(slices.Clone(job.Args), func(arg string) bool {
		return strings.HasPrefix(arg+"=", "--"+buildFlag+"=")
	})
	p.Notes = nil // the container prints those of loading
	err = p.Build(ctx, s.Err)
	for _, note := range p.Notes {
		s.Sayf("%s\n", note)
	}
	return err
}

// serveHost runs the host's command line if this process is the one in a container.
func serveHost(ctx context.Context, s console.Streams) (code int, served bool) {
	if !container.Inside() {
		return 0, false
	}
	session, err := container.Attach()
	if err != nil {
		s.Sayf("raftsim: %v\n", err)
		return console.ExitUsage, true
	}
	host := s.OnBehalfOf(console.Caller(session.Caller), session)
	host.In, host.Out, host.Err = session.In, session.Out, session.Err
	code = commands.Execute(image.WithDocker(ctx, session.Docker), session.Args, host)
	if err := session.Close(); err != nil {
		host.Sayf("raftsim: %v\n", err)
		code = console.ExitUsage
	}
	if err := session.Exit(code); err != nil {
		s.Sayf("raftsim: %v\n", err)
	}
	return code, true
}

// inContainer adds the likely cause to an error about a missing program, interpreter or file.
func inContainer(s console.Streams, err error) error {
	if s.Remote == nil || !errors.Is(err, native.ErrNoProgram) && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return fmt.Errorf("%w\nthis ran in a container, which has only the project's files; "+
		"use a static Linux program in the project, or an image", err)
}
