package server

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/util/activity"
)

// load reads a server file, and locates its programs.
func load(ctx context.Context, name string, args []string) (*description, error) {
	src, dir, err := source(name)
	if err != nil {
		return nil, err
	}
	file, err := serverfile.Parse(name, src)
	if err != nil {
		return nil, err
	}
	return prepare(ctx, name, file, src, dir, args)
}

// prepare locates the programs and images of a server file, whose text is src. name appears in errors. Relative paths
// start at dir, which may be empty.
func prepare(
	ctx context.Context, name string, file *serverfile.File, src []byte, dir string, args []string,
) (_ *description, err error) {
	s := &description{file: file, args: slices.Clone(args), sourceDirs: []string{dir}}
	if _, err := native.Probe(); err != nil {
		return nil, err
	}
	if s.programs, err = native.NewPrograms(dir); err != nil {
		return nil, err
	}
	s.programs.Meter = activity.From(ctx)
	s.usesHere = bytes.Contains(src, []byte("{here}"))
	if err := s.openImages(ctx, name); err != nil {
		return nil, err
	}
	if err := s.locatePrograms(name, dir); err != nil {
		return nil, err
	}
	if err := s.checkMounts(name); err != nil {
		return nil, err
	}
	if err := s.borrowDigest(); err != nil {
		return nil, err
	}
	s.programs.Hash(fmt.Appendf(src, "%q", slices.Concat(args, file.Variables)))
	if public := s.file.Client.TLS.Public; public != nil {
		s.programs.Hash(public)
	}
	if err := s.loadWorkload(name, dir); err != nil {
		return nil, err
	}
	if err := s.loadSchema(name, dir); err != nil {
		return nil, err
	}
	if err := serverclient.CheckMessages(&file.Client); err != nil {
		return nil, fmt.Errorf("%s:%w", name, err)
	}
	if err := s.loadDecoders(name, dir); err != nil {
		return nil, err
	}
	for _, p := range s.file.Layout.Descriptions() {
		for _, g := range p.Files {
			if g.From != nil {
				s.programs.Hash([]byte(g.Text.Text))
			}
		}
	}
	return s, nil
}

// locatePrograms prepares every command line for the host on which it runs.
func (s *description) locatePrograms(name, dir string) error {
	locate := func(p *serverfile.Placement, commands []*[]serverfile.Template) error {
		for _, command := range commands {
			var err error
			if p.Root != nil {
				err = s.noteImageCommand(p, *command)
			} else {
				err = s.resolve(command)
			}
			if err != nil && dir != "" {
				return fmt.Errorf("%s:%d: %w", name, (*command)[0].Line, err)
			} else if err != nil {
				return err
			}
		}
		return nil
	}
	for _, p := range s.file.Layout.Descriptions() {
		if err := locate(p, p.Commands()); err != nil {
			return err
		}
	}
	return locate(s.file.Layout.Main(1), s.file.Commands())
}

// allCommands returns every command line that may run, starting with that of n1.
func (s *description) allCommands() []*[]serverfile.Template {
	var commands []*[]serverfile.Template
	for _, p := range s.file.Layout.Descriptions() {
		commands = append(commands, p.Commands()...)
	}
	return append(commands, s.file.Commands()...)
}

// source returns the text of a server file and its directory, which is empty for a built-in file.
func source(name string) (src []byte, dir string, err error) {
	if src, ok := serverfile.Builtin(name); ok {
		return src, "", nil
	}
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		builtin := strings.Join(serverfile.BuiltinNames(), ", ")
		return nil, "", fmt.Errorf("%q is neither a server file nor a built-in server (%s)", name, builtin)
	}
	if err != nil {
		return nil, "", err
	}
	src, err = io.ReadAll(io.LimitReader(f, serverfile.MaxSize+1))
	return src, filepath.Dir(name), errors.Join(err, f.Close())
}

// resolve replaces the paths in a command line by the paths that the guest sees.
func (s *description) resolve(command *[]serverfile.Template) error {
	var args []string
	for _, t := range *command {
		args = append(args, t.Text)
	}
	args, err := s.programs.Resolve(args)
	if err != nil {
		return err
	}
	*command = nil
	for _, arg := range args {
		*command = append(*command, serverfile.Template{Text: arg})
	}
	return nil
}
