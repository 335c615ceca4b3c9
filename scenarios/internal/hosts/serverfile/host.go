package serverfile

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/kernel"
	"raftsim/scenarios/script"
)

// Override changes how one node is started.
type Override struct {
	script.Position
	Command []Template          `key:"command" doc:"Replaces the command."`
	Args    []Template          `key:"args" doc:"Arguments that are appended to the command."`
	Env     map[string]Template `key:"env" doc:"Adds to the environment."`
}

// Generated is a read-only file that is generated for each node.
type Generated struct {
	script.Position
	Path Template  `key:"path,required" doc:"Absolute, or relative to the working directory."`
	Text *Template `key:"text" doc:"Contents, with placeholders."`
	From *Text     `key:"from" doc:"File beside the server file that holds the contents, with placeholders."`
}

// SharesLocalhost reports whether nodes reach each other at localhost.
func (f *File) SharesLocalhost() bool {
	if f.Localhost.Text != "" {
		return f.Localhost.Text == "shared"
	}
	return f.Peer != nil && (strings.Contains(f.Peer.Text, "localhost:") || strings.Contains(f.Peer.Text, "127.0.0.1:"))
}

// launchTemplates returns the templates through which a server can receive its settings.
func (f *File) launchTemplates() []Template {
	templates := slices.Concat(f.Command, sortedValues(f.Env), f.Members.JoinArgs)
	for _, name := range slices.Sorted(maps.Keys(f.Nodes)) {
		o := f.Nodes[name]
		templates = slices.Concat(templates, o.Command, o.Args, sortedValues(o.Env))
	}
	for _, g := range f.Files {
		if g.Text != nil {
			templates = append(templates, *g.Text)
		}
	}
	return templates
}

var (
	validNode     = regexp.MustCompile(`^n[1-9]\d?$`)
	validHostname = regexp.MustCompile(`^[A-Za-z0-9][\w.-]{0,62}$`)
)

func (v validator) host(f *File) {
	for _, name := range slices.Sorted(maps.Keys(f.Nodes)) {
		if !validNode.MatchString(name) {
			v.errorf(f.Nodes[name].Position, "%q in nodes is not a node; nodes are called n1, n2 and so on", name)
		}
	}
	v.templates(numberingVars, f.Hostnames...)
	for _, t := range f.Hostnames {
		if !validHostname.MatchString(t.Expand(SampleVars())) || !t.Uses("id") && !t.Uses("name") {
			v.errorf(t.Position, `expected a host name that differs between nodes, such as "node{id}"`)
		}
	}
	v.templates(peerVars+" here", f.Data...)
	for _, t := range f.Data {
		dir := path.Clean(t.Expand(SampleVars()))
		if !path.IsAbs(dir) || dir == "/" || strings.HasPrefix(dir+"/", kernel.DataDir+"/") {
			v.errorf(t.Position, "expected an absolute directory outside %s, such as /app/data", kernel.DataDir)
		}
	}
	if f.Workdir != nil {
		v.templates(peerVars+" dir here", *f.Workdir)
		if !path.IsAbs(f.Workdir.Expand(SampleVars())) {
			v.errorf(f.Workdir.Position, `expected an absolute directory, such as "{here}"`)
		}
	}
	if f.Disk.Line > 0 {
		v.words("kind of disk", []Text{f.Disk}, []string{"linux", "posix"})
	}
	if f.Localhost.Line > 0 {
		v.words("kind of localhost", []Text{f.Localhost}, []string{"private", "shared"})
	}
}

// generated checks a generated file, and loads its text if that is in a file of its own.
func (v validator) generated(g *Generated) {
	v.templates(peerVars+" dir here", g.Path)
	if name := path.Base(g.Path.Text); name == "." || name == ".." || strings.HasSuffix(g.Path.Text, "/") {
		v.errorf(g.Path.Position, "expected the path of a file")
	}
	if (g.Text == nil) == (g.From == nil) {
		v.errorf(g.Position, "a file needs either text or from")
		return
	}
	if g.From != nil {
		text, err := v.readBeside(g.From.Text)
		if err != nil {
			v.errorf(g.From.Position, "from: %v", err)
			return
		}
		g.Text = &Template{g.From.Position, string(text)}
	}
}
