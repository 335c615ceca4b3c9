// Package compose translates a Compose project into a server file.
//
// [Load] reads the project as Docker Compose does, and refuses what the simulation would misrepresent. A compose file
// does not say which services are Raft nodes, so the caller runs them once without faults, and [Recognize] finds the
// nodes in that [Traffic]. [Project.ServerFile] renders the result.
package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/compose-spec/compose-go/v2/cli"
	"github.com/compose-spec/compose-go/v2/consts"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
	"github.com/sirupsen/logrus"

	"raftsim/internal/linux/image"
	"raftsim/internal/model/script"
)

// Options select a project and its services.
type Options struct {
	// Files are merged in order. A directory stands for COMPOSE_FILE, or for its compose file and its override file.
	Files []string
	// Profiles default to COMPOSE_PROFILES.
	Profiles []string
	// Skip names services that are left out.
	Skip []string
}

// Project is a compose project whose services can be simulated.
type Project struct {
	// Notes tell the user about unset variables, and where the simulation differs from Docker.
	Notes []string

	options Options
	sources []source
	// referenced holds the files behind include and extends.
	referenced references
	model      *types.Project
	// envFiles are the files from which variables were read. dotEnvs are those that serve for interpolation.
	envFiles, dotEnvs []string
	// details is the input of the library, and written its model before env_file is applied.
	details types.ConfigDetails
	written *types.Project
	// extension is the top-level x-raftsim, and nodes its list of nodes, if it has one.
	extension mapping
	nodes     [][]string
	// images is keyed by service.
	images map[string]*image.Image
	// omitted describes the services that were left out without being asked for, or is nil.
	omitted *omission
	// origins holds the service of each host in the latest server file, by a path such as nodes/n1.
	origins map[string]string
}

// Load reads a project. It takes variables from the environment and from the .env file, as Docker Compose does.
func Load(ctx context.Context, o Options) (*Project, error) {
	p, err := Read(ctx, o)
	if err != nil {
		return nil, err
	}
	if err := p.checkKeys(); err != nil {
		return nil, err
	}
	return p, nil
}

// Read is like [Load], but leaves it to [Project.OpenImages] to refuse keys, because that may leave services out.
func Read(ctx context.Context, o Options) (*Project, error) {
	p := &Project{options: o}
	for _, name := range o.Files {
		if err := p.read(name); err != nil {
			return nil, err
		}
	}
	if len(p.sources) == 0 {
		return nil, errors.New("no compose file is given")
	}
	var err error
	if p.Notes, err = captureWarnings(func() error { return p.load(ctx) }); err != nil {
		return nil, err
	}
	p.Notes = append(p.Notes, p.referenced.notes...)
	names := p.details.Environment[consts.ComposeFilePath]
	if len(o.Files) == 1 && o.Files[0] == p.Path() && names != "" && filepath.Clean(names) != filepath.Base(p.Path()) {
		p.note(fmt.Sprintf("COMPOSE_FILE (%s) is ignored, as with docker compose -f; to use it, pass --compose %s",
			names, filepath.Dir(p.Path())))
	}
	if err := p.readExtension(); err != nil {
		return nil, err
	}
	return p, nil
}

// Path returns the first compose file, as the user named it.
func (p *Project) Path() string { return p.sources[0].path }

// Name returns the project's name, with which the names of its built images start.
func (p *Project) Name() string { return p.model.Name }

// Dir returns the absolute directory at which the project's relative paths start.
func (p *Project) Dir() string { return p.model.WorkingDir }

// Inputs returns the compose files and the env files.
func (p *Project) Inputs() []string {
	files := slices.Clone(p.envFiles)
	for _, s := range p.allSources() {
		if !slices.Contains(files, s.path) {
			files = append(files, s.path)
		}
	}
	return files
}

// note adds a note, unless it is there already.
func (p *Project) note(text string) {
	if !slices.Contains(p.Notes, text) {
		p.Notes = append(p.Notes, text)
	}
}

// allSources returns the referenced parts of other files, followed by the files that override them.
func (p *Project) allSources() []source { return slices.Concat(p.referenced.parts, p.sources) }

// read adds a compose file, or the default files of a directory.
func (p *Project) read(name string) error {
	info, err := os.Stat(name)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if other := firstFile(filepath.Dir(name), cli.DefaultFileNames); other != "" {
			return fmt.Errorf("the compose file %s does not exist; did you mean %s?", name, other)
		}
		return fmt.Errorf("the compose file %s does not exist", name)
	case err != nil:
		return err
	case info.IsDir():
		return p.readDirectory(name)
	}
	return p.readFile(name)
}

func (p *Project) readFile(name string) error {
	s, err := readSource(name)
	p.sources = append(p.sources, s)
	return err
}

// readDirectory adds the files that Docker Compose would read if it were run in the directory.
func (p *Project) readDirectory(dir string) error {
	env, files, err := environment(dir, nil)
	if err != nil {
		return err
	}
	if names := env[consts.ComposeFilePath]; names != "" {
		p.dotEnvs = append(p.dotEnvs, files...)
		for name := range strings.SplitSeq(names, cmp.Or(env[consts.ComposePathSeparator], string(os.PathListSeparator))) {
			if !filepath.IsAbs(name) {
				name = filepath.Join(dir, name)
			}
			if err := p.readFile(name); err != nil {
				return fmt.Errorf("%s is %s: %w", consts.ComposeFilePath, names, err)
			}
		}
		return nil
	}
	file := firstFile(dir, cli.DefaultFileNames)
	if file == "" {
		return fmt.Errorf("the directory %s has none of %s", dir, strings.Join(cli.DefaultFileNames, ", "))
	}
	if override := firstFile(dir, cli.DefaultOverrideFileNames); override != "" {
		return errors.Join(p.readFile(file), p.readFile(override))
	}
	return p.readFile(file)
}

// environment returns the variables of the process, of the earlier env files and of a directory's .env, in that order
// of precedence. It also returns the files that it has read.
func environment(dir string, earlier []string) (types.Mapping, []string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, nil, err
	}
	steps := []cli.ProjectOptionsFn{cli.WithWorkingDirectory(dir), cli.WithOsEnv}
	if earlier != nil {
		steps = append(steps, cli.WithEnvFiles(earlier...), cli.WithDotEnv)
	}
	o, err := cli.NewProjectOptions(nil, append(steps, cli.WithEnvFiles(), cli.WithDotEnv)...)
	if err != nil {
		return nil, nil, err
	}
	return o.Environment, slices.Compact(slices.Concat(earlier, o.EnvFiles)), nil
}

func firstFile(dir string, names []string) string {
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.Mode().IsRegular() {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

func (p *Project) load(ctx context.Context) error {
	if err := p.readDetails(); err != nil {
		return err
	}
	p.referenced = findReferences(p.sources, p.details.Environment)
	return p.loadModel(ctx)
}

// loadModel has the library read the details.
func (p *Project) loadModel(ctx context.Context) (err error) {
	defer func() {
		if cause := recover(); cause != nil { // the library asserts the types of some values before it checks them
			err = fmt.Errorf("%s is not a valid compose file: %v", p.Path(), cause)
		}
	}()
	details := p.details
	details.Environment, details.ConfigFiles = details.Environment.Clone(), slices.Clone(details.ConfigFiles)
	p.model, err = loader.LoadWithContext(ctx, details, func(o *loader.Options) {
		name := details.Environment[consts.ComposeProjectName]
		o.SetProjectName(cmp.Or(name, loader.NormalizeProjectName(filepath.Base(details.WorkingDir)), "default"),
			name != "")
		o.Profiles = p.profiles(details.Environment)
		o.SkipResolveEnvironment, o.SkipResolveLabels = true, true // a skipped service may lack its files
	})
	if err != nil && len(p.referenced.syntax) > 0 {
		return p.referenced.syntax
	}
	if err != nil {
		return cmp.Or(p.unknownKeys(), p.loadError(err))
	}
	if err := p.selectServices(); err != nil {
		return err
	}
	for _, service := range p.services() {
		for _, file := range service.EnvFiles {
			p.envFiles = append(p.envFiles, file.Path)
		}
	}
	p.written = p.model
	p.model, err = p.model.WithServicesEnvironmentResolved(true)
	if err != nil {
		return p.loadError(err)
	}
	if err := p.model.CheckContainerNameUnicity(); err != nil {
		return p.loadError(err)
	}
	return nil
}

// readDetails collects the files and the variables for interpolation.
func (p *Project) readDetails() error {
	dir, err := filepath.Abs(filepath.Dir(p.Path()))
	if err != nil {
		return err
	}
	env, dotEnvs, err := environment(dir, p.dotEnvs)
	if err != nil {
		return err
	}
	p.dotEnvs, p.envFiles = dotEnvs, slices.Clone(dotEnvs)
	p.details = types.ConfigDetails{WorkingDir: dir, Environment: env}
	for _, s := range p.sources {
		p.details.ConfigFiles = append(p.details.ConfigFiles, types.ConfigFile{Filename: s.path, Content: s.text})
	}
	return nil
}

func (p *Project) profiles(env types.Mapping) []string {
	if len(p.options.Profiles) > 0 {
		return p.options.Profiles
	}
	return strings.Fields(strings.ReplaceAll(env[consts.ComposeProfiles], ",", " "))
}

// loadError makes sure that an error of the library names a file.
func (p *Project) loadError(err error) error {
	if slices.ContainsFunc(p.sources, func(s source) bool { return strings.Contains(err.Error(), s.path) }) {
		return err
	}
	return fmt.Errorf("%s: %w", p.Path(), err)
}

// selectServices checks the names in the options, and removes the skipped services.
func (p *Project) selectServices() error {
	all := p.model.AllServices()
	profiles := slices.Compact(slices.Sorted(slices.Values(all.GetProfiles())))
	for _, profile := range p.options.Profiles {
		if profile != "*" && !slices.Contains(profiles, profile) {
			return fmt.Errorf("%s has no profile %q%s", p.Path(), profile, suggest(profile, profiles))
		}
	}
	for _, name := range p.options.Skip {
		if _, ok := all[name]; !ok {
			return fmt.Errorf("%s has no service %q%s", p.Path(), name, suggest(name, slices.Sorted(maps.Keys(all))))
		}
	}
	p.model = p.model.WithServicesDisabled(p.options.Skip...)
	switch {
	case len(p.services()) > 0:
		return nil
	case p.OtherProfiles() != nil:
		return fmt.Errorf("%s starts no service; add --profile with one of %s",
			p.Path(), strings.Join(p.OtherProfiles(), ", "))
	}
	return fmt.Errorf("%s starts no service", p.Path())
}

// OtherProfiles returns the profiles that would start further services.
func (p *Project) OtherProfiles() []string {
	var profiles []string
	// determinism: the profiles are sorted below
	for name, service := range p.model.DisabledServices {
		if !slices.Contains(p.options.Skip, name) {
			profiles = append(profiles, service.Profiles...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(profiles)))
}

func suggest(word string, known []string) string {
	if near := script.Nearest(word, known); near != "" {
		return fmt.Sprintf("; did you mean %q?", near)
	}
	if len(known) == 0 {
		return ""
	}
	return "; it has " + strings.Join(known, ", ")
}

// services returns the services that start at least one container, ordered by name.
func (p *Project) services() []*types.ServiceConfig {
	var services []*types.ServiceConfig
	// determinism: compareNames is a total order
	for _, name := range slices.SortedFunc(maps.Keys(p.model.Services), compareNames) {
		if service := p.model.Services[name]; service.GetScale() > 0 {
			services = append(services, &service)
		}
	}
	return services
}

// logrusMu serializes the use of logrus's standard logger, to which the library writes its warnings.
var logrusMu sync.Mutex

type warnings []string

func (*warnings) Levels() []logrus.Level { return []logrus.Level{logrus.WarnLevel} }

func (w *warnings) Fire(e *logrus.Entry) error {
	if !strings.Contains(e.Message, "`version` is obsolete") {
		*w = append(*w, e.Message)
	}
	return nil
}

// captureWarnings returns the library's warnings during a call, instead of letting it print them.
func captureWarnings(call func() error) ([]string, error) {
	logrusMu.Lock()
	defer logrusMu.Unlock()
	var captured warnings
	logger, hooks := logrus.StandardLogger(), logrus.LevelHooks{}
	hooks.Add(&captured)
	defer logger.ReplaceHooks(logger.ReplaceHooks(hooks))
	defer logger.SetOutput(logger.Out)
	logger.SetOutput(io.Discard)
	err := call()
	return slices.Compact(slices.Sorted(slices.Values(captured))), err
}
