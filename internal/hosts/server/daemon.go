package server

import (
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
)

// Docker's restart delay doubles from minBackoff to maxBackoff, and starts over after a run of stableTime.
const minBackoff, maxBackoff, stableTime = 100 * time.Millisecond, time.Minute, 10 * time.Second

// daemon is a process that is meant to keep running: a host's command, or one of its processes.
type daemon struct {
	host    *host
	program *serverfile.Program
	// name is the key in processes, or "" for the main process.
	name string

	// process is nil while the daemon is not running. During a start, it may be an init command.
	process   *kernel.Process
	startedAt time.Duration
	// stopped, if set, receives the exit that [node.stop] is waiting for.
	stopped func(*native.ExitError)

	restarts int
	backoff  time.Duration
	// failedStarts counts the latest exits for which no fault in the cluster can account.
	failedStarts int
	// startCrashes lists the command lines and messages that [daemon.recordStartCrash] has seen in this process.
	startCrashes []string
}

func (h *host) addDaemons() {
	h.daemons = []*daemon{{host: h, program: &h.spec.Program}}
	for _, name := range slices.Sorted(maps.Keys(h.spec.Processes)) {
		h.daemons = append(h.daemons, &daemon{host: h, program: h.spec.Processes[name], name: name})
	}
}

// isServer reports whether the daemon is the main process of a node's main host.
func (d *daemon) isServer() bool { return d.name == "" && d.host.spec.IsMain() }

// title names the daemon in messages.
func (d *daemon) title() string {
	switch {
	case d.name != "":
		return d.name
	case d.isServer() && d.host.spec.Service == nil:
		return d.host.file.Name.Text
	}
	return d.host.spec.Name
}

// after calls f once the time has passed, unless the host's daemons are stopped first.
func (h *host) after(delay time.Duration, f func()) {
	generation := h.generation
	h.machine.Kernel.After(delay, func() {
		if h.generation == generation {
			f()
		}
	})
}

// launch starts the host's daemons once its dependencies are ready and its init commands have run.
func (h *host) launch() {
	if h.daemons[0].process != nil {
		return
	}
	if h.cluster.admission.holds(h) || !h.dependenciesReady() {
		h.after(dependencyPoll, h.launch)
		return
	}
	h.daemons[0].initialize(h.spec.Init, func() {
		for _, d := range h.daemons {
			d.run()
		}
		h.started()
	})
}

// initialize runs init commands in order, and then calls done. A failure counts as an exit of the daemon.
func (d *daemon) initialize(steps []serverfile.Init, done func()) {
	h := d.host
	for len(steps) > 0 && steps[0].Creates != nil && h.machine.Kernel.Exists(h.absolute(steps[0].Creates)) {
		steps = steps[1:]
	}
	if len(steps) == 0 {
		done()
		return
	}
	args := serverfile.ExpandAll(steps[0].Command, h.vars())
	d.exec(args, false, func(err *native.ExitError) {
		if err.Exit.Code == 0 {
			d.initialize(steps[1:], done)
			return
		}
		err.Program = fmt.Sprintf("the init command on line %d", steps[0].Line)
		d.exited(err)
	})
}

// run starts the daemon's own command, unless it is running or has none.
func (d *daemon) run() {
	if args := d.commandLine(); len(args) > 0 && d.process == nil {
		d.exec(args, true, d.exited)
	}
}

// commandLine returns the daemon's program and arguments.
func (d *daemon) commandLine() []string {
	h, command := d.host, slices.Concat(d.program.Command, d.program.Args)
	if !d.isServer() {
		return serverfile.ExpandAll(command, h.vars())
	}
	if h.node.upgraded {
		command = slices.Concat(h.file.Upgrade, d.program.Args)
	}
	// Flags often have to precede a program's other arguments, which the file can then keep under args.
	command = slices.Insert(command, len(command)-len(d.program.Args), h.node.firstStartArgs()...)
	if h.node.joins() || h.server.found.Joins.Adds(h.node.id) {
		command = append(command, h.file.Members.JoinArgs...)
	}
	return append(serverfile.ExpandAll(command, h.vars()), h.server.desc.args...)
}

// exec starts the daemon's command if main is set, and else an init command. exited
// is not called for an exit that [node.stop] has asked for.
func (d *daemon) exec(args []string, main bool, exited func(*native.ExitError)) {
	h, output := d.host, &native.Tail{}
	line := func(line string) {
		if h.node != nil && h.node.answerPace(line) {
			return
		}
		output.Add(line)
		if d.name != "" {
			h.machine.Log(d.name + ": " + line)
		} else {
			h.machine.Log(line)
		}
		if h.node != nil {
			h.node.matchRole(d, line)
			h.node.observeLine(line)
			h.node.monitorLine(line)
		}
	}
	stdout, stderr := &native.Lines{Each: h.scanning(line)}, &native.Lines{Each: h.scanning(line)}
	var childFailed func(kernel.ChildFailure) bool
	exitOutput := output
	if main && h.node != nil && !h.server.surveying {
		d.startCrashes = nil
		childFailed = func(child kernel.ChildFailure) bool {
			err := &native.ExitError{Program: "a child process", Exit: child.Exit, Output: native.TailOf(child.Output)}
			if !d.endsWithChild(child, err) {
				return false
			}
			exitOutput = err.Output
			return true
		}
	}
	d.startedAt = h.env.World().Now()
	d.process = h.startAs(d.program, kernel.Command{
		// A console loop would spin at the end of its input, so standard input stays open.
		Args: args, Stdin: main, Stdout: stdout.Add, Stderr: stderr.Add, Observed: true, ChildFailed: childFailed,
		Exited: func(exit kernel.Exit) {
			stdout.Flush()
			stderr.Flush()
			if main {
				d.process.KillSession() // as when a container ends; the child of a script would go on serving
			}
			handle := exited
			if d.stopped != nil {
				handle = d.stopped
			}
			d.process, d.stopped = nil, nil
			handle(&native.ExitError{Program: d.title(), Exit: exit, Output: exitOutput})
		},
	})
}

// restart starts a daemon again after an exit. If an init command had failed, the other daemons start, too.
func (d *daemon) restart() {
	if d.name == "" {
		d.host.launch()
	} else {
		d.run()
	}
}

// exited handles an exit that raftsim has not asked for.
func (d *daemon) exited(err *native.ExitError) {
	h := d.host
	r := h.cluster.record(h.spec)
	if h.node != nil {
		h.cluster.formation.exited(h.node.id)
	}
	r.exits, r.lastExit = r.exits+1, err
	r.completed = r.completed || d.name == "" && err.Exit.Code == 0
	switch {
	case h.node != nil && !h.server.surveying && !d.completes(err):
		h.node.daemonExited(d, err)
	case d.program.Restart.Applies(err.Exit.Code, d.restarts):
		d.restartByPolicy(err)
	default:
		if d.name == "" {
			r.final = err
		}
		if err.Exit.Code == 0 {
			h.machine.Log("raftsim: " + d.title() + " has completed")
		} else {
			h.machine.Warn(err.Error())
		}
	}
}

// completes reports whether an exit is the one for which another host waits.
func (d *daemon) completes(err *native.ExitError) bool {
	return d.name == "" && err.Exit.Code == 0 && d.host.awaited(serverfile.Completed)
}

func (d *daemon) uptime() time.Duration { return d.host.machine.Env.World().Now() - d.startedAt }

func (d *daemon) restartByPolicy(err *native.ExitError) {
	if d.uptime() >= stableTime {
		d.backoff = 0
	}
	d.restarts++
	d.backoff = min(max(2*d.backoff, minBackoff), maxBackoff)
	if err.Exit.Code == 0 && d.host.node == nil {
		d.host.machine.Log("raftsim: restarting " + d.title())
	} else {
		d.host.machine.Warn("restarted by its restart policy: " + err.Error())
	}
	d.host.after(d.backoff, d.restart)
}

// signalStop asks a running daemon to stop, and passes its exit to stopped.
func (d *daemon) signalStop(graceful bool, stopped func(*native.ExitError)) {
	process, earlier := d.process, d.stopped
	signal, grace := d.program.Stop()
	cancel := func() {}
	if graceful {
		cancel = d.host.machine.Kernel.After(grace, func() { process.Signal(int(syscall.SIGKILL)) })
	} else {
		signal = int(syscall.SIGKILL)
	}
	d.stopped = func(err *native.ExitError) {
		cancel()
		if earlier != nil {
			earlier(err)
		}
		stopped(err)
	}
	process.Signal(signal)
}
