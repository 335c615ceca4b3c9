package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/image"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/rootfs"
)

// maxHashedMount bounds the size of a mounted file that counts for the server's version.
const maxHashedMount = 256 << 20

// openImages opens the image of each host, and applies its defaults. name is the server file.
func (s *Description) openImages(ctx context.Context, name string) error {
	opened := map[string]*image.Image{}
	for _, p := range s.file.Layout.Descriptions() {
		if p.Image == nil {
			continue
		}
		ref, err := p.Image.Text, error(nil)
		if opened[ref] == nil {
			opened[ref], err = s.openImage(ctx, ref)
		}
		if err == nil {
			err = p.UseImage(opened[ref])
		}
		if err != nil {
			return fmt.Errorf("%s:%d: %w", name, p.Image.Line, err)
		}
	}
	for _, p := range s.file.Layout.All(s.file.Layout.MaxNodes()) {
		for _, key := range slices.Sorted(maps.Keys(p.DependsOn)) {
			condition, other := p.DependsOn[key], s.file.Layout.Dependency(p, key)
			if serverfile.NeedsHealthcheck(condition.Text) && other != p && other.Healthcheck == nil {
				return fmt.Errorf("%s:%d: depends_on: neither %s nor its image has a healthcheck; add one, or wait for "+
					"started", name, condition.Line, key)
			}
		}
	}
	return nil
}

func (s *Description) openImage(ctx context.Context, ref string) (*image.Image, error) {
	location := ref
	if image.IsPath(ref) {
		location = s.programs.RealPath(ref)
	}
	img, err := image.Open(ctx, location)
	if err != nil && ctx.Err() != nil {
		return nil, fmt.Errorf("unpacking the image %s was interrupted: %w", ref, context.Cause(ctx))
	} else if err != nil {
		return nil, err
	}
	s.programs.AddImage(img.Digest)
	// Compose gives each service a name of its own for the same image.
	suffix := ": " + img.Digest
	if i := slices.IndexFunc(s.notes, func(note string) bool { return strings.HasSuffix(note, suffix) }); i >= 0 {
		s.notes[i] = strings.TrimSuffix(s.notes[i], suffix) + ", " + ref + suffix
	} else {
		s.notes = append(s.notes, "image "+ref+suffix)
	}
	return img, nil
}

// binds returns a host's mounts, with their real sources.
func (s *Description) binds(p *serverfile.Placement) (binds []kernel.Bind) {
	vars := p.Identity()
	for _, t := range p.Mounts {
		t.Text = strings.Replace(t.Text, "{here}", ".", 1)
		if b, ok := serverfile.ParseMount(t.Expand(vars)); ok {
			b.Source = s.programs.RealPath(b.Source)
			binds = append(binds, b)
		}
	}
	return binds
}

// checkMounts checks the sources of all mounts, and includes the mounted files in the version. name is the server file.
func (s *Description) checkMounts(name string) error {
	var missing []string
	for _, p := range s.file.Layout.All(s.file.StartupNodes()) {
		for i, b := range s.binds(p) {
			info, err := os.Stat(b.Source)
			switch {
			case errors.Is(err, fs.ErrNotExist):
				source, _, _ := strings.Cut(p.Mounts[i].Expand(p.Identity()), ":/")
				missing, err = append(missing, source), nil
			case err == nil && !info.IsDir() && !info.Mode().IsRegular():
				err = fmt.Errorf("%s is a socket, pipe or device, which guests cannot use; remove the mount", b.Source)
			case err == nil:
				err = s.hashFile(b.Source)
			}
			if err != nil {
				return fmt.Errorf("%s:%d: mounts: %w", name, p.Mounts[i].Line, err)
			}
		}
	}
	if slices.Sort(missing); missing != nil {
		s.notes = append(s.notes, "mounted as empty directories, because they do not exist: "+
			strings.Join(slices.Compact(missing), ", "))
	}
	return nil
}

// hashFile includes a regular file in the version, and ignores anything else.
func (s *Description) hashFile(name string) error {
	if info, err := os.Stat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxHashedMount {
		return nil
	}
	data, err := os.ReadFile(name)
	s.programs.Hash(data)
	return err
}

// mounted returns the real path behind a guest's path in a mount or in {here}, or "" if it is in neither.
func (s *Description) mounted(p *serverfile.Placement, name string) (real string) {
	longest := 0
	for _, b := range append(s.binds(p), kernel.Bind{Path: p.Identity()["here"], Source: s.programs.RealPath(".")}) {
		if strings.HasPrefix(name+"/", b.Path+"/") && len(b.Path) > longest {
			real, longest = filepath.Join(b.Source, name[len(b.Path):]), len(b.Path)
		}
	}
	return real
}

// noteImageCommand includes the mounted files that a command on a host with an image names in the version. Unlike on
// this machine, the command needs no change.
func (s *Description) noteImageCommand(p *serverfile.Placement, command []serverfile.Template) error {
	vars, dir := p.Identity(), workdirOf(p, &p.Program)
	for i, t := range command {
		word := t.Expand(vars)
		name := path.Join(dir, word)
		if path.IsAbs(word) {
			name = path.Clean(word)
		} else if i == 0 && !strings.Contains(word, "/") {
			name = p.Root.LookPath(word, settings(p.Env, vars), dir)
		}
		real := s.mounted(p, name)
		if err := s.hashFile(real); err != nil {
			return err
		}
		if real == "" && p.Root.Root.Lookup(name).Is(rootfs.TypeRegular) {
			real = p.Root.RealPath(name)
		}
		if info, err := os.Stat(real); i == 0 && err == nil && info.Mode().IsRegular() {
			s.programs.SetMain(real)
		}
	}
	return nil
}

// origin says where the server's program comes from, in case it is not the one that the user meant.
func (h *host) origin() string {
	if h.spec.Root != nil {
		return "the image is " + h.spec.Image.Text
	}
	return "the program is " + h.server.desc.programs.Main()
}

// configureData applies the key data.
func (h *host) configureData(c *kernel.Config) {
	c.DataDirs, c.DataOptions = nil, map[string]kernel.DataOptions{}
	for _, entry := range serverfile.ExpandAll(h.spec.Data, h.spec.Identity()) {
		dir, options := serverfile.ParseData(entry)
		c.DataDirs, c.DataOptions[dir] = append(c.DataDirs, dir), options
	}
}

// configureFiles applies the keys image, mounts and read_only.
func (h *host) configureFiles(c *kernel.Config) {
	c.Binds = h.server.desc.binds(h.spec)
	img := h.spec.Root
	if img == nil {
		return
	}
	c.Root, c.ReadOnlyRoot, c.Mounts = cmp.Or(h.server.compiled[img.Digest], img.Root), h.spec.ReadOnly, nil
	if h.server.desc.usesHere {
		c.Mounts = map[string]string{serverfile.ImageHereDir: h.server.desc.programs.RealPath(".")}
	}
	for _, dir := range img.Volumes() {
		if dir = path.Join("/", dir); dir != "/" && !slices.Contains(c.DataDirs, dir) {
			c.DataDirs = append(c.DataDirs, dir)
		}
	}
}

// containerSettings completes a command with the user and with the environment of the host's image.
func (h *host) containerSettings(p *serverfile.Program, c *kernel.Command) {
	var env []string
	img := h.spec.Root
	if (img != nil || h.spec.Mounts != nil) && !h.compiling() {
		env = []string{"PYTHONDONTWRITEBYTECODE=1"}
	}
	if img != nil {
		env, c.User = append(env, img.Config.Env...), img.Config.User
		for _, name := range h.spec.UnsetEnv {
			env = slices.DeleteFunc(env, func(entry string) bool { return strings.HasPrefix(entry, name.Text+"=") })
		}
	}
	if c.Env = append(env, c.Env...); p.User != nil {
		c.User = p.User.Text
	}
}
