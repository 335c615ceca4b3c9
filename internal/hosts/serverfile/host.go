package serverfile

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"raftsim/internal/linux/image"
	"raftsim/internal/model/script"
)

// An override changes a description field by field. A mapping is merged by key, a list with the tag merge:"append" is
// extended, and any other value is replaced.

// Program describes a process that keeps running.
type Program struct {
	script.Position
	Command []Template          `key:"command" doc:"Program and arguments."`
	Args    []Template          `key:"args" merge:"append" doc:"Arguments that are appended to the command."`
	Env     map[string]Template `key:"env" doc:"Environment variables."`
	Workdir *Template           `key:"workdir" doc:"Working directory. Default: the image's, or {dir}."`
	User    *Text               `key:"user" doc:"User, or user:group, by name or number."`

	Restart    *Restart       `key:"restart" doc:"no (default), always, unless-stopped, on-failure or on-failure:N."`
	StopSignal *Signal        `key:"stop_signal" doc:"Signal that asks the program to stop. Default: SIGTERM."`
	StopGrace  *time.Duration `key:"stop_grace_period" doc:"Time from the stop signal to SIGKILL. Default: 10s."`
}

// Host describes a simulated computer, which corresponds to a container. The embedded Program is its main process.
type Host struct {
	Program
	Service *Template `key:"service" doc:"Name of the host in scenarios, reports and depends_on. It also resolves."`

	FirstStartArgs []Template `key:"first_start_args" doc:"Arguments before args, while the node's directory is new."`

	Init      []Init              `key:"init" doc:"Commands that run to completion before each start of the command."`
	Processes map[string]*Program `key:"processes" doc:"Further processes, by name."`

	Hostnames  []Template          `key:"hostnames" doc:"Names of the host, such as node{id}. The first is its own."`
	Aliases    []Template          `key:"aliases" merge:"append" doc:"Further names, which several hosts may share."`
	ExtraHosts map[string]Template `key:"extra_hosts" doc:"Entries of /etc/hosts: an IP address or host-gateway."`
	IP         Addresses           `key:"ip" doc:"Fixed IPv4 address, such as 10.5.0.{id+10}, or a list of them."`
	Port       *Template           `key:"port" doc:"Value of {port}, for nodes that listen on different ports."`
	Ports      []Template          `key:"ports" merge:"append" doc:"Ports of host.docker.internal, as 8001:7000."`

	Image    *Text      `key:"image" doc:"Container image that is the host's root, and gives the default command."`
	Mounts   []Template `key:"mounts" merge:"append" doc:"Real files to show copy-on-write, as ./src:/app or ./a:/a:ro."`
	ReadOnly bool       `key:"read_only" doc:"true if the image's files cannot be changed."`
	UnsetEnv []Text     `key:"unset_env" merge:"append" doc:"Environment variables of the image to leave out."`
	// Root is the opened Image; see [Host.UseImage].
	Root *image.Image

	Data  []Template  `key:"data" merge:"append" doc:"Further directories on the disk, as /data or /data:ro,nocopy."`
	Tmpfs []Template  `key:"tmpfs" merge:"append" doc:"Writable directories that are empty at each boot."`
	Files []Generated `key:"files" merge:"append" doc:"Configuration files to generate."`
	Views []Text      `key:"views" merge:"append" doc:"Read-only views of the data of nodes, such as n1:/node:/mnt/n1."`

	DependsOn   map[string]Text `key:"depends_on" doc:"Hosts to wait for: started, healthy, completed, checked or ended."`
	Healthcheck *Healthcheck    `key:"healthcheck" doc:"How to tell that the host is healthy."`

	// Idle allows a host without a command. raftsim sets it for the services that it adds to a file.
	Idle bool
}

// Node describes hosts that fail together. The embedded Host is the main one, on which clients and member commands run.
type Node struct {
	Host
	Hosts map[string]*Host `key:"hosts" doc:"Further hosts of the node, which fail with it, by name."`
}

// Init is a command that prepares a start.
type Init struct {
	script.Position
	Command []Template `key:"command,required" doc:"Program and arguments. It must exit with code 0."`
	Creates *Template  `key:"creates" doc:"The command is skipped if this path exists."`
}

// Generated is a read-only file that is generated at each boot.
type Generated struct {
	script.Position
	Path Template  `key:"path,required" doc:"Absolute, or relative to the working directory."`
	Text *Template `key:"text" doc:"Contents, with placeholders."`
	From *Text     `key:"from" doc:"File beside the server file that holds the contents, with placeholders."`
}

// Addresses lists IPv4 addresses. A single address needs no brackets.
type Addresses []Template

// Conditions of depends_on.
const (
	Started   = "started"
	Healthy   = "healthy"
	Completed = "completed"
	// Checked is like Healthy, and Ended like Completed, but they also hold once the host has failed.
	Checked = "checked"
	Ended   = "ended"
)

// NeedsHealthcheck reports whether a condition of depends_on waits for the result of a health check.
func NeedsHealthcheck(condition string) bool { return condition == Healthy || condition == Checked }

// Healthcheck is a command that succeeds once a host is ready for those that depend on it.
type Healthcheck struct {
	script.Position
	Command     []Template    `key:"command,required" doc:"Program and arguments. Exit code 0 means healthy."`
	Interval    time.Duration `key:"interval" doc:"Time of one retry. Default: 30s. Checks are at most 1s apart."`
	Timeout     time.Duration `key:"timeout" doc:"Time after which a check has failed. Default: 30s."`
	Retries     int           `key:"retries" doc:"Intervals after which the host is unhealthy. Default: 3."`
	StartPeriod time.Duration `key:"start_period" doc:"Time before the retries begin."`
}

// WithDefaults returns the check with Docker's defaults in place of missing values.
func (h Healthcheck) WithDefaults() Healthcheck {
	h.Interval, h.Timeout = cmp.Or(h.Interval, 30*time.Second), cmp.Or(h.Timeout, 30*time.Second)
	h.Retries = cmp.Or(h.Retries, 3)
	return h
}

// Stop returns the signal that asks the program to stop, and the time after which it is killed.
func (p *Program) Stop() (signal int, grace time.Duration) {
	signal, grace = sigterm, 10*time.Second
	if p.StopSignal != nil {
		signal = int(*p.StopSignal)
	}
	if p.StopGrace != nil {
		grace = *p.StopGrace
	}
	return signal, grace
}

// Commands returns the command lines of a host, starting with the main one.
func (h *Host) Commands() []*[]Template {
	commands := []*[]Template{&h.Command}
	for i := range h.Init {
		commands = append(commands, &h.Init[i].Command)
	}
	for _, p := range sortedValues(h.Processes) {
		commands = append(commands, &p.Command)
	}
	if h.Healthcheck != nil {
		commands = append(commands, &h.Healthcheck.Command)
	}
	return slices.DeleteFunc(commands, func(c *[]Template) bool { return *c == nil })
}

// launchTemplates returns the templates through which the programs of a host can receive their settings.
func (h *Host) launchTemplates() []Template {
	templates := slices.Clone(h.FirstStartArgs)
	for _, command := range h.Commands() {
		templates = append(templates, *command...)
	}
	for _, p := range append(sortedValues(h.Processes), &h.Program) {
		templates = slices.Concat(templates, p.Args, sortedValues(p.Env))
	}
	for _, g := range h.Files {
		if g.Text != nil {
			templates = append(templates, *g.Text)
		}
	}
	return templates
}

// nodeHosts returns the descriptions of the nodes' hosts as they are written, without applying overrides.
func (f *File) nodeHosts() []*Host {
	var hosts []*Host
	for _, n := range append([]*Node{&f.Node}, sortedValues(f.Nodes)...) {
		hosts = append(append(hosts, &n.Host), sortedValues(n.Hosts)...)
	}
	return hosts
}

// launchTemplates returns the templates through which a node can receive its settings.
func (f *File) launchTemplates() []Template {
	templates := slices.Concat(f.Members.JoinArgs, f.Members.FirstStartArgs)
	for _, h := range f.nodeHosts() {
		templates = append(templates, h.launchTemplates()...)
	}
	return templates
}

// SharesLocalhost reports whether hosts reach each other at localhost.
func (f *File) SharesLocalhost() bool {
	if f.Localhost.Text != "" {
		return f.Localhost.Text == "shared"
	}
	return f.Peer != nil && (strings.Contains(f.Peer.Text, "localhost:") || strings.Contains(f.Peer.Text, "127.0.0.1:"))
}

func sortedValues[T any](m map[string]T) []T {
	var values []T
	for _, key := range slices.Sorted(maps.Keys(m)) {
		values = append(values, m[key])
	}
	return values
}
