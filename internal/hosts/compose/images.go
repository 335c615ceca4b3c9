package compose

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/compose-spec/compose-go/v2/types"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/image"
	"raftsim/internal/model/script"
)

// OpenImages finds the image of every service, and checks the keys. It pulls and builds nothing: the error gives the
// command that does. It may leave services out, so the caller must call [Project.CheckOmitted] once it knows the nodes.
func (p *Project) OpenImages(ctx context.Context, options image.Options) error {
	missing, err := p.openImages(ctx, options)
	if err != nil {
		return cmp.Or(p.checkKeys(), err)
	}
	if err := p.omit(missing, options.Sources); err != nil {
		return err
	}
	if err := p.checkKeys(); err != nil {
		return err
	}
	for _, s := range p.services() {
		if err := p.checkImage(s); err != nil {
			return err
		}
	}
	return nil
}

// openImages returns the services that have no image.
func (p *Project) openImages(ctx context.Context, options image.Options) (missing []string, _ error) {
	p.images = map[string]*image.Image{}
	opened := map[string]*image.Image{}
	for _, s := range p.services() {
		var err error
		for _, name := range p.imageNames(s) {
			if opened[name] == nil {
				opened[name], err = options.Open(ctx, name)
			}
			if p.images[s.Name] = opened[name]; opened[name] != nil || !errors.Is(err, image.ErrNotFound) {
				break
			}
		}
		switch {
		case p.images[s.Name] != nil:
		case ctx.Err() != nil:
			return nil, fmt.Errorf("unpacking the image of the service %s was interrupted: %w", s.Name, context.Cause(ctx))
		case errors.Is(err, image.ErrNotFound):
			missing = append(missing, s.Name)
		case errors.Is(err, image.ErrNoDaemon):
			return nil, err
		default:
			return nil, fmt.Errorf("the image of the service %s: %w", s.Name, err)
		}
	}
	return missing, nil
}

// checkImage checks that a service and its image together say what to run, and how to tell that it is healthy.
func (p *Project) checkImage(s *types.ServiceConfig) error {
	path := []string{"services", s.Name}
	if len(p.images[s.Name].Command(s.Entrypoint, s.Command)) == 0 && !p.Sets("command") &&
		!has(s.Extensions[extensionKey], []string{"command"}) {
		return script.Errors{p.errorf(path, "neither %s nor its image has a command; add the key command", s.Name)}
	}
	if p.awaitsHealth(s.Name) && p.healthcheck(container{ServiceConfig: s}) == nil {
		return script.Errors{p.errorf(path, "a service waits for %s to be healthy, but neither it nor its image "+
			"has a healthcheck; add one", s.Name)}
	}
	return nil
}

// Close releases the images.
func (p *Project) Close() error {
	var closed []*image.Image
	var errs []error
	// determinism: every image is closed
	for _, img := range p.images {
		if img != nil && !slices.Contains(closed, img) {
			closed, errs = append(closed, img), append(errs, img.Close())
		}
	}
	p.images = nil
	return errors.Join(errs...)
}

// imageNames returns the names that the image of a service may have. Compose 1 used an underscore.
func (p *Project) imageNames(s *types.ServiceConfig) []string {
	if s.Image != "" {
		return []string{s.Image}
	}
	service := strings.ToLower(s.Name)
	return []string{p.model.Name + "-" + service, p.model.Name + "_" + service}
}

// missingImages returns one error for all services without an image.
func (p *Project) missingImages(services []*types.ServiceConfig, sources []string) error {
	var names, pulled, skipped []string
	built := false
	for _, s := range services {
		name := p.imageNames(s)[0]
		if skipped = append(skipped, s.Name); !slices.Contains(names, name) {
			names = append(names, name)
		}
		if slices.ContainsFunc(p.services(), func(o *types.ServiceConfig) bool {
			return o.Build != nil && p.imageNames(o)[0] == name
		}) {
			built = true
			continue
		}
		if !slices.Contains(pulled, name) {
			pulled = append(pulled, name)
		}
	}
	what := "the image " + names[0]
	if len(names) > 1 {
		what = "the images " + strings.Join(names, ", ")
	}
	if len(sources) > 0 {
		return fmt.Errorf("cannot find %s in %s; save all of the project's images:\n    docker save -o images.tar %s",
			what, strings.Join(sources, ", "), strings.Join(p.allImageNames(), " "))
	}
	text := "Docker does not have " + what
	if built {
		text += "\nadd --build, or run:\n    " + shellLine(p.buildCommand(composeProgram()))
	}
	if pulled != nil {
		text += "\nraftsim pulls nothing; run:"
		for _, name := range pulled {
			text += "\n    docker pull --platform " + abi.Native().Platform() + " " + name
		}
	}
	if len(services) < len(p.services()) {
		text += "\nif the cluster works without those services, add --skip-services " + strings.Join(skipped, ",")
	}
	if profiles := p.OtherProfiles(); profiles != nil && p.options.Profiles == nil {
		text += "\nif the nodes are in a profile, add --profile with one of " + strings.Join(profiles, ", ")
	}
	return errors.New(text)
}

func (p *Project) allImageNames() []string {
	var names []string
	for _, s := range p.services() {
		names = append(names, p.imageNames(s)[0])
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// composeProgram returns the command that runs Docker Compose on this machine, or the usual one if there is none.
func composeProgram() []string {
	if _, err := exec.LookPath("docker-compose"); err == nil && exec.Command("docker", "compose", "version").Run() != nil {
		return []string{"docker-compose"}
	}
	return []string{"docker", "compose"}
}

// buildCommand returns the command line that builds the selected services, or nil if none has a build section.
func (p *Project) buildCommand(program []string) []string {
	var built []string
	for _, s := range p.services() {
		if s.Build != nil {
			built = append(built, s.Name)
		}
	}
	if built == nil {
		return nil
	}
	command := slices.Clone(program)
	for _, s := range p.sources {
		command = append(command, "-f", s.path)
	}
	for _, profile := range p.options.Profiles {
		command = append(command, "--profile", profile)
	}
	// Compose 1 builds the services of all profiles unless some are named.
	if command = append(command, "build"); len(p.model.DisabledServices) > 0 {
		command = append(command, built...)
	}
	return command
}

// BuildContexts returns the directories from which the images are built, as the server file would name them.
func (p *Project) BuildContexts() []string {
	var dirs []string
	for _, s := range p.services() {
		if s.Build != nil && !slices.Contains(dirs, p.relative(s.Build.Context)) {
			dirs = append(dirs, p.relative(s.Build.Context))
		}
	}
	return dirs
}

// buildGrace is the time that an interrupted build gets to remove its containers.
const buildGrace = 10 * time.Second

// Build runs the project's own build with Docker Compose.
func (p *Project) Build(ctx context.Context, output io.Writer) error {
	command := p.buildCommand(composeProgram())
	if command == nil {
		p.Notes = append(p.Notes, "no service has a build section, so nothing was built")
		return nil
	}
	if _, err := exec.LookPath(command[0]); err != nil {
		return errors.New("--build needs Docker Compose, which is not on PATH; " +
			"build the images elsewhere, and pass an archive of docker save to --images")
	}
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Stdout, cmd.Stderr = output, output
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(os.Interrupt) }, buildGrace
	if err := cmd.Run(); ctx.Err() != nil {
		return fmt.Errorf("the build was interrupted: %w", context.Cause(ctx))
	} else if err != nil {
		return fmt.Errorf("the build failed: %s: %w", shellLine(command), err)
	}
	return nil
}

// shellLine returns a command line as it is typed.
func shellLine(command []string) string {
	words := slices.Clone(command)
	for i, w := range words {
		if word.FindString(strings.ReplaceAll(w, "/", "-")) != strings.ReplaceAll(w, "/", "-") {
			words[i] = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
	}
	return strings.Join(words, " ")
}

// SourceDirs returns the real directories that may hold the source of the services: the build contexts, the mounted
// directories, and the project's own.
func (p *Project) SourceDirs() []string {
	var dirs []string
	for _, s := range p.services() {
		if s.Build != nil {
			dirs = append(dirs, s.Build.Context)
		}
		for _, v := range p.volumesOf(s) {
			if v.Type == types.VolumeTypeBind && !filepath.IsAbs(p.relative(v.Source)) {
				dirs = append(dirs, v.Source)
			}
		}
	}
	return append(dirs, p.Dir())
}
