package server

import (
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/model/template"
)

// imageCommands returns the commands of the templates that hosts have in their images or mounts.
func (s *Description) imageCommands() (commands []template.Command, _ error) {
	for _, p := range s.file.Layout.All(s.file.StartupNodes()) {
		if p.Root == nil {
			continue
		}
		for _, group := range s.list(p, template.ImageDir) {
			dir := path.Join(template.ImageDir, group)
			for _, name := range s.list(p, dir) {
				kind, file := template.KindOf(name), path.Join(dir, name)
				if err := s.checkImageScript(p, file); err != nil {
					return nil, err
				}
				if ignored(group) || ignored(name) {
					continue
				}
				// Antithesis skips such files too, so they are no error.
				if executable := s.isExecutable(p, file); kind == "" || !executable {
					if kind != "" || executable {
						s.skipCommand(file, kind)
					}
					continue
				}
				if err := s.hashFile(s.mounted(p, file)); err != nil {
					return nil, err
				}
				commands = append(commands, template.Command{
					Template: group, Name: name, Kind: kind, Host: p.Names()[0], Args: []string{file},
				})
			}
		}
	}
	return commands, nil
}

// checkImageScript checks the line endings of a file in a template, if it is a command or a helper.
func (s *Description) checkImageScript(p *serverfile.Placement, name string) error {
	base := path.Base(name)
	runs := template.KindOf(base) != "" && !ignored(base) || strings.HasPrefix(base, template.HelperPrefix)
	real := s.mounted(p, name)
	if f := p.Root.Root.Lookup(name); real == "" && f.Is(rootfs.TypeRegular) {
		real = f.Real
	}
	if info, err := os.Stat(real); !runs || err != nil || !info.Mode().IsRegular() {
		return nil
	}
	if err := checkLineEndings(name, real); err != nil {
		return fmt.Errorf("%s: %w", p.Name, err)
	}
	return nil
}

func (s *Description) skipCommand(file string, kind template.Kind) {
	note := fmt.Sprintf("workload: %s is not run, because it is not executable", file)
	if kind == "" {
		note = fmt.Sprintf("workload: %s is not run, because its name has no known prefix", file)
	}
	if !slices.Contains(s.workloadNotes, note) {
		s.workloadNotes = append(s.workloadNotes, note)
	}
}

// list returns the sorted names in a directory of a host with an image, or nil if it is no directory.
func (s *Description) list(p *serverfile.Placement, dir string) (names []string) {
	if real := s.mounted(p, dir); real != "" {
		if entries, err := os.ReadDir(real); err == nil {
			for _, e := range entries {
				names = append(names, e.Name())
			}
		}
	} else if f := p.Root.Root.Lookup(dir); f != nil {
		names = slices.Sorted(maps.Keys(f.Entries))
	}
	for _, b := range s.binds(p) {
		for name := b.Path; name != path.Dir(name); name = path.Dir(name) {
			if path.Dir(name) == dir {
				names = append(names, path.Base(name))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (s *Description) isExecutable(p *serverfile.Placement, name string) bool {
	if real := s.mounted(p, name); real != "" {
		info, err := os.Stat(real)
		return err == nil && info.Mode().IsRegular() && info.Mode()&0o111 != 0
	}
	f := p.Root.Root.Lookup(name)
	return f.Is(rootfs.TypeRegular) && f.Mode&0o111 != 0
}
