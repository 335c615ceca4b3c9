package project

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/compose"
	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/runcache"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/image"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/lists"
	"raftsim/internal/util/testcache"
	"raftsim/internal/wire/framing"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// Compose selects a Docker Compose project, whose images run in the simulator. For a single file with no options, it is
// enough to pass its path to [Open]. docs/reference/compose.md describes how a project is translated.
type Compose struct {
	// Files are merged in order. A directory stands for its compose file and its override file.
	Files []string
	// Profiles are the active profiles. The default is COMPOSE_PROFILES.
	Profiles []string
	// SkipServices names services that are not started.
	SkipServices []string
	// Build, if not nil, receives the output of the project's build, which then runs first.
	Build io.Writer
}

// Open is [OpenContext] for the project. It runs all services once without faults, to recognize the nodes.
func (c Compose) Open(ctx context.Context) (*subject.Subject, []string, error) {
	testcache.Disable()
	d, err := c.derive(ctx)
	if err != nil {
		return nil, nil, err
	}
	under, summary, err := d.openTested(ctx)
	if err != nil && ctx.Err() == nil && d.project.Nodes() != nil {
		err = d.project.BlameOmitted(err)
	}
	if err == nil {
		d.adaptRemedies(under.Declared)
	}
	summary = slices.Concat(d.summary(), summary)
	return under, summary, errors.Join(err, d.project.Close())
}

// adaptRemedies makes the start-up check's advice fit a user who has no server file.
func (d *derivation) adaptRemedies(c *capability.Set) {
	for _, remedy := range []*string{&c.ReadRemedy, &c.WriteRemedy} {
		if *remedy != "" { // that file also has the guessed write, with its ports
			*remedy = "save the server file that `raftsim server " + d.project.Path() + "` prints; " + *remedy
		}
	}
	if d.found.Template != "" && !d.found.LogGrew && !c.Has(capability.Writes) {
		c.WriteRemedy = d.found.writeRemedy()
	}
}

// openTested opens the subject. The user wrote neither a guessed client nor the keys of a built-in server, so it does
// without those that the start-up check disproves.
func (d *derivation) openTested(ctx context.Context) (*subject.Subject, []string, error) {
	under, summary, err := d.open(ctx)
	if ctx.Err() != nil {
		return under, summary, err
	}
	reason := trial.Disproof(cmp.Or(err, errors.New("no Raft message is decoded")))
	if name := d.found.Builtin; name != "" && err != nil {
		// The command line may hide the log, or restrict the administrative requests.
		d.clientOnly = true
		if under, summary, err := d.open(ctx); err == nil {
			d.found.Notes = append(d.found.Notes, "the built-in log patterns, actions and digest are not used: "+reason)
			return under, summary, nil
		}
	}
	// A guessed client only writes, so it is no evidence by itself.
	weak := err == nil && d.found.Builtin == "" && !under.Capabilities().Has(capability.WireElections)
	if d.found.Client == "" || err == nil && !weak || d.found.Builtin != "" && !d.found.Decoded {
		return under, summary, err
	}
	d.found.Notes = append(d.found.Notes, "a request that seemed to append entries is not used: "+reason)
	d.found.Client, d.found.Ports = "", nil
	return d.open(ctx)
}

// ServerFile returns the server file that the project becomes. Its relative paths start at the first compose file's
// directory. It refers to secrets and variables instead of containing their values.
func (c Compose) ServerFile(ctx context.Context) ([]byte, error) {
	d, err := c.derive(ctx)
	if err != nil {
		return nil, err
	}
	plan, err := d.plan()
	if err != nil {
		return nil, errors.Join(err, d.project.Close())
	}
	text, err := d.project.PrintedFile(ctx, plan)
	lines := append([]string{"Derived from " + d.project.Path() + ". Save it in the same directory."}, d.summary()...)
	if err := errors.Join(err, d.project.Close()); err != nil {
		return nil, err
	}
	return append([]byte("# "+strings.ReplaceAll(strings.Join(lines, "\n"), "\n", "\n# ")+"\n"), text...), nil
}

// derivation is a project whose images have been found and whose nodes are known.
type derivation struct {
	project *compose.Project
	found   surveyResult
	// clientOnly leaves out the keys of a built-in server that observe or operate it.
	clientOnly bool
}

func (c Compose) derive(ctx context.Context) (*derivation, error) {
	p, err := compose.Read(ctx, compose.Options{Files: c.Files, Profiles: c.Profiles, Skip: c.SkipServices})
	if err != nil {
		return nil, err
	}
	if _, err := native.Probe(); err != nil {
		return nil, err
	}
	options, err := image.FromEnvironment(ctx)
	if err != nil {
		return nil, err
	}
	if c.Build != nil {
		if len(options.Sources) > 0 {
			return nil, fmt.Errorf("--build leaves its images in Docker, which is not asked with --images or %s; "+
				"leave one of them out", image.SourcesVariable)
		}
		if err := p.Build(ctx, c.Build); err != nil {
			return nil, err
		}
	}
	d := &derivation{project: p}
	if err := d.recognize(ctx, options); err != nil {
		return nil, errors.Join(err, p.Close())
	}
	return d, nil
}

// recognize opens the images and finds the nodes.
func (d *derivation) recognize(ctx context.Context, options image.Options) error {
	p := d.project
	if err := p.OpenImages(ctx, options); err != nil {
		return err
	}
	if p.Nodes() != nil && !p.LacksClient() && !p.LacksPorts(p.Nodes()) {
		d.found.Nodes = p.Nodes()
		return p.CheckOmitted(slices.Concat(p.Nodes()...), nil)
	}
	// A mistake in x-raftsim should not have to wait for the survey.
	if err := p.CheckExtension(); err != nil {
		return err
	}
	switch err := d.survey(ctx); {
	case err != nil && ctx.Err() == nil:
		return p.BlameOmitted(err)
	case err != nil:
		return err
	}
	return p.CheckOmitted(slices.Concat(d.found.Nodes...), d.found.Sought)
}

// survey finds the nodes and a client, unless the cache has them.
func (d *derivation) survey(ctx context.Context) error {
	p := d.project
	text, names, err := p.SurveyFile(d.settings())
	if err != nil {
		return err
	}
	s, err := d.load(ctx, text)
	if err != nil {
		return err
	}
	routes := &serverclient.Routes{}
	if p.LacksClient() {
		routes = projectRoutes(s, p)
	}
	entry := runcache.Open[surveyResult]("survey", s.Programs().Identity(), p.Identity(), fmt.Sprint(*routes))
	if found, ok := entry.Load(); ok {
		d.found = found
		return nil
	}
	s.Programs().Consulted = entry.Consult
	fitted, err := survey.Fit(ctx, s, func(assumed server.Profile) (server.Profile, error) {
		t, err := trial.New(ctx, s, assumed, trial.Options{AnyExit: true, MixGroups: true})
		if err != nil {
			return assumed, err
		}
		defer t.Close()
		d.found, err = runSurvey(ctx, t, p, names, *routes)
		return *t.Cluster().Profile(), err
	})
	if err != nil && d.found.Unformed && ctx.Err() == nil {
		fitted.SharedLocalhost = false // the start-up check decides that again
		err = d.formProposed(ctx, err)
	}
	if err != nil {
		return err
	}
	if fitted.SharedLocalhost {
		d.found.SharedLocalhost, d.found.Notes = true, append(d.found.Notes, survey.SharedLocalhostNote)
	}
	if err := entry.Store(d.found); err != nil {
		d.found.Notes = append(d.found.Notes, fmt.Sprintf("the recognized nodes cannot be cached: %v", err))
	}
	return nil
}

// settings returns the keys of the server file that do not depend on the survey.
func (d *derivation) settings() map[string]any {
	settings := map[string]any{}
	if protos := d.distantProtos(); protos != nil {
		settings["wire"] = map[string]any{"proto": protos}
	}
	return settings
}

func (d *derivation) plan() (compose.Plan, error) {
	plan := compose.Plan{Nodes: d.found.Nodes, Ports: d.found.Ports, Settings: d.settings()}
	if d.found.Builtin != "" {
		builtin := serverfile.BuiltinSettings(d.found.Builtin)
		delete(builtin, "client")
		if d.clientOnly {
			delete(builtin, "log")
		}
		if d.clientOnly || d.found.Client == "" { // they use the client's port
			delete(builtin, "actions")
			delete(builtin, "digest")
		}
		maps.Copy(plan.Settings, builtin)
	}
	if d.found.SharedLocalhost {
		plan.Settings["localhost"] = "shared"
	}
	if d.found.Startup > 0 {
		plan.Settings["startup"] = d.found.Startup.String()
	}
	if d.found.Client != "" {
		var err error
		if plan.Settings["client"], err = d.found.clientSetting(); err != nil {
			return plan, err
		}
	} else if !d.project.HasWorkload() && !d.found.Unformed {
		plan.Settings["client"] = "none" // the survey has looked for one
	}
	return plan, nil
}

func (d *derivation) load(ctx context.Context, text []byte) (*server.Description, error) {
	file, name, err := d.project.Parse(text)
	if err != nil {
		return nil, err
	}
	return server.Prepare(ctx, server.Source{
		Name: name, File: file, Text: text, Dir: d.project.Dir(), SourceDirs: d.project.SourceDirs(),
	})
}

func (d *derivation) open(ctx context.Context) (*subject.Subject, []string, error) {
	plan, err := d.plan()
	if err != nil {
		return nil, nil, err
	}
	text, err := d.project.ServerFile(plan)
	if err != nil {
		return nil, nil, err
	}
	s, err := d.load(ctx, text)
	if err != nil {
		return nil, nil, err
	}
	return survey.Open(ctx, s)
}

// distantProtos returns the .proto files of a project whose build contexts are not all within its directory, which is
// searched anyway. It returns nil for any other project.
func (d *derivation) distantProtos() []any {
	dirs := d.project.BuildContexts()
	if !slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(dir, "..") }) {
		return nil
	}
	var all []string
	for _, dir := range append([]string{"."}, dirs...) {
		all = append(all, server.FindProtos(filepath.Join(d.project.Dir(), dir))...)
	}
	var protos []any
	for _, path := range all {
		rel, err := filepath.Rel(d.project.Dir(), path)
		_, _, invalid := framing.CompileProto(path, func() []string { return all })
		d.project.Notes = lists.AppendNew(d.project.Notes, server.MissingImport(path, invalid)...)
		if err == nil && invalid == nil && !slices.Contains(protos, any(rel)) {
			protos = append(protos, rel)
		}
	}
	return protos
}

// summary tells the user what the project has become.
func (d *derivation) summary() []string {
	var nodes []string
	for i, containers := range d.found.Nodes {
		name, id := strings.Join(containers, " + "), raftdef.NodeID(i+1).String()
		if name != id {
			name += " (" + id + ")"
		}
		nodes = append(nodes, name)
	}
	lines := []string{"nodes: " + strings.Join(nodes, ", ")}
	members := slices.Concat(d.found.Nodes...)
	others := slices.DeleteFunc(d.project.Containers(), func(name string) bool { return slices.Contains(members, name) })
	if len(others) > 0 {
		lines = append(lines, "other services, which are not crashed: "+strings.Join(others, ", "))
	}
	if d.found.Unused != nil {
		lines = append(lines, "to save time, add --skip-services "+strings.Join(d.found.Unused, ",")+
			" (the nodes have not used these services, but might after a fault)")
	}
	if name := d.found.Builtin; name != "" {
		lines = append(lines, "the nodes run "+name+", so its built-in server file applies, with the project's command"+
			d.describeUnused())
	}
	if d.project.LacksClient() && !d.project.HasWorkload() && !d.found.Unformed {
		lines = append(lines, d.found.describeClient())
	}
	return slices.Concat(lines, d.project.Notes, d.found.Notes)
}

// describeUnused names the keys of a built-in server that the plan leaves out, as the end of a sentence.
func (d *derivation) describeUnused() string {
	switch {
	case d.clientOnly:
		return ", but without its log patterns, actions and digest"
	case d.found.Client == "":
		return ", but without its actions and digest"
	}
	return ""
}

func (r *surveyResult) writeRemedy() string {
	return "complete this, and pass it as a second --compose file:\n    " +
		strings.ReplaceAll(r.Template, "\n", "\n    ")
}

func (r *surveyResult) describeClient() string {
	client, err := r.clientSetting()
	none := guess.NoWriteNote(r.Problem)
	switch {
	case err != nil && slices.Contains(r.Notes, guess.LogGrowsNote):
		return "no write is guessed; to check the responses to clients, add a client under x-raftsim"
	case err != nil && r.Template != "":
		return none + r.writeRemedy()
	case err != nil:
		return none + "add a client under x-raftsim"
	case client["etcd"] != nil:
		return "client: etcd's API"
	case client["nats"] != nil:
		return "client: a JetStream stream"
	}
	return guess.DescribeWrite(serverclient.NewGuess(client))
}

// isComposeProject reports whether a path is a compose file, or a directory, which a server file cannot be.
func isComposeProject(name string) bool {
	if _, builtin := serverfile.Builtin(name); builtin {
		return false
	}
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return err == nil && info.IsDir()
	}
	text, _, err := server.ReadFile(name)
	return err == nil && compose.IsFile(text)
}
