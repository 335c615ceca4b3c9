package server

import (
	"strings"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/model/template"
	"raftsim/raft/nodeenv"
	"raftsim/sim"
)

// commandHosts runs the workload's commands on the hosts of one run.
type commandHosts struct {
	file    *serverfile.File
	cluster *cluster
}

func (s *Description) commandHosts(w *sim.World) template.Hosts {
	return commandHosts{s.file, clusterOf(nil, native.EnvOf(w), nodeenv.Options{}, nil)}
}

// Listening implements [template.Hosts].
func (c commandHosts) Listening() bool {
	for _, id := range c.cluster.registered() {
		if n := c.cluster.nodes[id]; n != nil && !n.down && !n.serves() {
			return false
		}
	}
	return true
}

// Start implements [template.Hosts].
func (c commandHosts) Start(command *template.Command, exited func(template.Exit)) template.Process {
	h := c.cluster.host(c.file.Layout.Named(command.Host))
	if h == nil || !h.up() || !c.cluster.record(h.spec).started {
		return nil
	}
	p := &commandProcess{host: h, name: command.Name}
	line := func(line string) {
		p.output.Add(line)
		h.machine.Log(command.Name + ": " + line)
	}
	stdout, stderr := &native.Lines{Each: line}, &native.Lines{Each: line}
	var members []string
	for _, id := range c.cluster.registered() {
		members = append(members, c.file.Layout.Main(id).Name)
	}
	p.process = h.start(kernel.Command{
		Args: command.Args, Env: []string{"RAFTSIM_NODES=" + strings.Join(members, ",")},
		Stdout: stdout.Add, Stderr: stderr.Add, Job: p,
		Exited: func(exit kernel.Exit) {
			stdout.Flush()
			stderr.Flush()
			p.ended = true
			switch err := (&native.ExitError{Program: command.Name, Exit: exit, Output: &p.output}); {
			case p.killed:
			case exit.Code == 0:
				exited(template.Exit{})
			case len(h.machine.Kernel.Unsupported()) > 0: // which may be the cause
				h.machine.Abort(err)
			default:
				err.Program = ""
				exited(template.Exit{Problem: strings.TrimSpace(err.Error())})
			}
		},
	})
	if p.process == nil {
		return nil
	}
	return p
}

// commandProcess implements [template.Process] and [kernel.Job].
type commandProcess struct {
	host          *host
	name          string
	process       *kernel.Process
	output        native.Tail
	ended, killed bool
}

func (p *commandProcess) Name() string   { return p.name }
func (p *commandProcess) Lost() bool     { return !p.ended && !p.host.up() }
func (p *commandProcess) Output() string { return p.output.String() }

func (p *commandProcess) Kill() {
	p.killed = true
	p.process.KillSession()
}
