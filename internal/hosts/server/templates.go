package server

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/template"
)

const (
	defaultParallel = 4
	defaultInterval = 2 * time.Second
	defaultTimeout  = 10 * time.Minute
	// maxHelpers bounds the files beside the commands that count for the server's version.
	maxHelpers, maxHelperSize = 1000, 1 << 20
)

// loadWorkload finds the workload's commands, and sets s.plan if there are any. name is the server file, and dir its
// directory.
func (s *Description) loadWorkload(name, dir string) error {
	w := cmp.Or(s.file.Workload, &serverfile.Workload{})
	plan := &template.Plan{
		Parallel: cmp.Or(w.Parallel, defaultParallel), Interval: cmp.Or(w.Interval, defaultInterval),
		Timeout: cmp.Or(w.Timeout, defaultTimeout), Hosts: s.commandHosts, AwaitSignal: true,
	}
	var err error
	if w.Directory.Line > 0 {
		if plan.Commands, err = s.localCommands(dir, w.Directory.Text); err != nil {
			return fmt.Errorf("%s:%d: workload.commands: %w", name, w.Directory.Line, err)
		}
		plan.AwaitSignal = w.Command != nil
	} else if plan.Commands, err = s.imageCommands(); err != nil {
		return err
	}
	if plan.Commands == nil {
		if s.file.Workload != nil {
			return fmt.Errorf("%s:%d: workload needs commands, because no image has a template in %s",
				name, w.Line, template.ImageDir)
		}
		return nil
	}
	slices.SortStableFunc(plan.Commands, func(a, b template.Command) int {
		return cmp.Or(cmp.Compare(a.Template, b.Template), cmp.Compare(a.Name, b.Name))
	})
	if only := w.Template; only.Line > 0 {
		if all := plan.Templates(); !slices.Contains(all, only.Text) {
			return fmt.Errorf("%s:%d: there is no template %q; found %s", name, only.Line, only.Text, strings.Join(all, ", "))
		}
		plan.Commands = slices.DeleteFunc(plan.Commands, func(c template.Command) bool { return c.Template != only.Text })
	}
	if err := plan.Check(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	if w.Ready.Line > 0 {
		plan.AwaitSignal = w.Ready.Text == serverfile.ReadySignal
	}
	s.plan = plan
	s.workloadNotes = slices.Insert(s.workloadNotes, 0, describePlan(plan))
	s.programs.Hash(fmt.Append(nil, s.workloadNotes))
	return nil
}

func describePlan(p *template.Plan) string {
	var titles []string
	for i := range p.Commands {
		titles = append(titles, p.Title(&p.Commands[i]))
	}
	start := "once the cluster is up"
	if p.AwaitSignal {
		start = "after setup_complete"
	}
	return fmt.Sprintf("workload, %s: %s", start, strings.Join(slices.Compact(titles), ", "))
}

// localCommands returns the commands in a real directory, or else those of the templates in its subdirectories.
func (s *Description) localCommands(base, name string) ([]template.Command, error) {
	dir := strings.TrimPrefix(name, "{here}/")
	if !filepath.IsAbs(dir) {
		dir = filepath.Join(base, dir)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("expected a directory: %w", err)
	}
	commands, err := s.localTemplate(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		sub := filepath.Join(dir, e.Name())
		if info, err := os.Stat(sub); err != nil || !info.IsDir() || ignored(e.Name()) {
			continue
		}
		more, err := s.localTemplate(sub)
		if err != nil {
			return nil, err
		}
		commands = append(commands, more...)
	}
	if commands == nil {
		return nil, fmt.Errorf("%s has no command; the name of one begins with a prefix such as %s or %s",
			name, template.Parallel, template.Singleton)
	}
	return commands, s.hashHelpers(dir)
}

// ignored reports whether a file is meant to be no command: a helper, a hidden file, or an editor's backup.
func ignored(name string) bool {
	return strings.HasPrefix(name, template.HelperPrefix) || strings.HasPrefix(name, ".") ||
		strings.HasSuffix(name, "~") || name == "__pycache__" || name == "node_modules"
}

// localTemplate returns the commands in one directory. A file that looks like a command and cannot run is an error,
// because its checks would be missing silently.
func (s *Description) localTemplate(dir string) (commands []template.Command, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		name, file := e.Name(), filepath.Join(dir, e.Name())
		info, err := os.Stat(file)
		if ignored(name) || err == nil && info.IsDir() {
			continue
		}
		kind := template.KindOf(name)
		if kind == "" {
			if meant := template.Misspelled(name); meant != "" && err == nil && isProgram(file, info) {
				return nil, fmt.Errorf("%s would never run; begin its name with %s, or with %s if it is no command",
					file, meant, template.HelperPrefix)
			}
			continue
		}
		if err == nil && !info.Mode().IsRegular() {
			return nil, fmt.Errorf("%s is not a regular file", file)
		}
		if line, _, _ := bytes.Cut(head(file), []byte("\n")); bytes.HasPrefix(line, []byte("#!")) &&
			bytes.HasSuffix(line, []byte("\r")) && !bytes.Contains(line, []byte("env ")) {
			return nil, fmt.Errorf("the #! line of %s ends in CRLF, which Linux cannot run; save it with LF", file)
		}
		if err := checkLineEndings(file, file); err != nil {
			return nil, err
		}
		args, err := s.commandLine(file)
		if err != nil {
			return nil, err
		}
		commands = append(commands, template.Command{
			Template: filepath.Base(dir), Name: name, Kind: kind, Args: args,
			Host: s.workloadHost().Names()[0],
		})
	}
	return commands, nil
}

// commandLine returns the arguments with which the workload's host runs a real file.
func (s *Description) commandLine(file string) ([]string, error) {
	if s.workloadHost().Root == nil {
		return s.programs.Resolve([]string{file})
	}
	rel, err := filepath.Rel(s.programs.RealPath("."), file)
	if err != nil || !filepath.IsLocal(rel) {
		return nil, fmt.Errorf("%s is outside the server file's directory, so a host with an image cannot see it", file)
	}
	if _, err := exec.LookPath(file); err != nil {
		return nil, fmt.Errorf("%s is not an executable file; see chmod +x", file)
	}
	s.usesHere = true
	return []string{path.Join(serverfile.ImageHereDir, filepath.ToSlash(rel))}, s.hashFile(file)
}

func (s *Description) workloadHost() *serverfile.Placement {
	isWorkload := func(p *serverfile.Placement) bool { return p.Key == serverfile.WorkloadHost }
	return s.file.Layout.Services[slices.IndexFunc(s.file.Layout.Services, isWorkload)]
}

func isProgram(file string, info fs.FileInfo) bool {
	return info.Mode().IsRegular() && (info.Mode()&0o111 != 0 || bytes.HasPrefix(head(file), []byte("#!")))
}

// head returns the beginning of a file, or nil if it cannot be read.
func head(name string) []byte {
	f, err := os.Open(name)
	if err != nil {
		return nil
	}
	data := make([]byte, 256)
	n, err := f.Read(data)
	if errors.Join(err, f.Close()) != nil {
		return nil
	}
	return data[:n]
}

// hashHelpers includes the helpers in the server's version, because the commands load them.
func (s *Description) hashHelpers(dir string) error {
	count := 0
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case count == maxHelpers:
			return fs.SkipAll
		case e.IsDir() && name != "." && ignored(e.Name()) && !strings.HasPrefix(e.Name(), template.HelperPrefix):
			return fs.SkipDir
		case !e.Type().IsRegular() || !strings.Contains("/"+name, "/"+template.HelperPrefix):
			return nil
		}
		count++
		info, err := e.Info()
		if err != nil || info.Size() > maxHelperSize {
			return err
		}
		file := filepath.Join(dir, name)
		data, err := os.ReadFile(file)
		s.programs.Hash(data)
		return cmp.Or(err, checkLineEndings(file, file))
	})
}
