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

// Load reads a server file, and locates its programs.
func Load(ctx context.Context, name string, args []string) (*Description, error) {
	src, dir, err := ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := serverfile.Parse(name, src)
	if err != nil {
		return nil, err
	}
	return Prepare(ctx, Source{Name: name, File: file, Text: src, Dir: dir, Args: args, SourceDirs: []string{dir}})
}

// Source is a parsed server file and its surroundings.
type Source struct {
	// Name appears in errors. Relative paths start at Dir, which may be empty.
	Name, Dir string
	File      *serverfile.File
	Text      []byte
	// Args are appended to the command line, and SourceDirs may hold the server's source.
	Args, SourceDirs []string
	// NewMonitor is nil for a file that a user has written.
	NewMonitor func() Monitor
	// DefersSnapshots is set if the harness of a generated file installs a snapshot after the reply to it.
	DefersSnapshots bool
}

// Prepare locates the programs and images of a server file.
func Prepare(ctx context.Context, from Source) (_ *Description, err error) {
	name, dir, file, src, args := from.Name, from.Dir, from.File, from.Text, from.Args
	s := &Description{file: file, args: slices.Clone(args), sourceDirs: from.SourceDirs}
	if from.NewMonitor != nil {
		s.generated = &generated{newMonitor: from.NewMonitor, defersSnapshots: from.DefersSnapshots}
	}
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
func (s *Description) locatePrograms(name, dir string) error {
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

// CacheKey identifies the inputs of a trial, apart from the files that its guests consult.
func (s *Description) CacheKey() []string {
	key := []string{s.programs.Identity(), fmt.Sprint(s.protoProblem)}
	var commands []*[]serverfile.Template
	for _, p := range s.file.Layout.Descriptions() {
		commands = append(commands, p.Commands()...)
	}
	for _, command := range append(commands, s.file.Commands()...) {
		for _, word := range *command {
			key = append(key, word.Text)
		}
	}
	return key
}

// ReadFile returns the text of a server file and its directory, which is empty for a built-in file.
func ReadFile(name string) (src []byte, dir string, err error) {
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
func (s *Description) resolve(command *[]serverfile.Template) error {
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

// borrowDigest takes the digest of a built-in server for a file that runs the same program and has none. The start-up
// check drops it unless it works.
func (s *Description) borrowDigest() error {
	for _, name := range serverfile.BuiltinNames() {
		src, _ := serverfile.Builtin(name)
		builtin, err := serverfile.Parse(name, src)
		if err != nil {
			return err
		}
		portable := !slices.ContainsFunc(builtin.Digest, func(s serverfile.Step) bool { return s.Command != nil })
		if s.file.Digest == nil && portable && builtin.Command[0].Text == filepath.Base(s.programs.Main()) {
			s.file.Digest, s.digestFrom = builtin.Digest, name
		}
	}
	return nil
}
