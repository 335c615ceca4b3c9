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

// This file implements depends_on. As with Compose, it orders only the first start of each host in a run.

const (
	dependencyPoll = 20 * time.Millisecond
	// maxHealthInterval shortens long intervals, because every run would have to simulate the wait.
	maxHealthInterval = time.Second
)

// hostRecord is the part of a host's state that outlives its boots.
type hostRecord struct {
	// host is the latest boot, or nil.
	host *host
	// started is set once the command has been started, at the time startedAt.
	started, healthy, completed bool
	startedAt                   time.Duration
	// unhealthy is the outcome of the latest health check that failed.
	unhealthy *native.ExitError
	// checksFailed is set once Docker would have called the host unhealthy.
	checksFailed bool
	// exits counts the exits that raftsim has not asked for, and lastExit is the latest.
	exits    int
	lastExit *native.ExitError
	// final is the exit of a command that is not started again.
	final *native.ExitError
}

func (c *cluster) record(p *serverfile.Placement) *hostRecord {
	if p != nil && p.Original != nil {
		p = p.Original
	}
	if c.records[p] == nil {
		c.records[p] = &hostRecord{}
	}
	return c.records[p]
}

// host returns the latest boot of a host, or nil if it has not booted. [host.up] reports whether it is still running.
func (c *cluster) host(p *serverfile.Placement) *host { return c.record(p).host }

// awaited reports whether another host of the run depends on this one with the condition.
func (h *host) awaited(condition string) bool {
	for _, p := range h.placements() {
		for _, key := range slices.Sorted(maps.Keys(p.DependsOn)) {
			if p != h.spec && p.DependsOn[key].Text == condition && h.file.Layout.Dependency(p, key) == h.spec {
				return true
			}
		}
	}
	return false
}

// dependenciesReady reports whether the host may start. It does not wait for a node that the scenario keeps down.
func (h *host) dependenciesReady() bool {
	h.waitingFor = nil
	if h.cluster.record(h.spec).started {
		return true
	}
	for _, key := range slices.Sorted(maps.Keys(h.spec.DependsOn)) {
		p, condition := h.file.Layout.Dependency(h.spec, key), h.spec.DependsOn[key].Text
		r := h.cluster.record(p)
		switch {
		case p == h.spec || r.host == nil || !r.host.up() || r.host.node != nil && !r.host.node.admitted():
		case condition == serverfile.Started && r.started:
		case condition == serverfile.Healthy && r.healthy:
		case condition == serverfile.Completed && r.completed:
		case condition == serverfile.Checked && (r.healthy || r.checksFailed || r.final != nil):
		case condition == serverfile.Ended && (r.completed || r.final != nil):
		default:
			h.waitingFor = p
			if r.final != nil && h.node != nil && !h.server.surveying {
				r.host.machine.Abort(fmt.Errorf("%w, so %s cannot start; see depends_on on line %d",
					r.final, h.spec.Name, h.spec.DependsOn[key].Line))
			}
			return false
		}
	}
	return true
}

// started records a start of the host's command, and begins the health checks that another host waits for.
func (h *host) started() {
	r := h.cluster.record(h.spec)
	if !r.started {
		r.started, r.startedAt = true, h.env.World().Now()
	}
	if !r.healthy && !h.checkingHealth && (h.awaited(serverfile.Healthy) || h.awaited(serverfile.Checked)) {
		h.checkingHealth = true
		h.scheduleHealthCheck()
	}
}

// patience returns the time after which Docker would have called a host unhealthy, if each check fails at once.
func patience(check *serverfile.Healthcheck) time.Duration {
	return check.StartPeriod + time.Duration(min(check.Retries, 1000))*check.Interval
}

func (h *host) scheduleHealthCheck() {
	h.after(min(h.spec.Healthcheck.Interval, maxHealthInterval), h.checkHealth)
}

// checkHealth runs the health check until it succeeds. It gives up only in the start-up check, because in a scenario a
// fault may be the cause.
func (h *host) checkHealth() {
	check, r, generation := h.spec.Healthcheck, h.cluster.record(h.spec), h.generation
	output := &native.Tail{}
	lines := &native.Lines{Each: output.Add}
	var process *kernel.Process
	cancel := h.machine.Kernel.After(check.Timeout, func() { process.KillSession() })
	process = h.start(kernel.Command{
		Args: serverfile.ExpandAll(check.Command, h.vars()), Stdout: lines.Add, Stderr: lines.Add,
		Exited: func(exit kernel.Exit) {
			cancel()
			lines.Flush()
			if r.healthy = r.healthy || exit.Code == 0; r.healthy {
				h.machine.Log("raftsim: healthy")
				return
			}
			r.unhealthy = &native.ExitError{Program: "the health check", Exit: exit, Output: output}
			if exit.Signal == int(syscall.SIGKILL) {
				r.unhealthy.Program = fmt.Sprintf("the health check, after %v,", check.Timeout)
			}
			waited := h.env.World().Now() - r.startedAt
			r.checksFailed = waited >= patience(check)
			switch {
			case r.checksFailed && !h.awaited(serverfile.Healthy):
			case r.checksFailed && !h.server.checked:
				h.unhealthy(waited)
			case generation == h.generation:
				h.scheduleHealthCheck()
			}
		},
	})
	if process == nil {
		cancel()
	}
}

func (h *host) unhealthy(waited time.Duration) {
	if exit := h.cluster.record(h.spec).lastExit; exit != nil {
		h.machine.Abort(fmt.Errorf("not healthy after %v, and does not stay up: %w", waited.Round(time.Second), exit))
		return
	}
	h.machine.Abort(fmt.Errorf("not healthy after %v: %w; fix the healthcheck on line %d, or raise its start_period",
		waited.Round(time.Second), h.cluster.record(h.spec).unhealthy, h.spec.Healthcheck.Line))
}
