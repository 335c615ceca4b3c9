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

// maxFileSize is the size limit of a compose file, in bytes.
const maxFileSize = 1 << 20

// Options select a project and its services.
type Options struct {
	// Files are merged in order. A directory stands for its compose file and its override file.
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
	// envFiles are the files from which variables were read.
	envFiles []string
	// extension is the top-level x-raftsim, and nodes its list of nodes, if it has one.
	extension mapping
	nodes     [][]string
	// images is keyed by service.
	images map[string]*image.Image
	// origins holds the service of each host in the latest server file, by a path such as nodes/n1.
	origins map[string]string
}

// Load reads a project. It takes variables from the environment and from the .env file, as Docker Compose does.
func Load(ctx context.Context, o Options) (*Project, error) {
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
	if err := p.checkKeys(); err != nil {
		return nil, err
	}
	if err := p.readExtension(); err != nil {
		return nil, err
	}
	return p, nil
}

// Path returns the first compose file, as the user named it.
func (p *Project) Path() string { return p.sources[0].path }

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
		file := firstFile(name, cli.DefaultFileNames)
		if file == "" {
			return fmt.Errorf("the directory %s has none of %s", name, strings.Join(cli.DefaultFileNames, ", "))
		}
		if override := firstFile(name, cli.DefaultOverrideFileNames); override != "" {
			return errors.Join(p.read(file), p.read(override))
		}
		return p.read(file)
	}
	s, err := readSource(name)
	p.sources = append(p.sources, s)
	return err
}

func firstFile(dir string, names []string) string {
	for _, name := range names {
		if info, err := os.Stat(filepath.Join(dir, name)); err == nil && info.Mode().IsRegular() {
			return filepath.Join(dir, name)
		}
	}
	return ""
}

func (p *Project) load(ctx context.Context) (err error) {
	defer func() {
		if cause := recover(); cause != nil { // the library asserts the types of some values before it checks them
			err = fmt.Errorf("%s is not a valid compose file: %v", p.Path(), cause)
		}
	}()
	details, err := p.details()
	if err != nil {
		return err
	}
	p.referenced = findReferences(p.sources, details.Environment)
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
	if p.model, err = p.model.WithServicesEnvironmentResolved(true); err != nil {
		return p.loadError(err)
	}
	if err := p.model.CheckContainerNameUnicity(); err != nil {
		return p.loadError(err)
	}
	return nil
}

// details returns the files and the variables for interpolation.
func (p *Project) details() (types.ConfigDetails, error) {
	dir, err := filepath.Abs(filepath.Dir(p.Path()))
	if err != nil {
		return types.ConfigDetails{}, err
	}
	o, err := cli.NewProjectOptions(nil, cli.WithWorkingDirectory(dir), cli.WithOsEnv, cli.WithEnvFiles(), cli.WithDotEnv)
	if err != nil {
		return types.ConfigDetails{}, err
	}
	p.envFiles = o.EnvFiles
	details := types.ConfigDetails{WorkingDir: dir, Environment: o.Environment}
	for _, s := range p.sources {
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: s.path, Content: s.text})
	}
	return details, nil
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
